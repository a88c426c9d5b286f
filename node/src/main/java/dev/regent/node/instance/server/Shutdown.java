package dev.regent.node.instance.server;

import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.wal.WalRecord;
import dev.regent.node.postgres.wal.WalTail;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shuts the server down and, after a clean shutdown, returns the end of its WAL. */
public record Shutdown(
    DataFolder folder, Postmaster postmaster, Sessions sessions, Walsenders walsenders) {
  private static final Logger LOG = LoggerFactory.getLogger(Shutdown.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /**
   * The polling interval once the end of the WAL has been reported. It can be longer, because
   * clients no longer wait for this shutdown.
   */
  private static final Duration BACKGROUND_POLL_INTERVAL = Duration.ofMillis(50);

  /**
   * How long a fast shutdown may take before every process is killed.
   *
   * @param stage the limit for each stage: ending sessions, then the last checkpoint
   * @param whole the limit until the last process has exited
   */
  public record Limits(Duration stage, Duration whole) {}

  public Optional<Position> stop(Duration limit) throws Exception {
    return stop(new Limits(limit, limit), Optional.empty(), end -> {});
  }

  /** Shuts the server down, and reports the end of the WAL as soon as the successor has it. */
  public Optional<Position> demote(Copy successor, Limits limits, Consumer<Position> shutDown)
      throws Exception {
    return stop(limits, walsenders.of(successor), shutDown);
  }

  /**
   * Shuts the server down. If the successor's WAL sender exits after the shutdown checkpoint, the
   * successor has all WAL. In that case {@code shutDown} is called at once, without waiting for the
   * other processes. If the WAL sender exits before that checkpoint, it has lost its connection.
   * The successor may then lack WAL, so {@code shutDown} is not called.
   */
  private Optional<Position> stop(
      Limits limits, Optional<ProcessHandle> sender, Consumer<Position> shutDown) throws Exception {
    Optional<Position> end = Optional.empty();
    ControlFile.State state = ControlFile.State.IN_PRODUCTION;
    boolean tells = sender.isPresent();
    Deadline whole = Deadline.after(limits.whole());
    Deadline stage = Deadline.after(limits.stage());
    sessions.serverStops();
    postmaster.interrupt();
    walsenders.endClients();
    while (!postmaster.endsWithin(
        tells || end.isEmpty() ? POLL_INTERVAL : BACKGROUND_POLL_INTERVAL)) {
      boolean sends = sender.filter(Processes::isActive).isPresent();
      ControlFile control = ControlFile.of(folder.data);
      end = end(control);
      if (control.state() != state) {
        stage.renew();
      }
      state = control.state();
      boolean isOverdue = whole.hasPassed();
      if (isOverdue || (end.isEmpty() && stage.hasPassed())) {
        LOG.warn(
            "PostgreSQL has not finished its fast shutdown within {} ms: killing {}",
            (isOverdue ? limits.whole() : limits.stage()).toMillis(),
            postmaster.titles());
        break;
      }
      if (end.isPresent()) {
        postmaster.terminateUnauthenticated();
      }
      if (tells && !sends) {
        end.ifPresent(shutDown);
        tells = false;
      }
    }
    postmaster.kill();
    return folder.isAbsent() ? Optional.empty() : end(ControlFile.of(folder.data));
  }

  /** A standby reports exactly this position once it has received all WAL. */
  private Position afterCheckpoint(ControlFile control) throws IOException {
    Position checkpoint = control.checkpoint();
    return new WalTail(folder.data, control)
        .endOf(checkpoint.lsn(), WalRecord::isShutdownCheckpoint)
        .map(end -> new Position(checkpoint.timeline(), end))
        .orElseThrow(() -> new PostgresException("no shutdown checkpoint at " + checkpoint));
  }

  /**
   * Returns the end of the WAL if {@code pg_control} shows a clean shutdown; empty otherwise. The
   * position is final, because any processes that are still running write no more WAL.
   */
  private Optional<Position> end(ControlFile control) throws IOException {
    return switch (control.state()) {
      case SHUT_DOWN -> Optional.of(afterCheckpoint(control));
      case SHUT_DOWN_IN_RECOVERY -> Optional.of(control.minimumRecoveryEnd());
      case STARTING_UP, SHUTTING_DOWN, IN_CRASH_RECOVERY, IN_ARCHIVE_RECOVERY, IN_PRODUCTION ->
          Optional.empty();
    };
  }
}
