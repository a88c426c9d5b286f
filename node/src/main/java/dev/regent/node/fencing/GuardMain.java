package dev.regent.node.fencing;

import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.programs.SignalShell;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * The main program of the guard process. When the lease ends, the guard suspends all PostgreSQL
 * processes of a data directory, and kills them unless the lease is renewed at once. The guard also
 * kills those processes when its own standard input closes, which means that the node has died.
 * This class uses only the JDK, so that it starts fast and has few ways to fail.
 */
public final class GuardMain {
  /** The system property with the member's name, for the guard's log. */
  static final String MEMBER_PROPERTY = "regent.member";

  /** The delay between failed attempts to kill PostgreSQL. */
  private static final Duration PAUSE = Duration.ofMillis(10);

  /** The time between two checks of a suspended PostgreSQL. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /**
   * How long before the end of the lease the guard lists PostgreSQL's processes. That reads an
   * entry of every process on the machine, which takes too long to begin only at the end.
   */
  private static final Duration LISTING_LEAD = Duration.ofMillis(200);

  private final Path data;
  private final SignalShell signals;
  private final BlockingQueue<Optional<GuardLine>> inbox;
  private final PrintStream out;
  private Optional<Processes.Suspension> suspension = Optional.empty();

  /** PostgreSQL's process ids, while the lease is about to end. */
  private Optional<long[]> listed = Optional.empty();

  /** When the guard last killed PostgreSQL, which may have been suspended until then. */
  private long killedAt = System.nanoTime();

  GuardMain(
      Path data, SignalShell signals, BlockingQueue<Optional<GuardLine>> inbox, PrintStream out) {
    this.data = data;
    this.signals = signals;
    this.inbox = inbox;
    this.out = out;
  }

  /** Guards the data directory given as the only argument. */
  public static void main(String... arguments) throws Exception {
    Path data = Path.of(arguments[0]);
    // If an earlier node has died, its guard holds this lock until it has killed PostgreSQL.
    Path lock = data.resolveSibling(data.getFileName() + ".guard");
    Files.createDirectories(lock.resolveSibling(""));
    try (FileChannel channel =
            FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        SignalShell signals = SignalShell.start()) {
      channel.lock();
      Processes.rehearse(data, signals);
      BlockingQueue<Optional<GuardLine>> inbox = new LinkedBlockingQueue<>();
      Threads.platform("orders", () -> read(inbox));
      new GuardMain(data, signals, inbox, System.out).watch();
    }
  }

  private static void read(BlockingQueue<Optional<GuardLine>> inbox) {
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        GuardLine.parse(line).ifPresent(order -> inbox.add(Optional.of(order)));
      }
    } catch (IOException e) {
      log("WARN", "cannot read from the node any more: " + e.getMessage());
    } finally {
      inbox.add(Optional.empty());
    }
  }

  void watch() throws InterruptedException {
    try {
      LeaseWatch watch = LeaseWatch.RELEASED;
      while (true) {
        listIfLeaseEndsSoon(watch);
        Optional<GuardLine> order = inbox.poll(pause(watch), TimeUnit.NANOSECONDS);
        if (suspension.filter(Processes.Suspension::isOver).isPresent()) {
          // The node has stopped this PostgreSQL, and may start another one.
          suspension = Optional.empty();
          watch = LeaseWatch.RELEASED;
        }
        if (watch.isDue(System.nanoTime())
            || suspension.filter(Processes.Suspension::isBroken).isPresent()) {
          watch = end(watch); // A renewal that arrives too late has no effect.
        }
        if (order == null) {
          continue;
        }
        if (order.isEmpty()) {
          return;
        }
        if (order.get().command() == GuardLine.Command.SINCE
            && hasActedSince(order.get().value())) {
          send(new GuardLine(GuardLine.Command.SUSPENDED, order.get().number(), 0));
          continue;
        }
        LeaseWatch.Heard heard = watch.handle(order.get(), System.nanoTime());
        if (watch.suspended() && !heard.next().suspended()) {
          resume();
        }
        if (!heard.next().equals(watch)) {
          listed = Optional.empty(); // Other programs may get these ids before the new lease ends.
        }
        watch = heard.next();
        send(heard.answer());
      }
    } finally {
      kill(); // However this loop ends, PostgreSQL must not serve clients without a guard.
    }
  }

  /** A suspension outlasts the renewal of the lease, until the shell has sent SIGCONT. */
  private boolean hasActedSince(long nanos) {
    return signals.wasSendingSince(nanos) || killedAt - nanos >= 0;
  }

  private long pause(LeaseWatch watch) {
    long left = watch.nanosLeft(System.nanoTime());
    if (suspension.isPresent()) {
      return Math.min(left, POLL_INTERVAL.toNanos());
    }
    return listed.isPresent() ? left : left - LISTING_LEAD.toNanos();
  }

  private void listIfLeaseEndsSoon(LeaseWatch watch) {
    if (watch.suspended() || !watch.isDue(System.nanoTime() + LISTING_LEAD.toNanos())) {
      listed = Optional.empty();
    } else if (listed.isEmpty()) {
      try {
        listed = Optional.of(Processes.pids(data).toArray());
      } catch (IOException e) {
        listed = Optional.of(new long[0]); // The suspension lists the processes again.
      }
    }
  }

  /** Ends the lease. PostgreSQL serves no client when this returns. */
  private LeaseWatch end(LeaseWatch watch) {
    if (!watch.suspended() && suspend()) {
      return watch.suspend(System.nanoTime());
    }
    suspension = Optional.empty();
    boolean ran = kill();
    killedAt = System.nanoTime();
    if (ran) {
      send(new GuardLine(GuardLine.Command.KILLED, 0, System.nanoTime()));
    }
    log(
        "ERROR",
        "the lease ended and the node did not renew it: killing PostgreSQL, so that it serves no "
            + "clients");
    return LeaseWatch.RELEASED;
  }

  private boolean suspend() {
    try {
      suspension = Optional.of(Processes.suspend(data, signals, listed.orElse(new long[0])));
      return true;
    } catch (Throwable e) { // Fall back to killing, which needs fewer resources.
      signals.close(); // Otherwise a delayed signal could suspend the next PostgreSQL.
      printError(e);
      return false;
    }
  }

  private void resume() throws InterruptedException {
    suspension = Optional.empty();
    try {
      Processes.resume(data, signals);
      log("WARN", "PostgreSQL was suspended for a moment: its lease ended before it was renewed");
    } catch (IOException e) {
      printError(e);
      kill();
    }
  }

  /** Kills PostgreSQL. Returns whether there was any process to kill. */
  private boolean kill() {
    while (true) {
      try {
        return Processes.kill(data);
      } catch (Throwable e) { // Not even an Error may keep PostgreSQL from being killed.
        printError(e);
      }
    }
  }

  private static void printError(Throwable failure) {
    try {
      log("ERROR", "PostgreSQL is still running, trying to kill it: " + failure.getMessage());
    } catch (Throwable e) {
      // Logging may fail for lack of memory, and must not prevent the next attempt.
    }
    Deadline.park(PAUSE);
  }

  /**
   * Writes a log line to the node's standard error, in the format of logback.xml. The guard does
   * not log through the node, because the node may be suspended.
   */
  private static void log(String level, String sentence) {
    System.err.printf(
        "%s %-5s %s Guard: %s%n",
        OffsetDateTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS),
        level,
        System.getProperty(MEMBER_PROPERTY, "-"),
        sentence);
  }

  private void send(GuardLine line) {
    out.print(line.render());
    out.flush();
  }
}
