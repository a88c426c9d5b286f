package dev.regent.node.instance.server;

import dev.regent.node.instance.health.SessionErrors;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.instance.process.ProcessTitles;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.RuntimeSettings;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.SupersededException;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and blocks client access through {@code pg_hba.conf}. This is how the fence works when
 * there is no firewall. Handles one request at a time, and none while the server is starting.
 */
public final class HbaClientAccess {
  private static final Logger LOG = LoggerFactory.getLogger(HbaClientAccess.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final DataFolder folder;
  private final Configuration configuration;
  private final Postmaster postmaster;
  private final Sessions sessions;
  private final Reload reload;
  private final boolean startsOpen;
  private final ReentrantLock lock = new ReentrantLock();

  /** The most recently requested state. A delayed earlier request must not undo it. */
  private volatile boolean wanted;

  private ClientAccess access = ClientAccess.UNKNOWN;
  private long orders;

  /** Whether new client logins are rejected although access is open. */
  private boolean loginsSuspended;

  /**
   * The processes that existed while access was still blocked. None of them can be a client
   * session, so they are not terminated when access is blocked again.
   */
  private Set<ProcessHandle> serverProcesses = Set.of();

  public HbaClientAccess(
      DataFolder folder,
      Configuration configuration,
      Postmaster postmaster,
      Sessions sessions,
      Reload reload,
      boolean startsOpen) {
    this.folder = folder;
    this.configuration = configuration;
    this.postmaster = postmaster;
    this.sessions = sessions;
    this.reload = reload;
    this.startsOpen = startsOpen;
  }

  /** The state of client access in the running server. */
  private enum ClientAccess {
    OPEN,
    SHUT,
    UNKNOWN
  }

  /** Records the requested state immediately; {@link #applyAccess} applies it. */
  public void request(boolean clients) {
    wanted = clients;
  }

  /**
   * Starts the postmaster with new configuration files. Client access cannot change during the
   * start.
   */
  void start(Calls.Action start) throws Exception {
    lock.lockInterruptibly();
    try {
      loginsSuspended = false;
      start.run();
      access = startsOpen ? ClientAccess.OPEN : ClientAccess.SHUT;
    } finally {
      lock.unlock();
    }
  }

  /** Runs work that must not overlap with a start or a change of client access. */
  <T> T exclusively(Callable<T> work) throws Exception {
    lock.lockInterruptibly();
    try {
      return work.call();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Verifies that clients cannot log in, if the server was started with client access blocked.
   * Called once the server accepts sessions. Damage that prevents the test login does not fail the
   * start, because only a running server is repaired. Unlike after a reload, the server cannot have
   * kept an older {@code pg_hba.conf}.
   */
  void confirmStart() throws Exception {
    lock.lockInterruptibly();
    try {
      if (access == ClientAccess.SHUT) {
        awaitRefusal(error -> isRefusal(error) || SessionErrors.fault(error).isPresent());
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Opens or blocks client access. When this returns, PostgreSQL has read the files and, if access
   * is blocked, no client session is left.
   *
   * @return whether access is open; false if no server runs
   */
  public boolean applyAccess(boolean clients) throws Exception {
    lock.lockInterruptibly();
    try {
      if (wanted != clients) {
        throw new SupersededException(clients ? "opening client access" : "blocking clients");
      }
      return clients ? admitClients() : blockClients();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Rewrites {@code pg_hba.conf} after a change of the peers. Client access stays open or blocked
   * as before. Does nothing if no server runs, because each start generates the file.
   */
  public void rewrite() throws Exception {
    lock.lockInterruptibly();
    try {
      if (!postmaster.runs()) {
        return;
      }
      if (!postmaster.acceptsConnections()) {
        throw new PostgresException("PostgreSQL accepts no connections yet");
      }
      ClientAccess before = access;
      if (before == ClientAccess.UNKNOWN) {
        throw new PostgresException("client access is being changed at this moment");
      }
      boolean admitClients = before == ClientAccess.OPEN;
      if ((admitClients && !wanted) || configuration.admits(folder.data, admitClients)) {
        // No rewrite is needed. Either the file is up to date, or a pending request to block
        // clients is about to write it.
        return;
      }
      try {
        apply(admitClients);
        access = before;
      } catch (Exception e) {
        // With a firewall, pg_hba.conf always admits clients, so the state is still known.
        access = startsOpen ? before : access;
        throw e;
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Rejects new client logins without ending any session, or admits them again. The next start of
   * the server ends the suspension.
   */
  public void suspendLogins(boolean suspend) throws Exception {
    lock.lockInterruptibly();
    try {
      loginsSuspended = suspend;
      if (access == ClientAccess.OPEN && postmaster.runs()) {
        try {
          apply(true);
        } finally {
          access = ClientAccess.OPEN;
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Blocks clients before a shutdown, because that is not possible once PostgreSQL is shutting
   * down.
   */
  public void blockBeforeStop() throws Exception {
    if (startsOpen) {
      return;
    }
    request(false);
    try {
      applyAccess(false);
    } catch (PostgresException | SupersededException | SQLException | IOException e) {
      LOG.warn(
          "clients could not be blocked before the shutdown, and stay connected until PostgreSQL "
              + "has stopped: {}",
          Failures.describe(e));
    }
  }

  private boolean admitClients() throws Exception {
    if (!postmaster.acceptsConnections()) {
      return false;
    }
    if (access == ClientAccess.SHUT) {
      serverProcesses = postmaster.children().collect(Collectors.toSet());
    }
    if (access != ClientAccess.OPEN) {
      apply(true);
      access = ClientAccess.OPEN;
    }
    return true;
  }

  private boolean blockClients() throws Exception {
    if (access == ClientAccess.SHUT) {
      return false;
    }
    if (postmaster.runs()) {
      apply(false);
    } else if (Processes.any(folder.data)) {
      // A busy session can outlive its postmaster, and still serve its client.
      throw new PostgresException("the postmaster has exited, but some of its processes still run");
    }
    access = ClientAccess.SHUT;
    return false;
  }

  private void apply(boolean clients) throws Exception {
    access = ClientAccess.UNKNOWN;
    orders++;
    // This value of the setting RuntimeSettings.CLIENTS is unique to this request. If a session
    // returns the value, PostgreSQL has read the files that this request wrote.
    String order = (clients ? "on " : "off ") + orders;
    configuration.admit(folder.data, clients && !loginsSuspended, order);
    reload.until(RuntimeSettings.CLIENTS, order);
    if (!clients) {
      new SessionTermination(
              postmaster.children().filter(child -> !serverProcesses.contains(child)).toList(),
              new ProcessTitles(postmaster.titles()))
          .run();
      awaitRefusal(HbaClientAccess::isRefusal);
    }
  }

  /**
   * Waits until a test login shows that clients cannot log in: the login is rejected, it waits for
   * a lock, or PostgreSQL has exited. After any other result, such as "too many clients", the login
   * is tried again.
   *
   * <p>Checking the settings is not enough, because PostgreSQL keeps the old {@code pg_hba.conf} if
   * it cannot read the new one.
   */
  private void awaitRefusal(Predicate<SQLException> isRejection) throws Exception {
    if (!Deadline.after(TIMEOUT)
        .await(
            POLL_INTERVAL,
            () ->
                sessions.tryClientLogin(ANSWER_TIMEOUT).filter(isRejection).isPresent()
                    || postmaster.hasChildTitled(ProcessTitles.WAITING_ACCESS_TEST)
                    || !Processes.any(folder.data))) {
      throw new PostgresException(
          "clients are still admitted: PostgreSQL did not load the new pg_hba.conf, and"
              + " its log says why");
    }
  }

  private static boolean isRefusal(SQLException error) {
    return Sessions.REFUSED.equals(error.getSQLState());
  }
}
