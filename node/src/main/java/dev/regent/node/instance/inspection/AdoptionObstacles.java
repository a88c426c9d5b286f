package dev.regent.node.instance.inspection;

import dev.regent.node.disk.Folders;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.config.FormerConfiguration;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.Tablespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Finds the reasons why a data directory cannot be adopted in its current state. */
public final class AdoptionObstacles {

  private AdoptionObstacles() {}

  /** Whether the directory is a standby's or a base backup, as opposed to a primary's. */
  public static boolean isForAStandby(Path data) {
    return BackupLabel.isIn(data) || Files.exists(data.resolve("standby.signal"));
  }

  /** Returns all obstacles, each with its remedy. The server must be stopped. */
  public static List<String> obstacles(Path data, ControlFile control) throws IOException {
    List<String> obstacles = new ArrayList<>();
    boolean backup = BackupLabel.isIn(data);
    boolean fits = backup ? isBackup(data, control) : isShutDown(data, control);
    if (fits && Files.exists(data.resolve("postmaster.pid"))) {
      obstacles.add(
          ("the directory has a postmaster.pid, so a server may be running in it,"
                  + " possibly in another container: stop that server%s")
              .formatted(backup ? ", or delete the file if it came from the backup" : ""));
    }
    if (!fits) {
      String state = control.state().name().toLowerCase(Locale.ROOT).replace('_', ' ');
      obstacles.add(
          backup
              ? "backup_label does not match pg_control (%s): restore the backup again"
                  .formatted(state)
              : ("the database was not shut down cleanly (pg_control: %s): start it on its"
                      + " original server, and stop it with pg_ctl stop -m fast")
                  .formatted(state));
    }

    obstacles.addAll(ofFiles(data));
    return obstacles;
  }

  private static boolean isShutDown(Path data, ControlFile control) {
    return isForAStandby(data) ? control.shutDownInRecovery() : control.shutDown();
  }

  /** Whether this is a base backup that no server has started yet. */
  private static boolean isBackup(Path data, ControlFile control) throws IOException {
    return switch (control.state()) {
      case IN_PRODUCTION -> !BackupLabel.of(data).ofStandby();
      case IN_ARCHIVE_RECOVERY -> true; // A server may only just have started its recovery.
      case STARTING_UP, SHUT_DOWN, SHUT_DOWN_IN_RECOVERY, SHUTTING_DOWN, IN_CRASH_RECOVERY -> false;
    };
  }

  /** Returns the obstacles that can be detected while the server is still running. */
  public static List<String> ofFiles(Path data) throws IOException {
    List<String> obstacles = new ArrayList<>();
    if (Files.exists(data.resolve("recovery.signal")) && !BackupLabel.isIn(data)) {
      obstacles.add(
          "point-in-time recovery has not finished (there is a recovery.signal): let"
              + " PostgreSQL finish it first");
    }
    obstacles.addAll(ofContents(data));
    return obstacles;
  }

  /**
   * Returns the obstacles that a restored backup would still have after its recovery. They are
   * reported early, because recovery may take hours.
   */
  public static List<String> ofContents(Path data) throws IOException {
    List<String> obstacles = new ArrayList<>();
    if (Files.exists(data.resolve("tablespace_map"))) {
      obstacles.add(
          "the directory is a backup with tablespaces (there is a tablespace_map),"
              + " which cannot be adopted: give a standby an empty directory instead, so"
              + " that it is cloned");
    }
    List<String> missing =
        Stream.of(FormerConfiguration.MAIN, FormerConfiguration.HOSTS)
            .filter(file -> !Files.isRegularFile(data.resolve(file)))
            .toList();
    if (!missing.isEmpty()) {
      obstacles.add(
          ("the directory has no %s: copy the configuration files into it. On Debian,"
                  + " run cp -r /etc/postgresql/%s/main/. %s")
              .formatted(String.join(" and no ", missing), VersionFile.text(data), data));
    }
    for (Path space : Folders.list(data.resolve(Tablespaces.FOLDER))) {
      if (!Files.isDirectory(space)) { // This follows the symbolic link.
        obstacles.add(
            ("the tablespace at %s is missing: copy that directory to this machine, or"
                    + " drop the tablespace on the original server")
                .formatted(Files.isSymbolicLink(space) ? Files.readSymbolicLink(space) : space));
      }
    }
    return obstacles;
  }
}
