package dev.regent.node.addon.fleet.process;

import dev.regent.core.decision.state.Durations;
import dev.regent.core.decision.state.Effect;
import dev.regent.node.addon.fleet.clusters.ClusterFile;
import dev.regent.node.addon.fleet.clusters.RecordLock;
import dev.regent.node.addon.fleet.journal.Journal;
import dev.regent.node.addon.fleet.journal.JournaledRecord;
import dev.regent.node.api.AddOn;
import dev.regent.node.runtime.ClusterLog;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Threads;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.node.wiring.Node;
import dev.regent.protocol.status.ClusterStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supervises one cluster's arbiter inside a shared arbiter. Like a service manager, it restarts the
 * arbiter when it exits unexpectedly. A failure here does not affect other clusters.
 */
final class ClusterSupervisor {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterSupervisor.class);

  /** The initial delay before a restart. It doubles with each further attempt. */
  private static final Duration MIN_RESTART_DELAY = Duration.ofSeconds(1);

  private static final Duration MAX_RESTART_DELAY = Duration.ofMinutes(1);

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

  private final ClusterFile cluster;
  private final ClusterLog log;
  private final Executor starts;
  private final Journal journal;
  private final List<AddOn> addOns;

  private boolean wanted = true;
  private boolean starting;
  private @Nullable Node node;
  private @Nullable RecordLock lock;
  private @Nullable JournaledRecord record;
  private String trouble = "is starting";
  private Duration restartDelay = MIN_RESTART_DELAY;

  private ClusterSupervisor(
      ClusterFile cluster, Executor starts, Journal journal, List<AddOn> addOns) {
    this.cluster = cluster;
    this.log = new ClusterLog(cluster.name());
    this.starts = starts;
    this.journal = journal;
    this.addOns = addOns;
  }

  /**
   * Starts the cluster's arbiter in the background.
   *
   * @param starts the executor that starts arbiters; it limits how many start at the same time
   */
  static ClusterSupervisor open(
      ClusterFile cluster, Executor starts, Journal journal, List<AddOn> addOns) {
    ClusterSupervisor supervisor = new ClusterSupervisor(cluster, starts, journal, addOns);
    starts.execute(supervisor.log.wrap(supervisor::start));
    return supervisor;
  }

  ClusterFile cluster() {
    return cluster;
  }

  /** Returns the reason why the arbiter is not running, or an empty string if it is. */
  synchronized String trouble() {
    return trouble;
  }

  /**
   * Returns the cluster's status as the arbiter sees it, or empty if the arbiter is not running.
   */
  synchronized Optional<CompletionStage<ClusterStatus>> status() {
    return Optional.ofNullable(node).map(Node::status);
  }

  /** Returns the arbiter's main actor system, or empty if the arbiter is not running. */
  synchronized Optional<ActorSystem<?>> control() {
    return Optional.ofNullable(node).map(Node::control);
  }

  private void start() {
    synchronized (this) {
      if (!wanted) {
        return;
      }
      starting = true;
    }
    try {
      lock = lock();
      record = JournaledRecord.in(cluster.settings().witnessDirectory(), journal);
      SettingsReader.warnings(cluster.config())
          .forEach(warning -> LOG.warn("configuration of {}: {}", cluster.name(), warning));
      Node started =
          Node.start(
              cluster.settings(),
              WrittenSettings.of(cluster.effective()),
              new SharedProcess(cluster, record, addOns));
      onStarted(started);
    } catch (Node.StartException e) {
      failed(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      failed("cannot use the witness's record: " + Failures.describe(e));
    } catch (RuntimeException e) { // For example, another program may be using one of the ports.
      failed("cannot start: " + Failures.describe(e));
    }
  }

  private RecordLock lock() throws IOException {
    return RecordLock.take(cluster.settings().witnessDirectory())
        .orElseThrow(
            () -> new IOException("it is locked by another arbiter, which may still be stopping"));
  }

  /**
   * Closes the witness record and releases its lock. If the newest version of the record is in the
   * shared journal, it is first written to the record's own file. The next process that uses the
   * record then needs no journal. Blocks.
   */
  private void unlock() {
    try {
      if (record != null) {
        record.close().join();
      }
    } catch (CompletionException e) {
      // Log only I/O errors. Any other error means that the arbiter had already failed to start,
      // and that failure was logged.
      if (e.getCause() instanceof UncheckedIOException) {
        LOG.warn(
            "cannot copy the witness's record from the journal to its own file, so do not"
                + " delete the journal: {}",
            Failures.describe(e));
      }
    }
    record = null;
    try {
      if (lock != null) {
        lock.close();
      }
    } catch (IOException e) {
      LOG.warn("cannot release the lock on the witness's record: {}", Failures.describe(e));
    }
    lock = null;
  }

  private synchronized void onStarted(Node started) {
    Deadline stable = Deadline.after(MAX_RESTART_DELAY);
    starting = false;
    node = started;
    trouble = "";
    started
        .ended()
        .thenAcceptAsync(
            exit -> log.wrap(() -> ended(started, exit, stable)).run(),
            Threads.virtualPerTask("arbiter ended"));
    if (!wanted) {
      started.stop();
    }
  }

  private void failed(String reason) {
    unlock();
    synchronized (this) {
      if (!reason.equals(trouble)) {
        LOG.error("{}; trying again", reason);
      }
      starting = false;
      trouble = reason;
      scheduleRestart();
      notifyAll();
    }
  }

  private void ended(Node ending, Effect.Exit exit, Deadline stable) {
    ending.close();
    ending.awaitPorts();
    unlock();
    synchronized (this) {
      node = null;
      trouble = exit.sentence();
      if (stable.hasPassed()) {
        restartDelay = MIN_RESTART_DELAY;
      }
      scheduleRestart();
      notifyAll();
    }
  }

  private void scheduleRestart() {
    if (wanted) {
      CompletableFuture.delayedExecutor(restartDelay.toMillis(), TimeUnit.MILLISECONDS, starts)
          .execute(log.wrap(this::start));
      restartDelay = Durations.min(restartDelay.plus(restartDelay), MAX_RESTART_DELAY);
    }
  }

  /**
   * Stops the arbiter permanently. Blocks for up to 15 seconds. An arbiter whose disk hangs keeps
   * its lock and stops later.
   */
  synchronized void close() throws InterruptedException {
    wanted = false;
    if (node != null) {
      node.stop();
    }
    Deadline.after(STOP_TIMEOUT).awaitNotified(this, () -> !starting && node == null);
  }
}
