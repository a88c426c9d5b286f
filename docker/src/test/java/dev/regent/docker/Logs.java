package dev.regent.docker;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The members' logs so far. */
record Logs(Compose compose) {
  private static final Duration DEADLINE = Duration.ofMinutes(1);

  /** Matches the node's lines. PostgreSQL's lines have a space between date and time. */
  private static final Pattern NODE_LINE = Pattern.compile("^\\d{4}-\\d\\d-\\d\\dT");

  private static final Pattern REPLICATION_TIMEOUT =
      Pattern.compile("terminating wal(sender|receiver) .*timeout");

  /** Returns when a member first logged a matching line, if it has. */
  Optional<Instant> first(Member member, Instant since, String pattern) {
    Pattern line = Pattern.compile("(\\S+) .*(?:" + pattern + ").*");
    return lines("--since", since.toString(), member)
        .map(line::matcher)
        .filter(Matcher::matches)
        .findFirst()
        .map(found -> Instant.parse(found.group(1)));
  }

  /** Returns the last lines of these members' logs, merged by time. */
  String last(int lines, List<Member> members) {
    return members.stream()
        .flatMap(member -> lines("--tail", String.valueOf(lines), member))
        .sorted(Comparator.comparing(line -> line.split(" ", 2)[0]))
        .collect(Collectors.joining("\n"));
  }

  /** Whether PostgreSQL has ended a WAL stream to or from this member because of a timeout. */
  boolean hasReplicationTimeout(Member member, Instant since) {
    return output("--since", since.toString(), member).anyMatch(REPLICATION_TIMEOUT.asPredicate());
  }

  /** Returns the node's lines, each of which begins with its time. */
  private static Stream<String> lines(String option, String value, Member member) {
    return output(option, value, member).filter(NODE_LINE.asPredicate());
  }

  private static Stream<String> output(String option, String value, Member member) {
    Program.Result logs =
        Program.docker(DEADLINE, "", "logs", option, value, Compose.container(member));
    return Stream.concat(logs.output().lines(), logs.errors().lines());
  }

  /** Returns the complete logs of all containers. */
  String all() {
    return compose.run("--profile", "*", "logs", "--no-color", "--timestamps").output();
  }
}
