package dev.regent.node.instance.copy;

import dev.regent.node.disk.Durable;
import dev.regent.node.instance.inspection.Inspection;
import dev.regent.node.instance.wal.EarlierWal;
import dev.regent.node.instance.wal.OwnWal;
import dev.regent.node.instance.wal.RewoundWal;
import dev.regent.node.postgres.config.Conninfo;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.directory.LossMark;
import dev.regent.node.postgres.directory.Placement;
import dev.regent.node.postgres.directory.Tablespaces;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.ProgramFailedException;
import dev.regent.node.postgres.roles.RewindRights;
import dev.regent.node.postgres.sql.Interruptible;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uses {@code pg_rewind} to remove changes that are not part of the primary's history. An
 * interrupted rewind leaves an unusable directory, so the directory is moved aside during the
 * rewind.
 */
public final class Rewinding {
  static final String PROGRAM = "pg_rewind";

  private static final Logger LOG = LoggerFactory.getLogger(Rewinding.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The timeout for a checkpoint on the primary, which may have much to write. */
  private static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(15);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** The timeout for {@code pg_rewind}. The caller's own deadline is shorter. */
  private static final Duration PROGRAM_TIMEOUT = Duration.ofDays(1);

  private final MemberId me;
  private final DataFolder folder;
  private final CopyPreparation adaptation;
  private final Commands commands;
  private final Conninfo conninfo;
  private final Sessions sessions;
  private final Interruptible open = new Interruptible();

  /**
   * Creates the object without starting a rewind.
   *
   * @param commands runs {@code pg_rewind}. The instance must not be shared, because cancelling the
   *     rewind kills every program that it runs
   */
  public Rewinding(
      MemberId me,
      DataFolder folder,
      CopyPreparation adaptation,
      Commands commands,
      Conninfo conninfo,
      Sessions sessions) {
    this.me = me;
    this.folder = folder;
    this.adaptation = adaptation;
    this.commands = commands;
    this.conninfo = conninfo;
    this.sessions = sessions;
  }

  /**
   * Rewinds the data directory to the primary's history.
   *
   * @param wanted returns false once the rewind is cancelled, possibly before a process has started
   */
  public DataDirectory.Present to(Upstream primary, BooleanSupplier wanted) throws Exception {
    if (!commands.has(PROGRAM)) {
      throw new PostgresException("the PostgreSQL binaries do not include " + PROGRAM);
    }
    if (!LossMark.allIn(folder.data).isEmpty()) {
      throw new PostgresException("this member has lost a file, which only a clone restores");
    }
    new Placement(folder.data).require();
    Copy copy = CopyFile.fresh(me);
    String name = Sessions.APPLICATION_NAME + "_rewind_" + copy.id();
    long start = System.nanoTime();
    // The temporary slot keeps the needed WAL as long as its session is open.
    try (Session reservation = open.opened(sessions.replicator(primary, TIMEOUT), wanted);
        Session session = open.opened(sessions.rewind(primary, name, TIMEOUT), wanted)) {
      // The cluster state may name the new primary before its promotion is complete.
      if (!Deadline.after(CHECKPOINT_TIMEOUT).await(POLL_INTERVAL, () -> !session.inRecovery())) {
        throw new PostgresException(primary.member() + " is still being promoted");
      }
      RewindRights.check(session, primary);
      Tablespaces.checkRewind(session, folder.data);
      reservation.run(
          "CREATE_REPLICATION_SLOT \"%s\" TEMPORARY PHYSICAL RESERVE_WAL".formatted(name));
      session.timeout(CHECKPOINT_TIMEOUT);
      // pg_rewind up to version 15 reads the timeline from pg_control, which a checkpoint updates.
      session.run("checkpoint");
      session.timeout(TIMEOUT);
      Path side = moveAside();
      try (OwnWal own = OwnWal.of(side)) {
        rewind(session, primary, side, name, own);
      }
      adaptation.adapt(side, copy);
    } finally {
      open.forget();
    }
    folder.side.adoptRewound();
    LOG.info(
        "rewound this copy to the WAL of {} in {} ms",
        primary.member(),
        (System.nanoTime() - start) / 1_000_000);
    return new Inspection(folder).present();
  }

  /** Cancels the current rewind from any thread. */
  public void cancel() {
    commands.cancel();
    open.abortAll();
  }

  /**
   * Moves the data directory aside, so that it cannot be started during the rewind. Also deletes
   * {@code standby.signal} and {@code recovery.signal}, so that {@code pg_rewind} first runs a
   * complete crash recovery. That recovery writes a checkpoint at the end of the WAL. Without the
   * checkpoint, {@code pg_rewind} might overlook some WAL of a server that was stopped in recovery.
   */
  private Path moveAside() throws IOException {
    Path side = folder.side.moveAsideForRewind();
    new CopyFile(me, side).forget();
    for (String file : List.of("standby.signal", "recovery.signal", "postmaster.pid")) {
      Durable.delete(side.resolve(file));
    }
    return side;
  }

  private void rewind(Session session, Upstream primary, Path side, String name, OwnWal own)
      throws SQLException, IOException, InterruptedException {
    Lsn before = session.lsn("select pg_current_wal_flush_lsn()");
    String database = session.text("select current_database()");
    String server = "--source-server=" + conninfo.ofRewind(primary, database, name);
    FormerSlots slots = FormerSlots.of(side);
    String said =
        run(List.of(PROGRAM, "-D", side.toString(), server), new EarlierWal(session, side));
    LOG.debug("pg_rewind says: {}", said);
    if (said.contains("no rewind required")) {
      throw new PostgresException(
          "pg_rewind found nothing to undo, although the copy has diverged: " + said);
    }
    slots.restore(side, session, said);
    RewoundWal.complete(session, side, before, own);
  }

  private String run(List<String> command, EarlierWal wal)
      throws SQLException, IOException, InterruptedException {
    while (true) {
      try {
        return commands.run(PROGRAM_TIMEOUT, command);
      } catch (PostgresException e) {
        if (!wal.fetch(ProgramFailedException.outputOf(e))) {
          throw e;
        }
      }
    }
  }
}
