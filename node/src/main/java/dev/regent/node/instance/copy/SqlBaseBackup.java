package dev.regent.node.instance.copy;

import dev.regent.node.disk.Durable;
import dev.regent.node.instance.catalog.DamagedFiles;
import dev.regent.node.instance.wal.WalCopy;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.WalFolder;
import dev.regent.node.postgres.sql.Interruptible;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a base backup over SQL with the low-level backup functions (PostgreSQL's manual, section
 * "Continuous Archiving and Point-in-Time Recovery"). It needs only the privileges of the roles
 * {@code replicator} and {@code rewind}. It is used to resume or refresh an existing data
 * directory, because it transfers only the differences. It is also used if the binaries lack {@code
 * pg_basebackup}.
 */
public final class SqlBaseBackup implements BaseBackup {
  private static final Logger LOG = LoggerFactory.getLogger(SqlBaseBackup.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The timeout for the checkpoint at the beginning of a backup, which may have much to write. */
  private static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(15);

  /** A list of this many files takes about 15 MB of the heap. */
  private static final int PART_SIZE = 50_000;

  static final String DAMAGED = "{} has damaged pages, which were copied to this member: {}";

  private final Sessions sessions;
  private final Reservation reservation;
  private final int megabytesPerSecond;
  private final Interruptible open = new Interruptible();

  /** Counts the bytes of data and WAL that the current copy has transferred or reused. */
  private volatile LongSupplier done = () -> 0;

  /**
   * Creates the object without starting a copy.
   *
   * @param megabytesPerSecond the limit for the transfer rate; 0 for no limit
   */
  public SqlBaseBackup(Sessions sessions, Reservation reservation, int megabytesPerSecond) {
    this.sessions = sessions;
    this.reservation = reservation;
    this.megabytesPerSecond = megabytesPerSecond;
  }

  @Override
  public void fetch(Upstream source, Place to, String name, BooleanSupplier wanted)
      throws Exception {
    if (!to.tablespaces().isEmpty()) {
      throw new PostgresException(
          "%s has tablespaces: cloning them requires pg_basebackup, which is not installed on this member"
              .formatted(source.member()));
    }
    done = () -> 0;
    if (to.wal().isPresent()) {
      WalFolder.link(to.side(), to.wal().get());
    }
    // Unlike a temporary slot, this member's own slot also keeps the WAL that the new standby will
    // stream later.
    boolean kept = reservation.on(source).isPresent();
    try (Session slot = open.opened(sessions.replicator(source, TIMEOUT), wanted);
        Session session = open.opened(sessions.rewind(source, name, TIMEOUT), wanted)) {
      if (!kept) {
        slot.run("CREATE_REPLICATION_SLOT \"%s\" TEMPORARY PHYSICAL RESERVE_WAL".formatted(name));
      }
      copy(session, source, to, name);
    } finally {
      open.forget();
    }
    for (Path each : to.folders()) {
      Durable.syncTree(each);
    }
  }

  @Override
  public void cancel() {
    open.abortAll();
  }

  @Override
  public long done(Place to) {
    return done.getAsLong();
  }

  private void copy(Session session, Upstream source, Place to, String name)
      throws SQLException, IOException {
    Path side = to.side();
    boolean ofStandby = session.inRecovery();
    RemoteFiles remote = new RemoteFiles(session);
    session.timeout(CHECKPOINT_TIMEOUT);
    Lsn start =
        Lsn.parse(session.ask("select pg_backup_start(?, true)", Session.Reader::text, name));
    session.timeout(TIMEOUT);
    WalCopy wal = WalCopy.from(session, remote, start, side.resolve("pg_wal"));
    PageChecksums pages =
        new PageChecksums(
            session.isTrue(
                "select current_setting('data_checksums') = 'on' and "
                    + PageChecksums.HAS_USUAL_SIZES),
            start);
    long begin = System.nanoTime();
    AtomicLong reused = new AtomicLong();
    done = () -> reused.get() + remote.sent();
    FileCopy files =
        new FileCopy(
            remote,
            pages,
            () -> {
              wal.keepUp();
              slowDown(remote.sent(), begin);
            },
            reused::addAndGet);
    new FolderCopy(remote, files, PART_SIZE).run("", side, to.old());
    LOG.info(
        "reused {} MB of an earlier copy, received {} MB from the source",
        reused.get() >> 20,
        remote.sent() >> 20);
    if (!pages.damaged().isEmpty()) {
      LOG.warn(DAMAGED, source.member(), pages.damaged());
      new DamagedFiles(side).note(pages.damaged(), source.member());
    }
    controlFile(remote, side.resolve(ControlFile.PATH));
    Lsn stop = stop(session, source, side);
    wal.copyThrough(stop);
    WalCopy.histories(remote, side.resolve("pg_wal"));
    // If the source was promoted after the backup ended, the WAL and history files that were copied
    // since then may belong to another timeline.
    if (ofStandby && !session.inRecovery()) {
      throw new PostgresException(source.member() + " was promoted during the clone");
    }
  }

  private void slowDown(long sent, long begin) throws IOException {
    if (megabytesPerSecond > 0) {
      long due = begin + Math.round((double) sent / (megabytesPerSecond << 20) * 1e9);
      try {
        Duration ahead = Duration.ofNanos(due - System.nanoTime());
        if (ahead.isPositive()) {
          Deadline.pause(ahead);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("the copy was interrupted");
      }
    }
  }

  /**
   * Copies pg_control last, as the manual requires, because a standby's pg_control says how far the
   * copy must replay WAL. Repeats the read if the server was just writing the file.
   */
  private static void controlFile(RemoteFiles remote, Path to) throws SQLException, IOException {
    for (int look = 0; look < ControlFile.ATTEMPTS; look++) {
      byte[] content = remote.read(ControlFile.PATH);
      if (ControlFile.parse(content).isPresent()) {
        Durable.write(to, content);
        return;
      }
    }
    throw new PostgresException("the source's pg_control is damaged: its checksum is wrong");
  }

  /**
   * Ends the backup, in the session that began it. Returns the LSN at which the backup becomes
   * consistent.
   */
  private static Lsn stop(Session session, Upstream source, Path side)
      throws SQLException, IOException {
    record Stopped(Lsn end, String label, String tablespaces) {}
    Stopped stopped =
        session.ask(
            "select lsn, labelfile, coalesce(spcmapfile, '') from pg_backup_stop(false)",
            rows -> {
              rows.next();
              return new Stopped(
                  Lsn.parse(rows.getString(1)), rows.getString(2), rows.getString(3));
            });
    if (!stopped.tablespaces().isEmpty()) {
      throw new PostgresException(source.member() + " created a tablespace during the clone");
    }
    Durable.write(side.resolve(BackupLabel.FILE), stopped.label());
    return stopped.end();
  }
}
