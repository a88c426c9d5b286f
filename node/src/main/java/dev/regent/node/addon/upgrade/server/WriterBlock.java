package dev.regent.node.addon.upgrade.server;

import dev.regent.node.api.ServerContext;
import dev.regent.node.postgres.config.FormerConfiguration;
import dev.regent.node.postgres.config.MainFile;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.sql.WalWrite;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Threads;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops all writes on the primary while replication connections continue. The fence, which blocks
 * clients when there is no lease, cannot be used for this, because it also disconnects logical
 * replication consumers. A restart ends the block, because it regenerates the configuration files.
 */
final class WriterBlock {
  private static final Logger LOG = LoggerFactory.getLogger(WriterBlock.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(30);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /**
   * How many consecutive polls must find no writer. One poll is not enough, because PostgreSQL may
   * restart a terminated worker once.
   */
  private static final int QUIET_POLLS = 3;

  /**
   * These settings stop the writers that do not log in. Read-only transactions stop scheduled jobs,
   * and {@code autovacuum = off} stops automatic {@code ANALYZE}. The long retry interval keeps
   * PostgreSQL from restarting terminated subscription workers.
   */
  private static final String SETTINGS =
      MainFile.OWN_SETTINGS
          + """
      default_transaction_read_only = on
      autovacuum = off
      wal_retrieve_retry_interval = 20d
      """;

  /**
   * Terminates the backends that can write, and counts them. Idle background workers are left
   * running, because PostgreSQL would not restart some of them. A commit may finish its wait for
   * the standbys, because a worker that restarts would confirm that commit to its publisher.
   */
  private static final String TERMINATE_WRITERS =
      """
      select count(case wait_event when 'SyncRep' then false else pg_terminate_backend(pid) end)
        from pg_stat_activity
        where datid is not null
          and not coalesce(client_port = -1 and application_name in ('%s', '%s'), false)
          and case backend_type
            when 'walsender' then backend_xid is not null
            when 'client backend' then usename not in ('replicator', 'rewind')
            else xact_start is not null or backend_type like 'logical replication%%worker' end"""
          .formatted(Sessions.APPLICATION_NAME, Sessions.MAINTENANCE_NAME);

  private final Path settings;
  private final MainFile files;
  private final ServerContext server;

  /** Incremented to cancel a pending {@link #endAfter}. */
  private final AtomicLong generation = new AtomicLong();

  /** The original content of the settings file while writers are blocked. */
  private Optional<String> original = Optional.empty();

  WriterBlock(ServerContext server) {
    Path data = server.folder().data;
    this.settings = data.resolve(FormerConfiguration.AUTO);
    this.files = new MainFile(data);
    this.server = server;
  }

  /**
   * Blocks writers, and returns when no transaction can write any more. Call {@link #endAfter}
   * afterwards.
   */
  void begin(Session session) throws Exception {
    synchronized (this) {
      generation.incrementAndGet();
      original = Optional.of(Files.readString(settings).replace(SETTINGS, ""));
      files.writeAuto(original.get() + SETTINGS);
      server.suspendLogins(true);
    }
    AtomicInteger quietPolls = new AtomicInteger();
    Deadline.Condition<Exception> isQuiet =
        () -> {
          boolean none = session.text(TERMINATE_WRITERS).equals("0");
          return quietPolls.updateAndGet(polls -> none ? polls + 1 : 0) == QUIET_POLLS;
        };
    if (!Deadline.after(TIMEOUT).await(POLL_INTERVAL, isQuiet)) {
      throw new PostgresException(
          "some sessions did not end within %d s: look for them in pg_stat_activity"
              .formatted(TIMEOUT.toSeconds()));
    }
    try {
      replicateSubscriptions(TIMEOUT);
    } catch (SQLException e) {
      throw new PostgresException(
          "the standbys have not confirmed the last commits: check them with regent status", e);
    }
  }

  static boolean hasSubscriptions(Session session) throws SQLException {
    return session.isTrue("select exists(select from pg_subscription where subenabled)");
  }

  /**
   * S15: waits until the standbys have the last commit of each terminated subscription worker. The
   * next worker confirms that commit to its publisher as soon as it starts, in either version.
   */
  private void replicateSubscriptions(Duration timeout) throws SQLException {
    try (Session session = server.sessions().open(TIMEOUT)) {
      if (hasSubscriptions(session)) {
        session.timeout(timeout);
        WalWrite.replicate(session);
      }
    }
  }

  /** Admits writers again after the delay, unless {@link #keep} is called first. */
  void endAfter(Duration delay) {
    long mine = generation.get();
    Threads.virtual(
        "admitting writers again",
        () -> {
          try {
            Deadline.pause(delay);
            if (generation.get() == mine) {
              awaitStandbys();
            }
            Deadline.none().await(RETRY_DELAY, () -> end(mine));
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  /** Waits without a limit, because no client could commit before the standbys confirm either. */
  private void awaitStandbys() {
    try {
      replicateSubscriptions(Duration.ZERO);
    } catch (SQLException e) {
      LOG.warn("cannot check that the standbys have all commits: {}", Failures.describe(e));
    }
  }

  /** Keeps writers blocked until the server has stopped. */
  synchronized void keep() {
    generation.incrementAndGet();
    original = Optional.empty();
  }

  private synchronized boolean end(long mine) {
    if (generation.get() != mine || original.isEmpty()) {
      return true;
    }
    try {
      files.writeAuto(original.get());
      server.suspendLogins(false);
      original = Optional.empty();
      LOG.info("the upgrade has not started, so clients are admitted again");
      return true;
    } catch (Exception e) {
      LOG.warn("cannot admit clients again, and will retry: {}", Failures.describe(e));
      return false;
    }
  }
}
