package dev.regent.docker;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs {@code docker compose} on this repository's file, with the addresses of {@link Member}. The
 * project has its own name, so that no test deletes a user's data.
 */
final class Compose {
  static final String PROJECT = "regent-test";

  /** The members' network, which exists once any member has been created. */
  static final String NETWORK = PROJECT + "_regent";

  /** This is longer than the {@code stop_grace_period} of the Compose file. */
  private static final Duration DEADLINE = Duration.ofMinutes(4);

  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  private final Profile profile;
  private final Map<String, String> environment;

  /**
   * Creates a project with the members of this profile.
   *
   * @param witnessGone how long a witness is unreachable before it loses its vote
   */
  Compose(Profile profile, Duration witnessGone) {
    this(
        profile,
        Map.of(
            "CHECKOUT",
            ROOT.toString(),
            "REGENT_CONFIGURATION",
            ConfigurationFile.folder().toString(),
            "REGENT_PG_SLAVE_NEW_PAGE_PORT",
            String.valueOf(Member.PG_SLAVE_NEW.managementPort()),
            "REGENT_ARBITER_NEW_PAGE_PORT",
            String.valueOf(Member.ARBITER_NEW.managementPort()),
            "REGENT_WITNESS_GONE_AFTER",
            witnessGone.toSeconds() + "s"));
  }

  private Compose(Profile profile, Map<String, String> environment) {
    this.profile = profile;
    this.environment = environment;
  }

  /** Returns a copy whose nodes get these additional JVM options. */
  Compose with(String javaOptions) {
    Map<String, String> more = new HashMap<>(environment);
    more.put("REGENT_JAVA_OPTIONS", javaOptions);
    return new Compose(profile, more);
  }

  /** Returns a copy whose containers use another image. */
  Compose of(String image) {
    Map<String, String> more = new HashMap<>(environment);
    more.put("REGENT_IMAGE", image);
    return new Compose(profile, more);
  }

  /** Runs a Compose command, with a timeout that is long enough for a graceful stop. */
  Program.Result run(String... arguments) {
    return run("", DEADLINE, arguments);
  }

  Program.Result run(String input, Duration deadline, String... arguments) {
    return Program.run(command(arguments), environment, input, deadline);
  }

  /**
   * Runs shell lines that call {@code docker compose} in the given directory.
   *
   * @param answer the input for their prompt
   */
  Program.Result type(Path folder, String lines, String answer) {
    Map<String, String> more = new HashMap<>(environment);
    more.put("COMPOSE_PROJECT_NAME", PROJECT);
    more.put("COMPOSE_FILE", String.join(":", profile.files(ROOT)));
    String script = "cd '%s'\n%s".formatted(folder.toAbsolutePath(), lines);
    return Program.run(List.of("sh", "-ec", script), more, answer, DEADLINE);
  }

  /**
   * Runs a Docker command on these members' containers. Compose would first restart their
   * dependencies.
   */
  static void members(String verb, Member... members) {
    Program.docker(
        join(List.of(verb), Stream.of(members).map(Compose::container).toArray(String[]::new)));
  }

  static String container(Member member) {
    return container(member.service());
  }

  static String container(String service) {
    return "%s-%s-1".formatted(PROJECT, service);
  }

  /** Starts a Compose command without waiting for it. */
  Process start(Path out, Path err, String... arguments) {
    return Program.start(command(arguments), environment, out, err);
  }

  /**
   * Runs a program in a member's container. This uses Docker directly, because Compose takes twice
   * as long.
   */
  static Program.Result exec(Member member, String... program) {
    return Program.docker(DEADLINE, "", join(List.of("exec", container(member)), program));
  }

  /**
   * Applies nftables rules in a data member's network.
   *
   * @return when the command began; all containers share one clock
   */
  static Instant nft(Member member, String rules) {
    String script = "date +%s%3N; exec nft -f -";
    Program.Result result =
        Program.docker(DEADLINE, rules + "\n", "exec", "-i", container(member), "sh", "-c", script)
            .orFail();
    return Instant.ofEpochMilli(Long.parseLong(result.output().strip()));
  }

  private List<String> command(String... arguments) {
    List<String> command = new ArrayList<>(List.of("docker", "compose"));
    command.addAll(List.of("--project-name", PROJECT, "--project-directory", ROOT.toString()));
    command.addAll(profile.options(ROOT));
    command.addAll(List.of(arguments));
    return command;
  }

  private static String[] join(List<String> first, String... rest) {
    List<String> all = new ArrayList<>(first);
    all.addAll(List.of(rest));
    return all.toArray(String[]::new);
  }
}
