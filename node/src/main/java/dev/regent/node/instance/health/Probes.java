package dev.regent.node.instance.health;

import dev.regent.core.values.Health;
import dev.regent.node.instance.process.ConnectionCheck;
import dev.regent.node.instance.process.ConnectionCheck.Outcome;
import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.instance.process.ProcessTitles;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.sql.LoginDelay;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.PressureGauge;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Distinguishes a server that has exited or is suspended from a server that is only slow.
 *
 * <p>Each probe checks the state of the postmaster. In addition, an open session is queried every
 * second, and a new connection is tried every ten seconds. While there is a problem, each probe
 * does both. If a query gets no answer, a second session is tried before the server is reported as
 * unresponsive.
 */
public final class Probes {
  /** Slightly less than a second, because the timer that triggers probes is not exact. */
  private static final Duration SESSION_INTERVAL = Duration.ofMillis(900);

  private static final Duration CONNECTION_INTERVAL = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(Probes.class);

  private final Postmaster postmaster;
  private final ConnectionCheck connection;
  private final Sessions sessions;
  private final DiskCheck disk;
  private final Overload overload;
  private final PressureGauge gauge = PressureGauge.ofProcess();
  private final Duration deadline;
  private final List<Path> essentialFiles;

  private final ReentrantLock lock = new ReentrantLock();
  private SessionCheck current;
  private SessionCheck secondSession;
  private boolean healthy;
  private final Deadline nextQuery = Deadline.expired(SESSION_INTERVAL);
  private final Deadline nextConnection = Deadline.expired(CONNECTION_INTERVAL);

  public Probes(
      Postmaster postmaster,
      ConnectionCheck connection,
      Sessions sessions,
      Path data,
      Duration deadline) {
    this.postmaster = postmaster;
    this.connection = connection;
    this.sessions = sessions;
    this.disk = new DiskCheck(data.resolve("pg_wal"));
    this.deadline = deadline;
    this.overload =
        new Overload(Overload::measure, postmaster::isWorking, () -> disk.testWrite(deadline));
    this.essentialFiles = List.of(data.resolve(ControlFile.PATH), data.resolve("pg_wal"));
    this.current = new SessionCheck(sessions);
    this.secondSession = new SessionCheck(sessions);
  }

  /**
   * Probes the server. Takes at most four times the deadline: once each for a new connection, two
   * sessions and a test write. Judging an overload takes another deadline and a second. Concurrent
   * calls run one after the other.
   */
  public Health probe() throws InterruptedException {
    lock.lockInterruptibly();
    try {
      if (postmaster.runs() && essentialFiles.stream().anyMatch(Files::notExists)) {
        return killWithoutData();
      }
      boolean stopped = postmaster.isStopped();
      if (healthy && !stopped && !nextQuery.hasPassed()) {
        return new Health.Well();
      }
      Health health = ask(stopped);
      healthy = health instanceof Health.Well;
      return overload.excuse(health);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Kills a server whose data directory was deleted, moved or unmounted (S16), even in a paused
   * cluster. Otherwise PostgreSQL would keep writing to the files that it still has open, and would
   * acknowledge commits for up to a minute.
   */
  private Health killWithoutData() {
    String reason = "its data directory or its pg_wal has disappeared";
    LOG.error("killing PostgreSQL, because {}: check this member's disks", reason);
    healthy = false;
    postmaster.killWithChildren();
    return new Health.Unresponsive(reason);
  }

  /** Closes the sessions unless a probe is using them. */
  public void closeIfIdle() {
    if (lock.tryLock()) {
      try {
        current.close();
        secondSession.close();
      } finally {
        lock.unlock();
      }
    }
  }

  private Health ask(boolean stopped) throws InterruptedException {
    nextQuery.renew();
    if (stopped || !healthy || nextConnection.hasPassed()) {
      if (connection.begin(deadline) == Outcome.UNANSWERED) {
        return stopped && postmaster.isStopped()
            ? new Health.Stopped("its postmaster is suspended (SIGSTOP) and accepts no connections")
            : new Health.Unresponsive("no new connection within " + deadline.toMillis() + " ms");
      }
      nextConnection.renew();
    }
    try {
      if (current.probe(deadline)) {
        secondSession.close();
        return new Health.Well();
      }
    } catch (PostgresException e) {
      return refused(e);
    }
    return askSecondSession();
  }

  /**
   * Tries a second session, because the backend of the first session may be suspended or waiting
   * for a lock.
   */
  private Health askSecondSession() throws InterruptedException {
    String silence =
        "the health check (a query and, on a primary, a WAL flush) did not finish within %d ms"
            .formatted(deadline.toMillis());
    try {
      if (!secondSession.probe(deadline)) {
        return waitsForLock() && disk.testWrite(deadline)
            ? new Health.Busy("its sessions wait for a lock on a system catalog")
            : new Health.Unresponsive(silence + " in either of two sessions");
      }
    } catch (PostgresException e) {
      // When the disk hangs, waiting clients soon use up all connection slots.
      return new Health.Unresponsive(silence + ", and a second session failed: " + e.getMessage());
    }
    current.close();
    current = secondSession;
    secondSession = new SessionCheck(sessions);
    return new Health.Well();
  }

  /**
   * Whether one of this node's sessions is waiting for a lock. If so, the server itself works,
   * although the session does not answer. On a standby such a wait can last until the promotion:
   * the standby may have replayed a lock from a primary that failed before releasing it.
   */
  private boolean waitsForLock() {
    return postmaster.hasChildTitled(ProcessTitles.WAITING_NODE_SESSION);
  }

  /** Returns why logins time out. A lock comes first, because a busy machine can have one too. */
  public LoginDelay loginDelay() {
    if (waitsForLock()) {
      return LoginDelay.LOCK;
    }
    synchronized (gauge) {
      return gauge.read(System.nanoTime()).isPresent() ? LoginDelay.LOAD : LoginDelay.UNKNOWN;
    }
  }

  /**
   * Classifies a rejected login. Any response proves that the server is alive, but it may show
   * damage.
   */
  private Health refused(PostgresException failure) {
    String reason = String.valueOf(failure.getMessage());
    String state = failure.getCause() instanceof SQLException sql ? sql.getSQLState() : null;
    boolean isConnectionFailure = state != null && state.startsWith("08") && !state.equals("08004");
    Optional<Health.Faulty> fault =
        failure.getCause() instanceof SQLException sql
            ? SessionErrors.fault(sql)
            : Optional.empty();
    if (fault.isPresent()) {
      return fault.get();
    }
    boolean alive = isConnectionFailure && connection.begin(deadline) == Outcome.ANSWERED;
    return isConnectionFailure && !alive
        ? new Health.Unresponsive(reason)
        : new Health.Busy(reason);
  }
}
