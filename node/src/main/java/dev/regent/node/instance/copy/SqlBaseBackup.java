package dev.regent.node.instance.copy;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.instance.catalog.DamagedFiles;
import dev.regent.node.instance.wal.WalStream;
import dev.regent.node.instance.wal.WalStreams;
import dev.regent.node.postgres.config.Conninfo;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.Tablespaces;
import dev.regent.node.postgres.directory.WalFolder;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a base backup over SQL with the low-level backup functions (PostgreSQL's manual, section
 * "Continuous Archiving and Point-in-Time Recovery"). Unlike {@code pg_basebackup}, it can continue
 * an interrupted clone, and transfer only the differences from an older copy. It needs only the
 * privileges of the roles {@code replicator} and {@code rewind}.
 *
 * @param megabytesPerSecond the limit for the transfer rate; 0 for no limit
 */
public record SqlBaseBackup(
    Commands commands, Conninfo conninfo, WalStreams streams, int megabytesPerSecond)
    implements BaseBackup {
  private static final Logger LOG = LoggerFactory.getLogger(SqlBaseBackup.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** A list of this many files takes about 15 MB of the heap. */
  private static final int PART_SIZE = 50_000;

  static final String DAMAGED = "{} has damaged pages, which were copied to this member: {}";

  @Override
  public WalStream fetch(Request request, Place to, UnfinishedClone state) throws Exception {
    Upstream source = request.source();
    Sessions sessions = streams.slot().sessions();
    try (Session session =
        request.attempt().opened(sessions.rewind(source, request.name(), TIMEOUT))) {
      boolean ofStandby = session.inRecovery();
      // A clone that continues needs its WAL during the checkpoint too.
      Optional<Lsn> begun =
          state.next().isPresent() ? Optional.empty() : Optional.of(start(session, request));
      WalSegment first =
          begun.isPresent() ? prepare(session, source, to, state) : state.next().get();
      if (begun.isEmpty()) {
        state.begin(source.member()); // The previous source may be behind this one's pages.
      }
      WalStream stream = streams.begin(source, first, true, request.attempt()::isWanted);
      try {
        stream.deliverTo(Optional.of(to.side()));
        Lsn start = begun.isPresent() ? begun.get() : start(session, request);
        copy(session, request, to, start, stream, state);
        Lsn end = stop(session, to.side(), begun.isEmpty(), ofStandby);
        stream.complete(session, first, end);
        // If the source was promoted after the backup ended, the WAL and history files that were
        // copied since then may belong to another timeline.
        if (ofStandby && !session.inRecovery()) {
          throw new PostgresException(source.member() + " was promoted during the clone");
        }
        return stream;
      } catch (Exception e) {
        stream.close();
        throw e;
      }
    }
  }

  private static Lsn start(Session session, Request request) throws SQLException {
    return Lsn.parse(
        session.ask("select pg_backup_start(?, true)", Session.Reader::text, request.name()));
  }

  /** Prepares the directory for a backup that has just begun, and returns its first segment. */
  private WalSegment prepare(Session session, Upstream source, Place to, UnfinishedClone state)
      throws SQLException, IOException {
    streams.slot().reserveOn(source);
    boolean isEmpty = to.folders().stream().flatMap(Folders::names).findAny().isEmpty();
    if (to.wal().isPresent()) {
      WalFolder.link(to.side(), to.wal().get());
    }
    OwnerOnly.makeFolder(to.side());
    OwnerOnly.makeFolder(to.side().resolve("pg_wal"));
    BackupLabel label = BackupLabel.ofLastCheckpoint(session);
    WalSegment first = write(label, to.side(), UnfinishedClone.segmentSize(session));
    if (isEmpty) {
      state.begin(source.member());
    }
    return first;
  }

  /** Writes the label, and returns the segment with which the backup begins. */
  private static WalSegment write(BackupLabel label, Path side, int size) throws IOException {
    WalSegment first = WalSegment.at(label.start().timeline(), label.start().lsn(), size);
    label.write(side, first.name());
    return first;
  }

  private void copy(
      Session session, Request request, Place to, Lsn start, WalStream wal, UnfinishedClone state)
      throws SQLException, IOException {
    String hasChecksums = "select current_setting('data_checksums') = 'on' and ";
    PageChecksums pages =
        new PageChecksums(session.isTrue(hasChecksums + PageChecksums.HAS_USUAL_SIZES), start);
    AtomicLong reused = new AtomicLong();
    // If these bytes were counted during the copy, the estimate of its end would be far too early.
    long existing = state.next().isPresent() ? sizeOfTables(to) : 0;
    request.done().accept(existing);
    long begin = System.nanoTime();
    try (PsqlChunks psql = psql(session, request)) {
      RemoteFiles remote = psql == null ? new RemoteFiles(session) : new RemoteFiles(session, psql);
      RemoteFiles.Between between =
          () -> {
            request.attempt().requireWanted();
            wal.requireUnbroken();
            if (!pages.damaged().isEmpty()) {
              state.distrust(); // An attempt that continues would not know of this damage.
            }
            request.done().accept(Math.max(existing, reused.get()) + remote.sent());
            slowDown(remote.sent(), begin);
          };
      request.copying().run();
      FileCopy files =
          new FileCopy(remote, pages, between, reused::addAndGet, state.next().isPresent());
      FolderCopy folders = new FolderCopy(remote, files, PART_SIZE);
      for (String tablespace : Tablespaces.link(session, to.side(), to.tablespaces())) {
        folders.run(tablespace, to.side().resolve(tablespace), to.old().resolve(tablespace));
      }
      folders.run("", to.side(), to.old());
      between.run();
      LOG.info(
          "reused {} MB of an earlier copy, received {} MB from the source",
          reused.get() >> 20,
          remote.sent() >> 20);
      copyControlFile(remote, to.side().resolve(ControlFile.PATH));
    }
    if (!pages.damaged().isEmpty()) {
      LOG.warn(DAMAGED, request.source().member(), pages.damaged());
      new DamagedFiles(to.side()).note(pages.damaged(), request.source().member());
    }
  }

  private static long sizeOfTables(Place clone) throws IOException {
    Path base = clone.side().resolve("base");
    long bytes = Files.isDirectory(base) ? Durable.sizeOf(base) : 0;
    for (Path tablespace : clone.tablespaces().values()) {
      bytes += Durable.sizeOf(tablespace);
    }
    return bytes;
  }

  private @Nullable PsqlChunks psql(Session session, Request request)
      throws SQLException, IOException {
    if (!commands.has(PsqlChunks.PROGRAM)) {
      return null;
    }
    String database = session.text("select current_database()");
    PsqlChunks psql =
        new PsqlChunks(commands, conninfo.ofRewind(request.source(), database, request.name()));
    request.attempt().onCancel(psql::kill);
    return psql;
  }

  private void slowDown(long sent, long begin) throws IOException {
    if (megabytesPerSecond > 0) {
      long due = begin + Math.round((double) sent / ((long) megabytesPerSecond << 20) * 1e9);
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
  private static void copyControlFile(RemoteFiles remote, Path to)
      throws SQLException, IOException {
    for (int attempt = 0; attempt < ControlFile.ATTEMPTS; attempt++) {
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
   *
   * @param continues whether the clone has files of an earlier backup. Its recovery then begins
   *     with that backup, whose end is in no WAL record. So pg_control gets the end, as it does in
   *     a backup of a standby
   */
  private static Lsn stop(Session session, Path side, boolean continues, boolean ofStandby)
      throws SQLException, IOException, InterruptedException {
    List<String> stopped =
        session.rows("select lsn, labelfile from pg_backup_stop(false)").getFirst();
    Lsn end = Lsn.parse(stopped.get(0));
    if (continues) {
      BackupLabel label = BackupLabel.of(side);
      write(label, side, ControlFile.of(side).segmentSize());
      if (!ofStandby) {
        ControlFile.requireRecoveryTo(side, new Position(label.start().timeline(), end));
      }
    } else {
      Durable.write(side.resolve(BackupLabel.FILE), stopped.get(1));
    }
    return end;
  }
}
