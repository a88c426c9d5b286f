package dev.regent.node.instance.copy;

import dev.regent.core.values.Retention;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.instance.inspection.Inspection;
import dev.regent.node.instance.wal.EarlierWal;
import dev.regent.node.instance.wal.MemberSlot;
import dev.regent.node.instance.wal.OwnWal;
import dev.regent.node.instance.wal.RewoundWal;
import dev.regent.node.instance.wal.WalStream;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.directory.LossMark;
import dev.regent.node.postgres.directory.Placement;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.postgres.directory.Tablespaces;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.ProgramFailedException;
import dev.regent.node.postgres.roles.RewindRights;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Uses {@code pg_rewind} to remove changes that are not part of the primary's history. An
 * interrupted rewind leaves an unusable directory, so the directory is moved aside during the
 * rewind.
 */
public record Rewinding(CopyPreparation preparation, CloneTools tools) {
  static final String PROGRAM = "pg_rewind";

  private static final Logger LOG = LoggerFactory.getLogger(Rewinding.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration PROMOTION_TIMEOUT = Duration.ofMinutes(15);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final Attempt.Step FLUSHING =
      Attempt.Step.local("flushing the data directory to disk");

  /** Rewinds the data directory to the primary's history. */
  public DataDirectory.Present to(Upstream primary, Attempt attempt) throws Exception {
    DataFolder folder = preparation.folder();
    if (!tools.versions().commands().has(PROGRAM)) {
      throw new PostgresException("the PostgreSQL binaries do not include " + PROGRAM);
    }
    if (!LossMark.allIn(folder.data).isEmpty()) {
      throw new PostgresException("this member has lost a file, which only a clone restores");
    }
    new Placement(folder.data).require();
    Copy copy = CopyFile.fresh(preparation.me());
    String name = nameOf(copy);
    long start = System.nanoTime();
    attempt.begin(Attempt.Step.onSource("waiting for a checkpoint on the primary"));
    try (Session session = attempt.opened(tools.sessions().rewind(primary, name, TIMEOUT))) {
      // The cluster state may name the new primary before its promotion is complete.
      Deadline.after(PROMOTION_TIMEOUT).await(POLL_INTERVAL, () -> !session.inRecovery());
      check(session, primary, folder.data);
      try (WalStream wal = receive(primary, folder.data, attempt)) {
        // pg_rewind up to version 15 reads the timeline from pg_control, which a checkpoint
        // updates.
        session.run("checkpoint");
        attempt.requireWanted();
        moveAside();
        try {
          rewind(session, primary, wal, name, attempt);
          adopt(primary, copy);
        } catch (RuntimeException | SQLException | IOException e) {
          if (!isInterruption(e, primary, attempt)) {
            new UnfinishedRewind(folder.side).abandon();
          }
          throw e;
        }
      }
    }
    LOG.info(
        "rewound this copy to the WAL of {} in {} ms",
        primary.member(),
        (System.nanoTime() - start) / 1_000_000);
    return new Inspection(folder).present();
  }

  /**
   * Continues a rewind that was interrupted before {@code pg_rewind} began to change files, or
   * after it had changed all of them.
   *
   * @return empty if the member must be cloned
   */
  public Optional<DataDirectory.Present> resume(
      Upstream source, Retention retention, Attempt attempt) throws Exception {
    DataFolder folder = preparation.folder();
    UnfinishedRewind state = new UnfinishedRewind(folder.side);
    Optional<UnfinishedRewind.Start> start = state.resumable(source);
    if (start.isEmpty() || !folder.isAbsent()) {
      return Optional.empty();
    }
    try {
      attempt.begin(Attempt.Step.onSource("continuing the interrupted rewind"));
      if (!retention.accepts(ControlFile.of(folder.side.rewind).systemId())) {
        throw new PostgresException("the cluster has switched to another database");
      }
      finish(start.get().primary(), start.get().position(), state.isRewound(), attempt);
    } catch (RuntimeException | SQLException | IOException e) {
      if (isInterruption(e, source, attempt) || !folder.isAbsent()) {
        throw e;
      }
      LOG.warn("cannot continue the rewind, so this member is cloned: {}", Failures.describe(e));
      state.abandon();
      return Optional.empty();
    }
    LOG.info("completed the interrupted rewind to the WAL of {}", start.get().primary().member());
    return Optional.of(new Inspection(folder).present());
  }

  /** Any other failure is final, because a flush that has failed would succeed the second time. */
  private boolean isInterruption(Exception failure, Upstream source, Attempt attempt) {
    boolean isOfFlush = attempt.isAt(FLUSHING) && !(failure instanceof SQLException);
    return !attempt.isWanted() || (!isOfFlush && tools.isSilent(source));
  }

  private void finish(Upstream primary, Position before, boolean isRewound, Attempt attempt)
      throws SQLException, IOException, InterruptedException {
    DataFolder folder = preparation.folder();
    Path side = folder.side.rewind;
    requireWalSince(primary, before);
    Copy copy = CopyFile.fresh(preparation.me());
    try (Session session = attempt.opened(tools.sessions().rewind(primary, nameOf(copy), TIMEOUT));
        WalStream wal = receive(primary, side, attempt)) {
      if (session.inRecovery()) {
        throw new PostgresException(primary.member() + " is no longer the primary");
      }
      if (isRewound) {
        attempt.begin(FLUSHING);
        Cloning.flush(commands(attempt), side);
        completeWal(session, wal, before, OwnWal.none(side), attempt);
      } else {
        Optional<String> lost = new SourceDamage(folder, tools.sessions()).lostOn(primary, attempt);
        if (lost.isPresent()) {
          throw new PostgresException(lost.get());
        }
        check(session, primary, side);
        rewind(session, primary, wal, nameOf(copy), attempt);
      }
      adopt(primary, copy);
    }
  }

  /** The copies that {@code pg_rewind} has made of later segments are incomplete. */
  private void requireWalSince(Upstream primary, Position before) throws SQLException, IOException {
    try (Session session = tools.sessions().replicator(primary, TIMEOUT)) {
      if (Sessions.identify(session).timeline() != before.timeline()) {
        throw new PostgresException(primary.member() + " has begun another timeline");
      }
      Optional<Position> kept = tools.streams().slot().start(session);
      if (kept.isEmpty() || kept.get().lsn().isAfter(before.lsn())) {
        throw new PostgresException(primary.member() + " has not kept the WAL since the rewind");
      }
    }
  }

  /** Fails if {@code pg_rewind} cannot run, or would delete the only copy of a file. */
  private static void check(Session session, Upstream primary, Path directory)
      throws SQLException, IOException, InterruptedException {
    RewindRights.check(session, primary);
    Tablespaces.checkRewind(session, directory);
    Optional<String> lost = new LostSegments(directory).on(session);
    if (lost.isPresent()) { // A clone keeps this directory until it was compared.
      throw new PostgresException(
          "%s has lost the file %s".formatted(primary.member(), lost.get()));
    }
  }

  private static String nameOf(Copy copy) {
    return Sessions.APPLICATION_NAME + "_rewind_" + copy.id();
  }

  private void adopt(Upstream primary, Copy copy) throws IOException, InterruptedException {
    SideFolder side = preparation.folder().side;
    preparation.adapt(side.rewind, copy);
    tools.logs().restore(side.rewind);
    tools.streams().continueAtStart(side.rewind, primary);
    side.adoptRewound();
  }

  /**
   * Begins to receive all WAL that the primary has kept for this member, because the primary may
   * remove it before {@code pg_rewind} has copied it. The slot stays where it is, so that a failed
   * rewind can be repeated.
   */
  private WalStream receive(Upstream primary, Path directory, Attempt attempt)
      throws SQLException, IOException, InterruptedException {
    MemberSlot slot = tools.streams().slot();
    Position first;
    try (Session session = tools.sessions().replicator(primary, TIMEOUT)) {
      if (slot.start(session).isEmpty()) {
        slot.reserveOn(primary);
      }
      first = slot.start(session).orElse(Sessions.identify(session));
    }
    int size = ControlFile.of(directory).segmentSize();
    WalSegment segment = WalSegment.at(first.timeline(), first.lsn(), size);
    return tools.streams().begin(primary, segment, false, attempt::isWanted);
  }

  /**
   * Moves the data directory aside, so that it cannot be started during the rewind. Also deletes
   * {@code standby.signal} and {@code recovery.signal}, so that {@code pg_rewind} first runs a
   * complete crash recovery. That recovery writes a checkpoint at the end of the WAL. Without the
   * checkpoint, {@code pg_rewind} might overlook some WAL of a server that was stopped in recovery.
   */
  private void moveAside() throws IOException {
    tools.operatorFiles().save();
    Path side = preparation.folder().side.moveAsideForRewind();
    new CopyFile(preparation.me(), side).forget();
    for (String file : List.of("standby.signal", "recovery.signal")) {
      Durable.delete(side.resolve(file));
    }
    tools.logs().moveAside(side);
  }

  private void rewind(
      Session session, Upstream primary, WalStream wal, String name, Attempt attempt)
      throws SQLException, IOException, InterruptedException {
    Path side = preparation.folder().side.rewind;
    // Another process may have the id of a server or of a crash recovery that was killed.
    Durable.delete(side.resolve("postmaster.pid"));
    Position before = tools.sessions().position(primary, TIMEOUT);
    String database = session.text("select current_database()");
    String server = "--source-server=" + tools.conninfo().ofRewind(primary, database, name);
    FormerSlots slots = FormerSlots.of(side);
    List<String> command = List.of(PROGRAM, "-D", side.toString(), server, "--progress");
    UnfinishedRewind state = new UnfinishedRewind(preparation.folder().side);
    state.begin(primary, before);
    try (OwnWal own = OwnWal.of(side)) {
      String said = run(command, new EarlierWal(session, wal, side), attempt);
      LOG.debug("pg_rewind says: {}", said);
      if (said.contains("no rewind required")) {
        throw new PostgresException(
            "pg_rewind found nothing to undo, although the copy has diverged: " + said);
      }
      slots.restore(side, session, said);
      completeWal(session, wal, before, own, attempt);
    }
  }

  private void completeWal(
      Session session, WalStream wal, Position before, OwnWal own, Attempt attempt)
      throws SQLException, IOException, InterruptedException {
    Path side = preparation.folder().side.rewind;
    int size = ControlFile.of(side).segmentSize();
    LongSupplier received =
        () -> wal.position(size).map(it -> it.start().bytesAfter(before.lsn())).orElse(0L);
    attempt.begin(new Attempt.Step("receiving WAL", true, received, () -> 0));
    RewoundWal.complete(session, wal, side, before, own);
    DatabaseCopies.check(side, attempt);
  }

  private Commands commands(Attempt attempt) {
    int major = VersionFile.findMajor(preparation.folder().side.rewind).orElseThrow();
    Commands commands = tools.versions().commands(() -> major);
    attempt.onCancel(commands::cancel);
    return commands;
  }

  private String run(List<String> command, EarlierWal wal, Attempt attempt)
      throws SQLException, IOException, InterruptedException {
    Commands commands = commands(attempt);
    while (true) {
      ProgressLines progress = new ProgressLines();
      attempt.begin(Attempt.Step.local("running crash recovery, and reading the diverged WAL"));
      try {
        return commands.runToEnd(command, line -> follow(line, progress, attempt));
      } catch (PostgresException e) {
        if (!wal.fetch(ProgramFailedException.outputOf(e))) {
          throw e;
        }
      }
    }
  }

  private static boolean follow(String line, ProgressLines progress, Attempt attempt) {
    if (line.contains("need to copy")) {
      attempt.show(new Attempt.Step("", true, progress::done, progress::all));
    } else if (line.contains("syncing target data directory")) {
      attempt.show(FLUSHING);
    }
    return progress.read(line);
  }
}
