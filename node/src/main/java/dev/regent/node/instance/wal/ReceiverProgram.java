package dev.regent.node.instance.wal;

import dev.regent.node.postgres.config.Conninfo;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Describes how {@code pg_receivewal} is run. */
public record ReceiverProgram(InstalledVersions versions, Conninfo conninfo, MemberSlot slot) {
  static final String NAME = "pg_receivewal";

  /** No standby has this application name, so the receiver cannot confirm a commit. */
  private static final String APPLICATION_NAME = Sessions.APPLICATION_NAME + "_clone_wal";

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  boolean isInstalled() {
    return versions.commands().has(NAME);
  }

  /**
   * Returns the program of the source's major version.
   *
   * @param advancesSlot whether to use the member's slot, which is created again if it is lost
   */
  Program receiving(Upstream source, Path folder, boolean advancesSlot)
      throws SQLException, IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                NAME,
                "--dbname=" + conninfo.of(source, APPLICATION_NAME),
                "--directory=" + folder,
                "--status-interval=1",
                "--no-loop",
                "--no-sync", // A flush would wait behind that of the clone. IncomingWal flushes.
                "--no-password"));
    try (Session session = slot.sessions().replicator(source, TIMEOUT)) {
      if (advancesSlot && (slot.start(session).isPresent() || slot.reserveOn(source))) {
        command.add("--slot=" + slot.name());
      }
      int major = session.majorVersion();
      return versions.commands(() -> major).program(command).tiedToThisProcess("KILL", TIMEOUT);
    }
  }
}
