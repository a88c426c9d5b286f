package dev.regent.node.instance.replication;

import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.instance.server.Reload;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.runtime.Deadline;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Turns {@code wal_init_zero} off while a standby catches up. PostgreSQL fills a new WAL segment
 * with zeros and flushes it, which makes the flush of each commit faster. A standby that catches up
 * overwrites the whole segment at once, so it would write its WAL twice for no gain.
 */
public final class ZeroFill {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * The zeros also reserve a segment's disk space, without which a full disk crashes the server.
   * This is more than a standby receives between two checks.
   */
  private static final long RESERVE = 4L << 30;

  private static final String HAS_CAUGHT_UP =
      "select exists(select from pg_stat_wal_receiver"
          + " where latest_end_lsn - flushed_lsn < 16777216)";

  private final Path data;
  private final Configuration configuration;
  private final Reload reload;
  private final PersistentSession session;
  private volatile boolean mayBeSkipped;
  private volatile Deadline nextCheck = Deadline.after(Duration.ZERO);

  public ZeroFill(
      Path data, Configuration configuration, Reload reload, PersistentSession session) {
    this.data = data;
    this.configuration = configuration;
    this.reload = reload;
    this.session = session;
  }

  /**
   * Returns whether a standby that begins to follow a server skips the zeros. Must be called within
   * that change of the run-time settings.
   */
  boolean trySkip() {
    mayBeSkipped = true;
    return hasSpace();
  }

  /** Restores the configured value when the standby has caught up, or disk space is short. */
  public void seen(ReplicationView view) {
    if (mayBeSkipped && view.receiving() && nextCheck.hasPassed()) {
      nextCheck = Deadline.after(CHECK_INTERVAL);
      var unused = Calls.run("setting wal_init_zero", TIMEOUT, this::check);
    }
  }

  private void check() throws Exception {
    if (isSkipped() && (!hasSpace() || session.isTrue(HAS_CAUGHT_UP))) {
      configuration.changeRuntime(data, old -> old.withSkipsZeroFill(false));
      reload.request();
    }
  }

  private boolean isSkipped() throws Exception {
    synchronized (configuration) {
      mayBeSkipped = configuration.runtime(data).skipsZeroFill();
      return mayBeSkipped;
    }
  }

  private boolean hasSpace() {
    return data.resolve("pg_wal").toFile().getUsableSpace() > RESERVE;
  }
}
