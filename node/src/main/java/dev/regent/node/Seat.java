package dev.regent.node;

import dev.regent.node.database.Report;
import dev.regent.node.decision.state.Effect;
import dev.regent.node.fleet.ClusterFile;
import dev.regent.node.fleet.RecordLock;
import dev.regent.node.runtime.ClusterLog;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.node.witness.Journal;
import dev.regent.node.witness.KeptRecord;
import dev.regent.protocol.status.ClusterStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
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
 * The arbiter of one cluster in a process with those of others. It is started again when it ends by
 * itself, as a service manager does with a process. What fails here concerns no other cluster.
 */
final class Seat {
  private static final Logger LOG = LoggerFactory.getLogger(Seat.class);

  /** The first pause before another attempt to start. Each further one is twice as long. */
  private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(1);

  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

  private static final Duration ENDED = Duration.ofSeconds(15);

  private final ClusterFile cluster;
  private final ClusterLog log;
  private final Executor starts;
  private final Journal journal;

  private boolean wanted = true;
  private boolean starting;
  private @Nullable Node node;
  private @Nullable RecordLock lock;
  private @Nullable KeptRecord record;
  private String trouble = "is starting";
  private Duration pause = SHORTEST_PAUSE;

  private Seat(ClusterFile cluster, Executor starts, Journal journal) {
    this.cluster = cluster;
    this.log = new ClusterLog(cluster.name());
    this.starts = starts;
    this.journal = journal;
  }

  /**
   * Starts the cluster's arbiter in the background.
   *
   * @param starts runs the start; limits how many clusters start at the same time
   */
  static Seat open(ClusterFile cluster, Executor starts, Journal journal) {
    Seat seat = new Seat(cluster, starts, journal);
    starts.execute(seat.log.wrap(seat::start));
    return seat;
  }

  ClusterFile cluster() {
    return cluster;
  }

  /** Why the arbiter does not run; empty while it does. */
  synchronized String trouble() {
    return trouble;
  }

  /** The cluster's status as the arbiter sees it; empty while it does not run. */
  synchronized Optional<CompletionStage<ClusterStatus>> status() {
    return Optional.ofNullable(node).map(Node::status);
  }

  /** The arbiter's control system; empty while it does not run. */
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
      record = KeptRecord.in(cluster.settings().witnessDirectory(), journal);
      SettingsReader.warnings(cluster.config())
          .forEach(warning -> LOG.warn("configuration of {}: {}", cluster.name(), warning));
      Node started =
          Node.start(
              cluster.settings(),
              WrittenSettings.of(cluster.config()),
              Surroundings.shared(cluster, record));
      runs(started);
    } catch (Node.StartException e) {
      failed(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      failed("cannot use the witness's record: " + e.getMessage());
    } catch (RuntimeException e) { // A port that another program has, for example.
      failed("cannot start: " + e);
    }
  }

  private RecordLock lock() throws IOException {
    return RecordLock.take(cluster.settings().witnessDirectory())
        .orElseThrow(() -> new IOException("another arbiter has it, or has not ended yet"));
  }

  /** Leaves the record's file whole, for whoever takes the lock next. Blocks. */
  private void unlock() {
    try {
      if (record != null) {
        record.close().join();
      }
    } catch (CompletionException e) {
      if (e.getCause() instanceof UncheckedIOException) { // Else its start has said why.
        LOG.warn("its record still needs the journal: {}", Report.reason(e));
      }
    }
    record = null;
    try {
      if (lock != null) {
        lock.close();
      }
    } catch (IOException e) {
      LOG.warn("{}", e.toString());
    }
    lock = null;
  }

  private synchronized void runs(Node started) {
    long since = System.nanoTime();
    starting = false;
    node = started;
    trouble = "";
    started
        .ended()
        .thenAcceptAsync(
            exit -> log.wrap(() -> ended(started, exit, since)).run(), Thread::startVirtualThread);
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
      startAgain();
      notifyAll();
    }
  }

  private void ended(Node ending, Effect.Exit exit, long since) {
    ending.close();
    ending.awaitPorts();
    unlock();
    synchronized (this) {
      node = null;
      trouble = exit.sentence();
      if (System.nanoTime() - since > LONGEST_PAUSE.toNanos()) {
        pause = SHORTEST_PAUSE;
      }
      startAgain();
      notifyAll();
    }
  }

  private void startAgain() {
    if (wanted) {
      CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS, starts)
          .execute(log.wrap(this::start));
      Duration twice = pause.plus(pause);
      pause = twice.compareTo(LONGEST_PAUSE) < 0 ? twice : LONGEST_PAUSE;
    }
  }

  /**
   * Ends the arbiter for good. Blocks for up to some seconds; one whose disk hangs keeps its lock,
   * and ends later.
   */
  synchronized void close() throws InterruptedException {
    wanted = false;
    if (node != null) {
      node.stop();
    }
    long until = System.nanoTime() + ENDED.toNanos();
    while ((starting || node != null) && until - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, until - System.nanoTime());
    }
  }
}
