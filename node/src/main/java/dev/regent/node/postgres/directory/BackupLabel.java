package dev.regent.node.postgres.directory;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The {@code backup_label} file of a base backup or a rewind. It says where recovery begins, which
 * may differ from the latest checkpoint in pg_control. PostgreSQL removes the file when recovery
 * has started.
 *
 * @param start the timeline and position from which WAL is needed
 * @param checkpoint the position of the checkpoint record
 * @param ofStandby whether the backup was taken from a standby. If so, pg_control says at which LSN
 *     the backup becomes consistent; otherwise a WAL record says that
 */
public record BackupLabel(Position start, Lsn checkpoint, boolean ofStandby) {
  public static final String FILE = "backup_label";

  /** The name of a segment begins with its timeline. */
  private static final Pattern START =
      Pattern.compile(
          "START WAL LOCATION: ([0-9A-F]{1,8}/[0-9A-F]{1,8}) \\(file ([0-9A-F]{8})[0-9A-F]{16}\\)");

  private static final Pattern CHECKPOINT =
      Pattern.compile("(?m)^CHECKPOINT LOCATION: ([0-9A-F]{1,8}/[0-9A-F]{1,8})$");
  private static final Pattern OF_STANDBY = Pattern.compile("(?m)^BACKUP FROM: standby$");

  public static boolean isIn(Path directory) {
    return Files.exists(directory.resolve(FILE));
  }

  public static BackupLabel of(Path directory) throws IOException {
    return parse(Files.readString(directory.resolve(FILE)));
  }

  /** Returns the label of a backup that begins with a server's last checkpoint. */
  public static BackupLabel ofLastCheckpoint(Session server) throws SQLException {
    List<String> row =
        server
            .rows("select timeline_id, redo_lsn, checkpoint_lsn from pg_control_checkpoint()")
            .getFirst();
    Position start = new Position(Integer.parseInt(row.get(0)), Lsn.parse(row.get(1)));
    return new BackupLabel(start, Lsn.parse(row.get(2)), true);
  }

  /**
   * Writes the file as for a backup of a standby, so that pg_control has the backup's end.
   *
   * @param segment the name of the segment that contains the start
   */
  public void write(Path directory, String segment) throws IOException {
    Durable.write(directory.resolve(FILE), text(segment));
  }

  /** Writes the file as {@link #write} does, unless a program that may still run has written it. */
  public void writeIfAbsent(Path directory, String segment) throws IOException {
    Path draft = directory.resolve(FILE + ".first");
    Durable.write(draft, text(segment));
    try {
      Files.createLink(directory.resolve(FILE), draft);
    } catch (FileAlreadyExistsException e) {
      // The program's label has the same start.
    } finally {
      Files.delete(draft);
    }
  }

  private String text(String segment) {
    return """
        START WAL LOCATION: %s (file %s)
        CHECKPOINT LOCATION: %s
        BACKUP METHOD: streamed
        BACKUP FROM: standby
        """
        .formatted(start.lsn(), segment, checkpoint);
  }

  static BackupLabel parse(String text) {
    Matcher start = START.matcher(text);
    Matcher checkpoint = CHECKPOINT.matcher(text);
    if (!start.find() || !checkpoint.find()) {
      throw new PostgresException("backup_label has no START WAL LOCATION");
    }
    int timeline = Integer.parseUnsignedInt(start.group(2), 16);
    return new BackupLabel(
        new Position(timeline, Lsn.parse(start.group(1))),
        Lsn.parse(checkpoint.group(1)),
        OF_STANDBY.matcher(text).find());
  }
}
