package dev.regent.node.instance.replication;

import dev.regent.core.replication.ReplayLag;
import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.instance.server.Reload;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.OncePerMinute;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.values.Copy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lowers {@code synchronous_commit} from {@code remote_apply} to {@code on} while {@link ReplayLag}
 * finds replay too slow. Both levels lose no commit, so no safety rule depends on the timing.
 */
public final class ReplayWait {
  private static final Logger LOG = LoggerFactory.getLogger(ReplayWait.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String FLUSH = "on";

  private final Path data;
  private final Configuration configuration;
  private final Reload reload;
  private final ReplayLag lag = new ReplayLag();
  private final OncePerMinute<String> failures = new OncePerMinute<>();
  private CompletableFuture<Void> change = CompletableFuture.completedFuture(null);

  /**
   * The level that overrides the configured one; an empty string if none does. Empty if unknown.
   */
  private volatile Optional<String> applied = Optional.empty();

  private volatile boolean isPrimary;
  private volatile boolean isTooSlow;

  public ReplayWait(Path data, Configuration configuration, Reload reload) {
    this.data = data;
    this.configuration = configuration;
    this.reload = reload;
  }

  /** The value of {@code synchronous_commit} that new statements use. */
  public String level() {
    return applied.filter(FLUSH::equals).orElseGet(configuration::synchronousCommit);
  }

  /** Whether a commit may not wait for replay although {@code remote_apply} is configured. */
  public boolean isSkipped() {
    return isTooSlow || applied.equals(Optional.of(FLUSH));
  }

  /**
   * Records a poll, starts a change of the level if one is due, and returns the view with the
   * positions that commits wait for. Does not block.
   */
  public synchronized ReplicationView recordPoll(ReplicationView view, ReplayLag.Commits commits) {
    isPrimary = !view.inRecovery();
    PostgresSettings settings = configuration.settings();
    ReplicationView result = view;
    if (isPrimary
        && settings.synchronousCommit().equals("remote_apply")
        && settings.replayPatience().isPositive()) {
      result =
          lag.recordPoll(
              view, commits, this::isLocal, settings.replayPatience(), System.nanoTime());
    } else {
      lag.reset();
    }
    isTooSlow = lag.isTooSlow();
    String wanted = isTooSlow ? FLUSH : "";
    if (!isPrimary) {
      applied = Optional.empty(); // The file may still have the level from before a restart.
    } else if (!applied.equals(Optional.of(wanted)) && change.isDone()) {
      change = Calls.run("changing synchronous_commit", TIMEOUT, () -> apply(wanted));
      var unused = change.whenComplete((done, failure) -> report(failure));
    }
    return result;
  }

  private boolean isLocal(String applicationName) {
    return configuration.peers().stream()
        .anyMatch(peer -> !peer.remote() && Copy.named(applicationName, peer.member()).isPresent());
  }

  private void apply(String level) throws Exception {
    // A known level that differs may already be in the file, if the last reload has failed.
    if (applied.isPresent() || !configuration.runtime(data).commitLevel().equals(level)) {
      configuration.changeRuntime(data, () -> isPrimary, old -> old.withCommitLevel(level));
      reload.request();
      if (level.isEmpty()) {
        LOG.info("commits use synchronous_commit = {} again", configuration.synchronousCommit());
      } else {
        LOG.info(
            "WAL replay on the standby lags, so commits use synchronous_commit = on until it has"
                + " caught up. No commit can be lost, but a failover takes longer");
      }
    }
    applied = Optional.of(level);
  }

  private void report(@Nullable Throwable failure) {
    if (failure != null && isPrimary && failures.tryAcquire("")) {
      LOG.warn("{}; Regent tries again", Failures.describe(failure));
    }
  }
}
