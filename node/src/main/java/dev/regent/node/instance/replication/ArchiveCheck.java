package dev.regent.node.instance.replication;

import dev.regent.node.postgres.config.ArchiveCommand;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.runtime.KnownSecrets;
import dev.regent.node.settings.SecretSettings;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Detects archiving that cannot work on this member. It also checks standbys, where PostgreSQL does
 * not archive yet and so reports no failure.
 *
 * @param command supplies the operator's {@code archive_command}. If that is empty, the server's
 *     current setting is checked, which may come from an adopted database
 */
public record ArchiveCheck(PersistentSession session, Supplier<String> command) {
  private static final String SETTINGS =
      """
      select current_setting('archive_command'), current_setting('archive_library')
        where current_setting('archive_mode') <> 'off'""";

  /** The problems that would keep WAL from being archived. */
  public List<Finding> caveats() throws SQLException, IOException, InterruptedException {
    return session.rows(SETTINGS).stream()
        .flatMap(row -> problem(row.get(0), row.get(1)).stream())
        .toList();
  }

  private Optional<Finding> problem(String inForce, String library) {
    // An adopted database has its own command, which PostgreSQL logs after each failure.
    SecretSettings.remember("postgres.settings.archive_command", inForce);
    if (inForce.isBlank() && library.isBlank()) {
      return Optional.of(
          Finding.warning(
              ProblemCode.ARCHIVE_COMMAND_MISSING,
              "archive_mode is on without an archive_command: WAL stays on the disk until it fills up",
              "set archive_command (docs/backup/other-tools.md), or archive_mode = off"));
    }
    return ArchiveCommand.missingProgram(command.get().isEmpty() ? inForce : command.get())
        .map(
            program ->
                Finding.warning(
                    ProblemCode.ARCHIVE_COMMAND_MISSING,
                    "archive_command needs %s, which is not installed here: on this member WAL would stay on the disk until it fills up"
                        .formatted(KnownSecrets.hide(program)),
                    "install it on every data member"));
  }
}
