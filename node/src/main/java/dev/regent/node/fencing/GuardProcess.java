package dev.regent.node.fencing;

import dev.regent.node.fencing.GuardLine.Command;
import dev.regent.node.runtime.Lines;
import dev.regent.node.runtime.OwnCode;
import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.RunningProgram;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the guard as a child process, and exchanges lines with it over its standard input and
 * output.
 */
public final class GuardProcess implements Guard {
  private static final Logger LOG = LoggerFactory.getLogger(GuardProcess.class);

  /**
   * How long the start may take: a Java process has to start, and an older guard may have to finish
   * first.
   */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration ANSWER = Duration.ofMillis(500);
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);

  /**
   * A shell script that makes the guard ignore the signals that a terminal sends to its whole
   * process group, such as Ctrl-C. The shell ignores the signals, {@code exec} passes that setting
   * on, and {@code -Xrs} keeps Java from installing its own handlers. Otherwise Ctrl-C would
   * terminate the guard, and PostgreSQL would be killed in the middle of a graceful switchover.
   */
  private static final String IGNORING_TERMINAL_SIGNALS =
      "trap '' HUP INT QUIT TERM TSTP; exec \"$@\"";

  private final RunningProgram process;

  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, CompletableFuture<GuardLine>> asked = new ConcurrentHashMap<>();

  private final Runnable killed;
  private volatile long waitsUntil = System.nanoTime();

  private GuardProcess(RunningProgram process, Runnable killed) {
    this.process = process;
    this.killed = killed;
  }

  /**
   * Starts a guard for a data directory, which need not exist yet.
   *
   * @param killed runs whenever the guard has killed PostgreSQL
   * @throws IOException if it does not start, or its clock differs from this process's
   */
  public static GuardProcess start(Path dataDirectory, Runnable killed)
      throws IOException, InterruptedException {
    RunningProgram process =
        Program.of(command(dataDirectory.toAbsolutePath().normalize()))
            .environment(all -> all.keySet().retainAll(Set.of("LD_LIBRARY_PATH", "PATH", "TZ")))
            .output(Redirect.PIPE)
            .errors(Redirect.INHERIT)
            .start();
    GuardProcess guard = new GuardProcess(process, killed);
    process.read("guard's answers", guard::listen);
    try {
      guard.checkClock(START_TIMEOUT);
      return guard;
    } catch (IOException | InterruptedException e) {
      guard.stop();
      throw e;
    }
  }

  private static List<String> command(Path dataDirectory) throws IOException {
    return List.of(
        "/bin/sh",
        "-c",
        IGNORING_TERMINAL_SIGNALS,
        "guard",
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xrs",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-XX:-UsePerfData",
        // Otherwise, with -Xrs, a killed process would leave a socket in /tmp.
        "-XX:+DisableAttachMechanism",
        "-Xshare:auto",
        "-Xms8m",
        "-Xmx24m",
        "-D%s=%s"
            .formatted(
                GuardMain.MEMBER_PROPERTY, System.getProperty(GuardMain.MEMBER_PROPERTY, "-")),
        "-cp",
        OwnCode.path().toString(),
        GuardMain.class.getName(),
        dataDirectory.toString());
  }

  @Override
  public boolean lease(long untilNanos) throws IOException, InterruptedException {
    return ask(Command.LEASE, untilNanos, ANSWER).command() == Command.LEASE;
  }

  @Override
  public void waitUntil(long nanos) {
    waitsUntil = nanos;
  }

  @Override
  public void release() throws IOException, InterruptedException {
    ask(Command.RELEASE, 0, ANSWER);
  }

  @Override
  public boolean suspends() throws IOException, InterruptedException {
    return ask(Command.LOOK, 0, ANSWER).command() == Command.SUSPENDED;
  }

  @Override
  public boolean hasSuspendedSince(long nanos) throws IOException, InterruptedException {
    return ask(Command.SINCE, nanos, ANSWER).command() == Command.SUSPENDED;
  }

  @Override
  public boolean answers() throws InterruptedException {
    try {
      checkClock(ANSWER);
      return true;
    } catch (IOException e) {
      LOG.error("{}", e.getMessage());
      return false;
    }
  }

  @Override
  public void killServer() throws IOException, InterruptedException {
    process.closeInput();
    if (!process.exitsWithin(EXIT_TIMEOUT)) {
      throw new IOException(
          "the guard process has not killed PostgreSQL within " + EXIT_TIMEOUT.toSeconds() + " s");
    }
    if (process.status() != 0) {
      throw new IOException("the guard process exited without killing PostgreSQL");
    }
  }

  @Override
  public void stop() throws InterruptedException {
    process.kill();
    process.exitsWithin(EXIT_TIMEOUT);
  }

  /**
   * Checks that {@link System#nanoTime} is the same clock in both processes, because the end of a
   * lease is sent as a value of that clock.
   */
  private void checkClock(Duration limit) throws IOException, InterruptedException {
    long before = System.nanoTime();
    long there = ask(Command.LOOK, 0, limit).value();
    long after = System.nanoTime();
    if (there - before < 0 || after - there < 0) {
      throw new IOException(
          ("the guard process's clock differs from this process's clock: it read %d ns"
                  + " between %d and %d ns here")
              .formatted(there, before, after));
    }
  }

  private GuardLine ask(Command word, long value, Duration limit)
      throws IOException, InterruptedException {
    long number = numbers.incrementAndGet();
    CompletableFuture<GuardLine> answer = new CompletableFuture<>();
    asked.put(number, answer);
    try {
      tell(new GuardLine(word, number, value));
      return within(limit, answer);
    } catch (TimeoutException e) {
      throw new IOException(
          "the guard process has not answered within " + limit.toMillis() + " ms", e);
    } catch (ExecutionException | IOException e) {
      throw new IOException("the guard process has exited", e);
    } finally {
      asked.remove(number);
    }
  }

  /**
   * Waits for the guard's answer, and waits a little longer after a timeout. If both processes were
   * suspended for longer than the limit, the timeout fires as soon as they resume, and the answer
   * arrives just afterwards.
   */
  private GuardLine within(Duration limit, CompletableFuture<GuardLine> answer)
      throws InterruptedException, ExecutionException, TimeoutException {
    try {
      return answer.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      long more = Math.max(limit.toNanos() / 5, waitsUntil - System.nanoTime());
      return answer.get(more, TimeUnit.NANOSECONDS);
    }
  }

  private synchronized void tell(GuardLine line) throws IOException {
    process.send(line.render());
  }

  private void listen(InputStream output) {
    try {
      new Lines(line -> GuardLine.parse(line).ifPresent(this::onLine)).read(output);
    } catch (IOException e) {
      LOG.debug("the guard's answers have ended", e);
    } finally {
      asked.values().forEach(answer -> answer.completeExceptionally(new IOException("ended")));
    }
  }

  private void onLine(GuardLine line) {
    if (line.command() == Command.KILLED) {
      killed.run();
    }
    CompletableFuture<GuardLine> answer = asked.get(line.number());
    if (answer != null) {
      answer.complete(line);
    }
  }
}
