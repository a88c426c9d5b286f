package dev.regent.node.instance.process;

import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.programs.SignalShell;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Suspends the server processes that could write data while clients are blocked (S10). These are
 * subscription workers, schedulers and other background workers, and backends that still run a
 * statement for a disconnected client. A firewall cannot block them. They are resumed when clients
 * are admitted again.
 */
public final class InternalWriters {
  private static final Logger LOG = LoggerFactory.getLogger(InternalWriters.class);

  /** How often to look for new processes, because PostgreSQL restarts subscriptions at any time. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final Supplier<Stream<ProcessHandle>> children;
  private final Predicate<ProcessHandle> own;
  private final LongPredicate isStopped;

  /** The processes that were sent SIGSTOP and no SIGCONT since. */
  private final Set<ProcessHandle> signalled = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean endsIdleSessions = new AtomicBoolean();
  private boolean watched;
  private volatile boolean suspended;

  /** The time at which processes start to be suspended. */
  private volatile Deadline begin = Deadline.none();

  /**
   * Creates an instance that watches the server's child processes.
   *
   * @param own tests whether a local session may belong to this node. The role name is not enough
   *     to tell, because the node sometimes logs in as {@code postgres}, as administrators do
   */
  public InternalWriters(Supplier<Stream<ProcessHandle>> children, Predicate<ProcessHandle> own) {
    this(children, own, Processes::isStopped);
  }

  InternalWriters(
      Supplier<Stream<ProcessHandle>> children,
      Predicate<ProcessHandle> own,
      LongPredicate isStopped) {
    this.isStopped = isStopped;
    this.children = children;
    this.own = own;
  }

  /**
   * Suspends all processes that may write, including those that start later, until {@link #resume}
   * is called. Does not block.
   *
   * @param delay how long to wait before the first process is suspended
   */
  public synchronized void suspend(Duration delay) {
    if (!suspended || delay.compareTo(begin.remaining()) < 0) {
      begin = Deadline.after(delay);
    }
    suspended = true;
    if (!watched) {
      watched = true;
      Threads.virtual("clients inside of PostgreSQL", this::work);
    }
  }

  /** Resumes the processes. Does not block. */
  public void resume() {
    suspended = false;
  }

  /**
   * Makes the suspended sessions that are waiting for a request exit when they are resumed. They
   * would otherwise execute a request that arrived while they were held, long after their client
   * has given up. Other sessions are spared, because they may be waiting for a standby (S9). Does
   * not block.
   */
  public synchronized void discardHeldRequests() {
    if (suspended) {
      endsIdleSessions.set(true);
    }
  }

  private void work() {
    try {
      Deadline.none().await(POLL_INTERVAL, () -> !suspended || begin.hasPassed());
      watch();
    } catch (IOException e) {
      LOG.error("background workers of PostgreSQL cannot be suspended or resumed", e);
      end();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void watch() throws IOException, InterruptedException {
    if (isOver()) {
      return;
    }
    try (SignalShell signals = SignalShell.start()) {
      do {
        while (suspended) {
          if (begin.hasPassed()) {
            stopWriters(signals);
          }
          Deadline.pause(POLL_INTERVAL);
        }
        resumeWriters(signals);
      } while (!isOver());
    }
  }

  private synchronized void end() {
    watched = false;
    endsIdleSessions.set(false);
  }

  private synchronized boolean isOver() {
    if (!suspended) {
      end();
    }
    return !watched;
  }

  /** Sends SIGSTOP to the processes that may write and are not suspended yet. */
  private void stopWriters(SignalShell signals) throws IOException, InterruptedException {
    Map<ProcessHandle, String> titles =
        children
            .get()
            .collect(Collectors.toMap(child -> child, child -> Processes.title(child).orElse("")));
    ProcessTitles classifier = new ProcessTitles(List.copyOf(titles.values()));
    List<ProcessHandle> writers = new ArrayList<>();
    for (Map.Entry<ProcessHandle, String> entry : titles.entrySet()) {
      if (!suspended) {
        return; // Beside a thousand busy backends, this loop takes much longer than a lapse.
      }
      ProcessHandle child = entry.getKey();
      if (!isStopped.test(child.pid()) && mayWrite(child, classifier.kindOf(entry.getValue()))) {
        writers.add(child);
      }
    }
    signalled.addAll(writers);
    send(signals, "STOP", writers);
  }

  /**
   * Sends SIGCONT to every process that was sent SIGSTOP, even if the process is not suspended yet.
   * A process that waits for disk I/O would otherwise stop later, when the I/O completes. SIGCONT
   * discards that pending SIGSTOP.
   */
  private void resumeWriters(SignalShell signals) throws IOException, InterruptedException {
    boolean endsIdle = endsIdleSessions.getAndSet(false);
    List<ProcessHandle> writers = List.copyOf(signalled);
    if (endsIdle) {
      writers.stream().filter(this::isSuspendedWhileIdle).forEach(ProcessHandle::destroy);
    }
    send(signals, "CONT", writers);
    signalled.clear();
  }

  private boolean isSuspendedWhileIdle(ProcessHandle child) {
    return isStopped.test(child.pid())
        && Processes.title(child).filter(ProcessTitles::isIdleSession).isPresent();
  }

  private boolean mayWrite(ProcessHandle child, ProcessTitles.Kind kind) {
    return switch (kind) {
      case WORKER, CLIENT -> true;
      case LOCAL_SESSION -> !own.test(child);
      case UNTITLED, BUILT_IN, NODE, MEMBER, CLIENT_WAL_SENDER -> false;
    };
  }

  /** Sends one batch, because the first resumed backends would starve a loop over the others. */
  private static void send(SignalShell signals, String signal, List<ProcessHandle> processes)
      throws IOException, InterruptedException {
    long[] pids =
        processes.stream().filter(ProcessHandle::isAlive).mapToLong(ProcessHandle::pid).toArray();
    if (pids.length > 0 && !signals.trySend(signal, pids)) {
      for (long pid : pids) {
        Processes.signal(signal, pid);
      }
    }
  }
}
