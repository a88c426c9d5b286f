package dev.regent.node.instance.server;

import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.instance.process.ProcessTitles;
import dev.regent.node.instance.process.ProcessWatch;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.values.MissingWalException;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.node.postgres.wal.WalTail;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;

/**
 * Observes the running server through its files and process titles. This needs no login, which a
 * lock, a missing database or too many connections could prevent.
 */
public final class ServerWatch {

  private final DataFolder folder;
  private final Postmaster postmaster;

  /** All WAL before this position is known to be in the directory. */
  private volatile Position known = Position.NONE;

  private volatile ProcessWatch startup;
  private volatile ProcessWatch receiver;

  public ServerWatch(DataFolder folder, Postmaster postmaster) {
    this.folder = folder;
    this.postmaster = postmaster;
    this.startup = new ProcessWatch(postmaster::backgroundProcesses, "startup");
    this.receiver = new ProcessWatch(postmaster::backgroundProcesses, "walreceiver");
  }

  /** Called at each start to forget the state of the previous server. */
  public void forget() {
    known = Position.NONE;
    startup = new ProcessWatch(postmaster::backgroundProcesses, "startup");
    receiver = new ProcessWatch(postmaster::backgroundProcesses, "walreceiver");
  }

  /** Whether the running server was promoted. */
  public boolean isPrimary() throws InterruptedException {
    return ControlFile.of(folder.data).state() == ControlFile.State.IN_PRODUCTION
        && postmaster.acceptsConnections();
  }

  /** Whether the server accepts sessions, even if it may not answer them. */
  public boolean acceptsConnections() {
    return postmaster.acceptsConnections();
  }

  /** The startup process, which replays WAL. */
  ProcessWatch replay() {
    return startup;
  }

  /** What the startup process does, according to its title; empty if there is no such process. */
  public Optional<String> replayActivity() {
    return startup.at();
  }

  /** Whether the server has replayed all local WAL, and waits for more. */
  boolean waitsForWal() throws InterruptedException {
    return startup.waits()
        && ControlFile.of(folder.data).state() == ControlFile.State.IN_ARCHIVE_RECOVERY;
  }

  /**
   * The end of the WAL on disk. It is exact for a standby that receives no WAL; otherwise more WAL
   * may have arrived since the call.
   *
   * @throws MissingWalException if WAL is missing, because a position that is too low must not be
   *     reported (S4)
   */
  public Position end() throws IOException, InterruptedException {
    noteTitles();
    Position end = Position.NONE;
    while (true) {
      Position before = end;
      end = scan();
      ControlFile now = ControlFile.of(folder.data);
      Lsn needed = Lsn.max(now.checkpoint().lsn(), now.minimumRecoveryEnd().lsn());
      if (!needed.isAfter(end.lsn())) {
        known = end;
        return end;
      }
      // The WAL has not grown since the previous iteration, so the needed WAL is really missing.
      if (end.equals(before)) {
        throw new MissingWalException(
            "WAL is missing: the local WAL ends at %s, but pg_control requires WAL up to %s"
                .formatted(end, needed));
      }
    }
  }

  /** Verifies the WAL that has not been replayed. After a timeout, the next call continues. */
  private Position scan() throws IOException, InterruptedException {
    WalTail tail = new WalTail(folder.data, ControlFile.of(folder.data));
    try {
      return tail.end(known.lsn());
    } catch (ClosedByInterruptException e) {
      Position reached = tail.progress();
      if (reached.lsn().isAfter(known.lsn())) {
        known = reached;
      }
      throw e;
    }
  }

  /** Whether a WAL receiver runs, or may be starting. */
  public boolean receives() {
    return !receiver.candidates().isEmpty();
  }

  public ProcessWatch receiver() {
    return receiver;
  }

  /**
   * Terminates the slot synchronization worker. That worker may be waiting for the lost primary,
   * and a promotion would wait for the worker.
   */
  public void endSlotCopying() {
    postmaster
        .backgroundProcesses()
        .filter(child -> Processes.hasTitle(child, ProcessTitles.SLOT_SYNCHRONIZER))
        .forEach(ProcessHandle::destroy);
  }

  /**
   * Records a position up to which WAL is known to exist, so that {@link #end} has less WAL to read
   * from disk.
   */
  public void note(ReplicationView view) {
    Lsn whole = view.inRecovery() ? view.replayed() : view.lsn();
    known = new Position(view.timeline(), Lsn.max(known.lsn(), whole));
  }

  /**
   * Records the WAL positions shown in process titles; all WAL before them is on disk. Returns
   * whether WAL is being received.
   */
  private boolean noteTitles() throws InterruptedException {
    int timeline = known.timeline();
    Lsn lsn = known.lsn();
    Matcher at = ProcessTitles.RECOVERING.matcher(startup.at().orElse(""));
    if (at.matches()) {
      WalSegment segment = WalSegment.named(at.group(1), ControlFile.of(folder.data).segmentSize());
      timeline = Math.max(timeline, segment.timeline());
      lsn = Lsn.max(lsn, segment.start());
    }
    Matcher streaming = ProcessTitles.STREAMING.matcher(receiver.at().orElse(""));
    boolean receiving = streaming.matches();
    if (receiving) {
      lsn = Lsn.max(lsn, Lsn.parse(streaming.group(1)));
    }
    known = new Position(timeline, lsn);
    return receiving;
  }

  /**
   * Returns a standby's replication state as shown by its process titles. The real WAL positions
   * may be higher than the returned ones.
   */
  public ReplicationView view() throws InterruptedException {
    if (known.equals(Position.NONE)) {
      throw new PostgresException("PostgreSQL is still replaying WAL");
    }
    boolean receiving = noteTitles();
    return new ReplicationView(
        true, known.timeline(), known.lsn(), List.of(), receiving, Lsn.ZERO, Lsn.ZERO);
  }
}
