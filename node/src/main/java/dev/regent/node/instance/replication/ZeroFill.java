package dev.regent.node.instance.replication;

import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.instance.server.Reload;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Turns {@code wal_init_zero} off while a standby catches up. PostgreSQL fills a new WAL segment
 * with zeros and flushes it, which makes the flush of each commit faster. A standby that catches up
 * overwrites the whole segment at once, so it would write its WAL twice for no gain.
 */
public final class ZeroFill {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** A standby has caught up if it lacks less WAL than this. */
  private static final long SMALL_LAG = 16 << 20;

  /**
   * The lag must stay small for this long. A standby first streams the rest of an old timeline, and
   * its source then reports the end of that timeline.
   */
  private static final Duration STEADY_PERIOD = Duration.ofSeconds(1);

  /**
   * The zeros also reserve a segment's disk space, without which a full disk crashes the server.
   * This is more than a standby receives between two polls.
   */
  private static final long RESERVE = 4L << 30;

  private final Path data;
  private final Configuration configuration;
  private final Reload reload;
  private final Deadline steady = Deadline.expired(STEADY_PERIOD);
  private volatile boolean isSkipped;
  private CompletableFuture<Void> change = CompletableFuture.completedFuture(null);

  public ZeroFill(Path data, Configuration configuration, Reload reload) {
    this.data = data;
    this.configuration = configuration;
    this.reload = reload;
  }

  /**
   * Returns whether a standby that begins to follow a server skips the zeros. Must be called within
   * that change of the run-time settings.
   */
  boolean trySkip() {
    steady.renew();
    isSkipped = hasSpace();
    return isSkipped;
  }

  /** Restores the configured value when the standby has caught up, or disk space is short. */
  public synchronized void seen(ReplicationView view) {
    if (view.sourceEnd().equals(Lsn.ZERO) || view.sourceEnd().bytesAfter(view.lsn()) >= SMALL_LAG) {
      steady.renew();
    }
    if (isSkipped && view.inRecovery() && change.isDone() && (steady.hasPassed() || !hasSpace())) {
      change = Calls.run("restoring wal_init_zero", TIMEOUT, this::restore);
    }
  }

  private void restore() throws IOException, InterruptedException {
    synchronized (configuration) {
      configuration.changeRuntime(data, old -> old.withSkipsZeroFill(false));
      isSkipped = false;
    }
    reload.request();
  }

  private boolean hasSpace() {
    return data.resolve("pg_wal").toFile().getUsableSpace() > RESERVE;
  }
}
