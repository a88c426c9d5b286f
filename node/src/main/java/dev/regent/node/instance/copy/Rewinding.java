package dev.regent.node.instance.copy;

import dev.regent.node.disk.Durable;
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
    String name = Sessions.APPLICATION_NAME + "_rewind_" + copy.id();
    long start = System.nanoTime();
    attempt.begin(Attempt.Step.onSource("waiting for a checkpoint on the primary"));
    try (Session session = attempt.opened(tools.sessions().rewind(primary, name, TIMEOUT))) {
      // The cluster state may name the new primary before its promotion is complete.
      Deadline.after(PROMOTION_TIMEOUT).await(POLL_INTERVAL, () -> !session.inRecovery());
      RewindRights.check(session, primary);
      Tablespaces.checkRewind(session, folder.data);
      Optional<String> lost = new LostSegments(folder.data).on(session);
      if (lost.isPresent()) { // A clone keeps this directory until it was compared.
        throw new PostgresException(
            "%s has lost the file %s".formatted(primary.member(), lost.get()));
      }
      try (WalStream wal = receive(primary, attempt)) {
        // pg_rewind up to version 15 reads the timeline from pg_control, which a checkpoint
        // updates.
        session.run("checkpoint");
        attempt.requireWanted();
        Path side = moveAside();
        try (OwnWal own = OwnWal.of(side)) {
          rewind(session, primary, wal, own, name, attempt);
        }
        preparation.adapt(side, copy);
        tools.logs().restore(side);
        tools.streams().continueAtStart(side, primary);
        folder.side.adoptRewound();
      }
    }
    LOG.info(
        "rewound this copy to the WAL of {} in {} ms",
        primary.member(),
        (System.nanoTime() - start) / 1_000_000);
    return new Inspection(folder).present();
  }

  /**
   * Begins to receive all WAL that the primary has kept for this member, because the primary may
   * remove it before {@code pg_rewind} has copied it. The slot stays where it is, so that a failed
   * rewind can be repeated.
   */
  private WalStream receive(Upstream primary, Attempt attempt)
      throws SQLException, IOException, InterruptedException {
    MemberSlot slot = tools.streams().slot();
    Position first;
    try (Session session = tools.sessions().replicator(primary, TIMEOUT)) {
      if (slot.start(session).isEmpty()) {
        slot.reserveOn(primary);
      }
      first = slot.start(session).orElse(Sessions.identify(session));
    }
    int size = ControlFile.of(preparation.folder().data).segmentSize();
    WalSegment segment = WalSegment.at(first.timeline(), first.lsn(), size);
    return tools.streams().begin(primary, segment, false, attempt::isWanted);
  }

  /**
   * Moves the data directory aside, so that it cannot be started during the rewind. Also deletes
   * {@code standby.signal} and {@code recovery.signal}, so that {@code pg_rewind} first runs a
   * complete crash recovery. That recovery writes a checkpoint at the end of the WAL. Without the
   * checkpoint, {@code pg_rewind} might overlook some WAL of a server that was stopped in recovery.
   */
  private Path moveAside() throws IOException {
    tools.operatorFiles().save();
    Path side = preparation.folder().side.moveAsideForRewind();
    new CopyFile(preparation.me(), side).forget();
    for (String file : List.of("standby.signal", "recovery.signal", "postmaster.pid")) {
      Durable.delete(side.resolve(file));
    }
    tools.logs().moveAside(side);
    return side;
  }

  private void rewind(
      Session session, Upstream primary, WalStream wal, OwnWal own, String name, Attempt attempt)
      throws SQLException, IOException, InterruptedException {
    Path side = preparation.folder().side.rewind;
    Position before = tools.sessions().position(primary, TIMEOUT);
    String database = session.text("select current_database()");
    String server = "--source-server=" + tools.conninfo().ofRewind(primary, database, name);
    FormerSlots slots = FormerSlots.of(side);
    List<String> command = List.of(PROGRAM, "-D", side.toString(), server, "--progress");
    String said = run(command, new EarlierWal(session, wal, side), attempt);
    LOG.debug("pg_rewind says: {}", said);
    if (said.contains("no rewind required")) {
      throw new PostgresException(
          "pg_rewind found nothing to undo, although the copy has diverged: " + said);
    }
    int size = ControlFile.of(side).segmentSize();
    LongSupplier received =
        () -> wal.position(size).map(it -> it.start().bytesAfter(before.lsn())).orElse(0L);
    attempt.begin(new Attempt.Step("receiving WAL", true, received, () -> 0));
    slots.restore(side, session, said);
    RewoundWal.complete(session, wal, side, before, own);
  }

  private String run(List<String> command, EarlierWal wal, Attempt attempt)
      throws SQLException, IOException, InterruptedException {
    Commands commands = tools.versions().commands();
    attempt.onCancel(commands::cancel);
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
      attempt.show(Attempt.Step.local("flushing the data directory to disk"));
    }
    return progress.read(line);
  }
}
