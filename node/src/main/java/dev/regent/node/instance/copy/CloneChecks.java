package dev.regent.node.instance.copy;

import dev.regent.core.values.ProcessFailure;
import dev.regent.node.instance.wal.MemberSlot;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.programs.ProgramFailedException;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.MissingWalException;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** Finds the reasons on the source for which a base backup is or will be unusable. */
final class CloneChecks {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String CHECKPOINTED = "select timeline_id from pg_control_checkpoint()";

  private CloneChecks() {}

  /**
   * Fails early if {@link #end} would reject the clone, possibly hours later. A backup of a standby
   * begins at the standby's last restartpoint, which must be on the timeline that the standby is
   * replaying. If the restartpoint is on an older timeline, this method runs {@code CHECKPOINT} on
   * the standby, and fails if that does not help.
   */
  static void beginning(Session session, Upstream source, int timeline) throws SQLException {
    String replayed = Integer.toString(timeline);
    if (session.inRecovery() && !session.text(CHECKPOINTED).equals(replayed)) {
      session.run("checkpoint");
      if (!session.text(CHECKPOINTED).equals(replayed)) {
        throw new PostgresException(
            "%s has no checkpoint of timeline %s yet".formatted(source.member(), replayed));
      }
    }
  }

  /**
   * Fails if the source is a standby that changed its timeline during the clone, because it
   * followed a new primary. The clone may then lack WAL. A server started from that clone has no
   * upstream (S5), and would wait for the missing WAL forever.
   */
  static void end(Upstream source, Path clone) throws IOException, InterruptedException {
    BackupLabel label = BackupLabel.of(clone);
    int end = ControlFile.of(clone).minimumRecoveryEnd().timeline();
    if (label.ofStandby() && label.start().timeline() != end) {
      throw new PostgresException(
          "%s went from timeline %d to %d during the clone"
              .formatted(source.member(), label.start().timeline(), end));
    }
  }

  /**
   * Returns a failure that names a sufficient limit if the backup has failed for lack of WAL, and
   * otherwise the failure itself.
   *
   * @param start the end of the source's WAL when the attempt began
   */
  static Exception explain(Exception failure, MemberSlot slot, Upstream source, Position start) {
    Sessions sessions = slot.sessions();
    try (Session session = sessions.forCloneChecks(source, Sessions.APPLICATION_NAME, TIMEOUT)) {
      String query =
          """
          select setting, current_setting(name), exists(
              select from pg_replication_slots where slot_name = '%s' and wal_status = 'lost')
            from pg_settings where name = 'max_slot_wal_keep_size'"""
              .formatted(slot.name());
      List<String> limit = session.rows(query).getFirst();
      boolean isRemoved =
          failure instanceof MissingWalException
              || (failure instanceof ProgramFailedException program && program.lacksWal());
      if (!isRemoved && !limit.get(2).equals("t")) {
        return failure;
      }
      long written = sessions.position(source, TIMEOUT).lsn().bytesAfter(start.lsn()) >> 20;
      return new PostgresException(
          ("WAL that the clone needs %s on %s, which wrote it faster than this member received"
                  + " it. Its max_slot_wal_keep_size is %s, and this attempt would have needed at"
                  + " least %dMB")
              .formatted(
                  ProcessFailure.WAL_REMOVED,
                  source.member(),
                  limit.get(1),
                  Math.max(written, 2 * Long.parseLong(limit.get(0)))));
    } catch (SQLException | IOException e) {
      return failure;
    }
  }
}
