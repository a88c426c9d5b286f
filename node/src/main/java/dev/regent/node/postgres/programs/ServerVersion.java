package dev.regent.node.postgres.programs;

import dev.regent.node.postgres.values.PostgresException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The version of PostgreSQL's programs, such as {@code 17.12} or {@code 19rc1}. */
public record ServerVersion(String text) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Pattern VERSION = Pattern.compile("\\(PostgreSQL\\) ((\\d[\\w.]*).*)");
  private static final Pattern RELEASED = Pattern.compile("\\d+\\.(\\d+)");

  /** Runs {@code postgres -V} and parses its output. */
  public static ServerVersion of(Commands commands) throws IOException, InterruptedException {
    return new ServerVersion(read(commands).group(2));
  }

  /** Returns the version as {@code server_version} has it, such as "17.6 (Debian 17.6-1)". */
  public static String withBuild(Commands commands) throws IOException, InterruptedException {
    return read(commands).group(1);
  }

  private static Matcher read(Commands commands) throws IOException, InterruptedException {
    String output = commands.run(TIMEOUT, List.of("postgres", "-V"));
    Matcher matcher = VERSION.matcher(output);
    if (!matcher.find()) {
      throw new PostgresException("cannot read PostgreSQL's version from \"" + output + "\"");
    }
    return matcher;
  }

  public int major() {
    return Integer.parseInt(text.replaceFirst("\\D.*", ""));
  }

  /** The minor version; -1 for a beta or release candidate. */
  public int minor() {
    Matcher released = RELEASED.matcher(text);
    return released.matches() ? Integer.parseInt(released.group(1)) : -1;
  }

  @Override
  public String toString() {
    return text;
  }
}
