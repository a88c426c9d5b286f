package dev.regent.node.postgres.server;

import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.process.Postmaster;
import dev.regent.node.postgres.process.Processes;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.wal.WalEnd;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shuts the server down and, after a clean shutdown, returns the end of its WAL. */
public final class Shutdown {
  private static final Logger LOG = LoggerFactory.getLogger(Shutdown.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /**
   * The polling interval after the end of the WAL has been reported, when clients no longer wait
   * for this shutdown.
   */
  private static final Duration BACKGROUND_POLL_INTERVAL = Duration.ofMillis(50);

  private final DataFolder folder;
  private final Postmaster postmaster;
  private final Sessions sessions;
  private final Walsenders walsenders;

  public Shutdown(
      DataFolder folder, Postmaster postmaster, Sessions sessions, Walsenders walsenders) {
    this.folder = folder;
    this.postmaster = postmaster;
    this.sessions = sessions;
    this.walsenders = walsenders;
  }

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
   * Shuts the server down. The successor has all WAL when its WAL sender exits after the database
   * was shut down. If the sender exits before, it has lost its standby, and nothing is reported
   * early.
   */
  private Optional<Position> stop(
      Limits limits, Optional<ProcessHandle> sender, Consumer<Position> shutDown) throws Exception {
    Optional<Position> end = Optional.empty();
    ControlFile.State state = ControlFile.State.IN_PRODUCTION;
    boolean tells = sender.isPresent();
    long begun = System.nanoTime();
    long changed = begun;
    sessions.serverStops();
    postmaster.interrupt();
    walsenders.endClients();
    while (!postmaster.endsWithin(
        tells || end.isEmpty() ? POLL_INTERVAL : BACKGROUND_POLL_INTERVAL)) {
      boolean sends = sender.filter(Processes::works).isPresent();
      ControlFile control = ControlFile.of(folder.data);
      end = end(control);
      long now = System.nanoTime();
      changed = control.state() == state ? changed : now;
      state = control.state();
      if (now - begun > limits.whole().toNanos()
          || (end.isEmpty() && now - changed > limits.stage().toNanos())) {
        LOG.warn(
            "PostgreSQL has not finished its fast shutdown within {} ms: killing {}",
            limits.stage().toMillis(),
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

  /**
   * The end of the WAL after a clean shutdown; empty otherwise. Processes that still run do not
   * write WAL any more.
   */
  private Optional<Position> end(ControlFile control) throws IOException {
    return switch (control.state()) {
      case SHUT_DOWN -> Optional.of(WalEnd.afterShutdown(folder.data, control));
      case SHUT_DOWN_IN_RECOVERY -> Optional.of(control.minimumRecoveryEnd());
      case STARTING_UP, SHUTTING_DOWN, IN_CRASH_RECOVERY, IN_ARCHIVE_RECOVERY, IN_PRODUCTION ->
          Optional.empty();
    };
  }
}
