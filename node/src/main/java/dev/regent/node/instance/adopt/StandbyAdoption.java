package dev.regent.node.instance.adopt;

import dev.regent.node.instance.copy.CopyPreparation;
import dev.regent.node.instance.inspection.Inspection;
import dev.regent.node.instance.wal.PrimaryTimelines;
import dev.regent.node.instance.wal.PrimaryWal;
import dev.regent.node.instance.wal.Replay;
import dev.regent.node.instance.wal.RewoundWal;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.roles.RewindRights;
import dev.regent.node.postgres.sql.Interruptible;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adopts the data directory of an existing standby, or a base backup, in place as this member's
 * data directory. The directory must have been marked by {@code regent adopt}.
 *
 * <p>The node can log in only after Regent's roles exist in the directory. The primary created
 * those roles after the standby was stopped, so this class first fetches the missing WAL from the
 * primary and replays it. The server cannot stream that WAL itself, because it always starts
 * without an upstream (S5).
 */
public final class StandbyAdoption {
  private static final Logger LOG = LoggerFactory.getLogger(StandbyAdoption.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final MemberId me;
  private final DataFolder folder;
  private final InheritedSettings inheritedSettings;
  private final Replay replay;
  private final CopyPreparation adaptation;
  private final Sessions sessions;
  private final Interruptible open = new Interruptible();

  public StandbyAdoption(
      MemberId me,
      DataFolder folder,
      InheritedSettings inheritedSettings,
      Replay replay,
      CopyPreparation adaptation,
      Sessions sessions) {
    this.me = me;
    this.folder = folder;
    this.inheritedSettings = inheritedSettings;
    this.replay = replay;
    this.adaptation = adaptation;
    this.sessions = sessions;
  }

  /**
   * Adopts the directory if its history is part of the primary's history.
   *
   * @param wanted returns false once the adoption is cancelled, which may happen before any process
   *     has started
   * @return the reason if the directory cannot be adopted and must be replaced by a clone
   * @throws PostgresException if the directory belongs to another database system, which is never
   *     replaced (S13)
   */
  Optional<String> to(Upstream primary, BooleanSupplier wanted) throws Exception {
    Copy copy = CopyFile.fresh(me);
    String name = Sessions.APPLICATION_NAME + "_adopt_" + copy.id();
    // The temporary slot retains the required WAL for as long as its session is open.
    try (Session reservation = open.opened(sessions.replicator(primary, TIMEOUT), wanted);
        Session session = open.opened(sessions.rewind(primary, name, TIMEOUT), wanted)) {
      RewindRights.check(session, primary);
      reservation.run(
          "CREATE_REPLICATION_SLOT \"%s\" TEMPORARY PHYSICAL RESERVE_WAL".formatted(name));
      new Inspection(folder)
          .refuseForeignServer(); // A server may have been started there after this node started.
      ControlFile control = ControlFile.of(folder.data);
      requireSameSystem(control, session);
      Optional<String> mismatch = catchUp(session, control);
      if (mismatch.isPresent()) {
        return mismatch;
      }
    } finally {
      open.forget();
    }
    adaptation.adapt(folder.data, copy);
    LOG.info(
        "adopted the database in {} as a standby of {}, without a clone",
        folder.data,
        primary.member());
    return Optional.empty();
  }

  /** Fetches and replays the missing WAL. Returns the reason if that is not possible. */
  private Optional<String> catchUp(Session session, ControlFile control)
      throws SQLException, IOException, InterruptedException {
    Optional<BackupLabel> label =
        BackupLabel.isIn(folder.data) ? Optional.of(BackupLabel.of(folder.data)) : Optional.empty();
    Position start = label.map(BackupLabel::start).orElse(control.minimumRecoveryEnd());
    PrimaryTimelines primaryTimelines = PrimaryTimelines.of(session, new RemoteFiles(session));
    Optional<String> mismatch = mismatch(primaryTimelines, label, start, control);
    if (mismatch.isPresent()) {
      return mismatch;
    }
    if (!Configuration.isIn(folder.data)) {
      inheritedSettings.take();
    }
    Lsn flushed = session.lsn("select pg_current_wal_flush_lsn()");
    Lsn behind = RewoundWal.flushed(session, flushed);
    PrimaryWal wal =
        new PrimaryWal(
            session, primaryTimelines, folder.data.resolve("pg_wal").toRealPath(), control);
    try {
      wal.fetch(start, behind);
    } catch (PostgresException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
    if (label.isPresent() && !wal.holds(label.get())) {
      return Optional.of(
          "the primary's WAL does not contain the checkpoint at which the backup began");
    }
    return replay.until(flushed);
  }

  /**
   * Returns why the directory's history diverges from the primary's; empty if it does not. The
   * evidence depends on the kind of directory:
   *
   * <ul>
   *   <li>For a standby, it is the minimum recovery point, because no data page is newer than that.
   *   <li>For a backup of a primary, it is the WAL record that marks the end of the backup.
   *   <li>A backup of a standby has no such record, so its timeline history file is required.
   * </ul>
   */
  private Optional<String> mismatch(
      PrimaryTimelines primaryTimelines,
      Optional<BackupLabel> label,
      Position start,
      ControlFile control)
      throws IOException {
    Timelines timelines = new Timelines(folder.data);
    Position end = control.minimumRecoveryEnd();
    Map<Integer, Lsn> past = timelines.startLsns(end.timeline());
    if (label.filter(BackupLabel::ofStandby).isPresent() && end.timeline() > 1 && past.isEmpty()) {
      return Optional.of("the backup was taken from a standby and lacks its timeline history file");
    }
    Optional<String> atStart =
        primaryTimelines.mismatch(start, timelines.startLsns(start.timeline()));
    return atStart.isPresent() || end.equals(Position.NONE)
        ? atStart
        : primaryTimelines.mismatch(end, past);
  }

  /** Cancels the running adoption. May be called from any thread. */
  void cancel() {
    open.abortAll();
  }

  private void requireSameSystem(ControlFile control, Session session) throws SQLException {
    String system = session.text("select system_identifier from pg_control_system()");
    if (!system.equals(control.systemId())) {
      throw new PostgresException(
          ("%s belongs to another database system: its system identifier is %s, but the"
                  + " primary's is %s. Nothing was changed: give this member a copy of the"
                  + " primary or an empty directory")
              .formatted(folder.data, control.systemId(), system));
    }
  }
}
