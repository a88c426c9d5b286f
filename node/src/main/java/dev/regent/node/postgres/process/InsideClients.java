package dev.regent.node.postgres.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Suspends processes inside the server that may write data while clients are blocked (S10):
 * subscriptions, schedulers and other background workers, and statements of disconnected clients.
 * No firewall can block these. They go on where they were when clients are admitted again.
 */
public final class InsideClients {
  private static final Logger LOG = LoggerFactory.getLogger(InsideClients.class);

  /** How often to look for new processes, because PostgreSQL restarts subscriptions at any time. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /**
   * Process titles that are not suspended: PostgreSQL's own processes, which it needs to work;
   * those that have no title yet; and sessions of this node and of other members.
   */
  private static final Pattern OTHERS =
      Pattern.compile(
          "(?!postgres: ).*|postgres: (\\S+: )?(archiver|autovacuum launcher|autovacuum worker"
              + "|background writer|checkpointer|io worker|logger|logical replication launcher"
              + "|regent|replicator|rewind|slotsync worker|startup|walreceiver|walsender"
              + "|walsummarizer|walwriter)( .*)?");

  private final Supplier<Stream<ProcessHandle>> children;
  private final Predicate<ProcessHandle> own;
  private boolean watched;
  private volatile boolean suspended;

  /** When suspending begins, by {@link System#nanoTime}. */
  private volatile long begin;

  /**
   * Watches the server's child processes.
   *
   * @param own whether a local session may belong to this node, which sometimes has to use an
   *     administrator's role
   */
  public InsideClients(Supplier<Stream<ProcessHandle>> children, Predicate<ProcessHandle> own) {
    this.children = children;
    this.own = own;
  }

  /**
   * Suspends these processes, and new ones, until {@link #resume}. Does not block.
   *
   * @param delay the delay before it begins
   */
  public synchronized void suspend(Duration delay) {
    long latest = System.nanoTime() + delay.toNanos();
    begin = suspended && begin - latest < 0 ? begin : latest;
    suspended = true;
    if (!watched) {
      watched = true;
      Thread.ofVirtual().name("clients inside of PostgreSQL").start(this::work);
    }
  }

  /** Resumes the processes. Does not block. */
  public void resume() {
    suspended = false;
  }

  private void work() {
    try {
      while (suspended && !hasBegun()) {
        Thread.sleep(POLL_INTERVAL);
      }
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
          if (hasBegun()) {
            send(signals, "STOP", affected(false));
          }
          Thread.sleep(POLL_INTERVAL);
        }
        send(signals, "CONT", affected(true));
      } while (!isOver());
    }
  }

  private boolean hasBegun() {
    return System.nanoTime() - begin >= 0;
  }

  private synchronized void end() {
    watched = false;
  }

  private synchronized boolean isOver() {
    watched = suspended;
    return !watched;
  }

  private List<Long> affected(boolean stopped) {
    return children
        .get()
        .filter(child -> isInside(Processes.title(child).orElse("")))
        .filter(child -> Processes.isStopped(child.pid()) == stopped)
        .filter(child -> stopped || !isOwn(child))
        .map(ProcessHandle::pid)
        .toList();
  }

  private boolean isOwn(ProcessHandle child) {
    return Processes.title(child).orElse("").contains(" [local] ") && own.test(child);
  }

  private static void send(SignalShell signals, String signal, List<Long> processes)
      throws IOException {
    for (long process : processes) {
      if (!signals.sends(signal, process)) {
        throw new IOException("the shell that sends signals has exited");
      }
    }
  }

  static boolean isInside(String title) {
    return !OTHERS.matcher(title).matches();
  }
}
