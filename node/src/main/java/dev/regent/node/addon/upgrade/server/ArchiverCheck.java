package dev.regent.node.addon.upgrade.server;

import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.ProgramFailedException;
import dev.regent.node.postgres.programs.ScratchServer;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks that pgBackRest knows the new version of PostgreSQL, if {@code archive_command} runs it.
 * Otherwise archiving would fail after the upgrade. No list of versions can decide that, because
 * pgBackRest also rejects the final release of a version that it knows only as a beta.
 */
final class ArchiverCheck {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** Matches a command that runs pgBackRest, whose path may be quoted. */
  private static final Pattern PUSH =
      Pattern.compile(
          "\\s*(?:'(?<quoted>[^']+)'|(?<plain>[^\\s=]+))\\s+(?:--.*\\s)?archive-push\\s.*");

  private ArchiverCheck() {}

  /** Has pgBackRest create a temporary stanza for an empty database of the new version. */
  static List<Finding> obstacles(String archiveCommand, NewPrograms next)
      throws IOException, InterruptedException {
    Matcher push = PUSH.matcher(archiveCommand);
    if (!push.matches()) {
      return List.of();
    }
    String program = Objects.requireNonNullElse(push.group("quoted"), push.group("plain"));
    try (ScratchServer empty = new ScratchServer(next.commands())) {
      return createStanza(program, empty.directory())
          .filter(error -> error.contains("unexpected control version"))
          .map(
              error ->
                  UpgradeFindings.obstacle(
                      ProblemCode.UPGRADE_PACKAGES_MISSING,
                      "the installed pgBackRest does not support PostgreSQL %d, so archiving and backups would fail"
                          .formatted(next.major()),
                      "install the same newer version of pgBackRest on every member"))
          .stream()
          .toList();
    }
  }

  /**
   * Returns the error. The operator's options are hidden, because they name the real repository.
   */
  private static Optional<String> createStanza(String program, Path data)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("env"));
    System.getenv().keySet().stream()
        .filter(name -> name.startsWith("PGBACKREST_"))
        .forEach(name -> command.addAll(List.of("-u", name)));
    command.addAll(
        List.of(
            program,
            "--no-config",
            "--no-online",
            "--stanza=check",
            "--log-level-file=off",
            "--pg1-path=" + data,
            "--repo1-path=" + data.resolve("repository"),
            "--lock-path=" + data.resolve("locks"),
            "stanza-create"));
    try {
      new Commands(Path.of("/usr/bin")).run(TIMEOUT, command);
      return Optional.empty();
    } catch (PostgresException e) {
      return Optional.of(ProgramFailedException.outputOf(e));
    }
  }
}
