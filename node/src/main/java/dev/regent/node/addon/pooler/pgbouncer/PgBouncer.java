package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.addon.pooler.polling.Endpoint;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.node.runtime.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Controls a running PgBouncer. PgBouncer survives a crash of this process, and the next {@code
 * regent pooler} process takes it over without disconnecting clients. Only {@link #stop} may be
 * called from another thread.
 */
final class PgBouncer {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /**
   * Limits how long to wait for server logins to finish before sending PAUSE. PAUSE aborts a login
   * that is in progress, and PgBouncer treats that login as failed.
   */
  private static final int MAX_LOGIN_POLLS = 20;

  private final PgBouncerProgram program;
  private final PoolerSettings settings;
  private final PoolerFiles files;
  private final PauseListener listener;
  private final StatementFilter filter;

  private @Nullable RunningProgram process;
  private @Nullable Console console;

  /**
   * The server that PgBouncer was last pointed at; null if that has not happened since the console
   * session was opened.
   */
  private @Nullable Endpoint server;

  /** Whether PgBouncer was last told to pause; null if its state is unknown. */
  private @Nullable Boolean paused;

  private boolean hasReconnectedForUpgrade;
  private volatile boolean isStopped;

  /** The console session that runs PAUSE, which blocks until all open transactions have ended. */
  private @Nullable Console pauseSession;

  /**
   * A listener that is called with true when PgBouncer has paused and no transaction is open any
   * more, and with false when the pause ends. It must not block.
   */
  @FunctionalInterface
  interface PauseListener {
    void changed(boolean paused);
  }

  PgBouncer(
      PgBouncerProgram program,
      PoolerSettings settings,
      PoolerFiles files,
      PauseListener listener) {
    this.program = program;
    this.settings = settings;
    this.files = files;
    this.listener = listener;
    this.filter = new StatementFilter(settings);
  }

  /**
   * Points PgBouncer at the route's server, and pauses or resumes it as the route requires. After a
   * failure, the next call opens a new console session and repeats all steps.
   *
   * @param isSameMember whether two addresses lead to the same member
   */
  void follow(Route route, boolean upgrading, BiPredicate<Endpoint, Endpoint> isSameMember)
      throws IOException, InterruptedException {
    try {
      Console open = console(route);
      boolean hasMoved = !route.server().equals(server);
      boolean isNewPrimary =
          hasMoved
              && (server == null || !isSameMember.test(server, route.server()))
              && files.pointsElsewhereThan(route.server());
      if (hasMoved) {
        files.writeServer(route.server());
        ensureFilterRuns();
        // Reload before RESUME, so that the first login goes to the new server and succeeds.
        open.execute("RELOAD", TIMEOUT);
        server = route.server();
      }
      if (paused == null || paused != route.paused()) {
        if (route.paused()) {
          pause(open);
        } else {
          resume(open);
        }
        paused = route.paused();
      }
      if (isNewPrimary && !route.paused()) {
        StaleSessions.disconnect(open, TIMEOUT);
      }
      boolean waitsForUpgrade = upgrading && route.paused();
      if (waitsForUpgrade && !hasReconnectedForUpgrade) {
        // Clients that connect during the upgrade must not be told the old version.
        forgetServerVersion(open);
      }
      hasReconnectedForUpgrade = waitsForUpgrade;
    } catch (IOException e) {
      disconnect();
      throw e;
    }
  }

  /**
   * Makes PgBouncer read its files again. If there is no console session, the next {@link #follow}
   * reloads them.
   */
  void reload() throws IOException, InterruptedException {
    ensureFilterRuns();
    executeOrDisconnect("RELOAD");
  }

  /**
   * Notices if PgBouncer has exited, so that the next {@link #follow} restarts it. Restarts the
   * statement filter if that has exited.
   */
  void checkAlive() throws IOException, InterruptedException {
    executeOrDisconnect("SHOW VERSION");
    ensureFilterRuns();
  }

  private void ensureFilterRuns() throws IOException, InterruptedException {
    if (files.usesFilter()) {
      filter.ensureRunning();
    }
  }

  /** Stops PgBouncer, which disconnects all clients. */
  void stop() {
    isStopped = true;
    try (Console last = Console.open(settings.socket(), TIMEOUT)) {
      last.execute("SHUTDOWN", TIMEOUT);
    } catch (IOException e) {
      // PgBouncer closes the session when it exits.
    }
    filter.stop();
  }

  private void executeOrDisconnect(String command) {
    try {
      if (console != null) {
        console.execute(command, TIMEOUT);
      }
    } catch (IOException e) {
      disconnect();
    }
  }

  private Console console(Route route) throws IOException, InterruptedException {
    Console open = console;
    if (open == null) {
      open = connectOrStart(route);
      console = open;
    }
    return open;
  }

  private Console connectOrStart(Route route) throws IOException, InterruptedException {
    try {
      return Console.open(settings.socket(), TIMEOUT);
    } catch (IOException e) {
      if (isStopped || (process != null && process.isRunning())) {
        throw e;
      }
    }
    files.writeServer(route.server());
    ensureFilterRuns();
    RunningProgram started = program.start(settings);
    process = started;
    Deadline deadline = Deadline.after(START_TIMEOUT);
    while (true) {
      try {
        Console open = Console.open(settings.socket(), TIMEOUT);
        server = route.server();
        paused = false;
        return open;
      } catch (IOException e) {
        if (!started.isRunning() || deadline.hasPassed()) {
          throw new IOException("PgBouncer did not start: see its messages above", e);
        }
      }
      started.exitsWithin(POLL_INTERVAL);
    }
  }

  private void pause(Console open) throws IOException, InterruptedException {
    for (int i = 0; i < MAX_LOGIN_POLLS && hasLogins(open); i++) {
      Deadline.pause(POLL_INTERVAL);
    }
    Console session = Console.open(settings.socket(), TIMEOUT);
    session.send("PAUSE");
    synchronized (this) {
      pauseSession = session;
    }
    Threads.platform(
        "pgbouncer-pause",
        () -> {
          try {
            session.awaitResult(Route.MAX_PAUSE.multipliedBy(2));
          } catch (Console.RejectedException e) {
            // PgBouncer was already paused.
          } catch (IOException e) {
            return;
          }
          pauseCompleted(session);
        });
  }

  private synchronized void pauseCompleted(Console session) {
    if (session == pauseSession) {
      listener.changed(true);
    }
  }

  private synchronized boolean isPausing() {
    return pauseSession != null;
  }

  private static boolean hasLogins(Console open) throws IOException {
    return open.show("POOLS", TIMEOUT).stream()
        .anyMatch(pool -> !pool.getOrDefault("sv_login", "0").equals("0"));
  }

  /**
   * Makes PgBouncer forget the server version. PgBouncer sends new clients the parameters of the
   * first server that it logged in to, and pg_dump relies on the {@code server_version} among them.
   * RECONNECT clears these parameters. It also aborts server logins, so it is sent only during a
   * pause, when no login is in progress.
   */
  private static void forgetServerVersion(Console open) throws IOException {
    open.execute("RECONNECT", TIMEOUT);
  }

  /**
   * Ends the pause. PAUSE was sent in another console session, so PgBouncer may process this RESUME
   * first and reject it. RESUME is therefore repeated until PgBouncer accepts it.
   */
  private void resume(Console open) throws IOException, InterruptedException {
    if (isPausing()) {
      forgetServerVersion(open); // The server may have been restarted with another version.
    }
    Deadline deadline = Deadline.after(TIMEOUT);
    while (true) {
      try {
        open.execute("RESUME", TIMEOUT);
        break;
      } catch (Console.RejectedException e) {
        if (!isPausing() || !deadline.waitToRetry(POLL_INTERVAL)) {
          break; // PgBouncer was not paused.
        }
      }
    }
    endPause();
  }

  private synchronized void endPause() {
    Stream.ofNullable(pauseSession).forEach(Console::close);
    pauseSession = null;
    listener.changed(false);
  }

  private void disconnect() {
    endPause();
    Stream.ofNullable(console).forEach(Console::close);
    console = null;
    server = null;
    paused = null;
  }
}
