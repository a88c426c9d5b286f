package dev.regent.node.instance.log;

import dev.regent.node.jobs.Job;
import dev.regent.node.jobs.PeriodicJob;
import dev.regent.node.postgres.programs.LastLines;
import dev.regent.node.postgres.programs.LogLine;
import dev.regent.node.runtime.KnownSecrets;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.protocol.text.BoundedLines;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the log of one run of PostgreSQL, from its standard error and from the files of its logging
 * collector.
 */
public final class ServerLog {
  private static final Logger LOG = LoggerFactory.getLogger("postgresql");

  /** Receives the server's standard error line by line. Its appender must never block. */
  private static final Logger SERVER_LOG = LoggerFactory.getLogger("postgresql.server");

  /** Longer lines are truncated in the server's log. This leaves space for long statements. */
  private static final int MAX_LINE_BYTES = 64 << 10;

  /** The exit status after SIGKILL, which the node sends itself. */
  private static final int SIGKILL_EXIT_STATUS = 137;

  /** The last line that PostgreSQL writes to stderr when {@code logging_collector} is on. */
  private static final String COLLECTED = "redirecting log output to logging collector process";

  /** The wait is limited because a child of a killed server can keep the pipe open. */
  private static final Duration LAST_LINE_TIMEOUT = Duration.ofSeconds(1);

  private final LastLines lastLines = new LastLines();
  private final CountDownLatch outputEnded = new CountDownLatch(1);
  private final CollectedLog collected;
  private final Consumer<LogLine> listener;
  private boolean isDetached;
  private volatile boolean isCollected;
  private volatile Optional<String> tlsReloadFailure = Optional.empty();

  /** Prepares to read the log of a server that is about to start. */
  public ServerLog(Path data, Consumer<LogLine> listener) throws IOException {
    this.listener = listener;
    this.collected = new CollectedLog(data, this::add);
  }

  /** Returns the job that reads the collector's files of the current server. */
  public static PeriodicJob.Plan collectorJob(Supplier<Optional<ServerLog>> current) {
    return new PeriodicJob.Plan(
        "log-files",
        new Job(
            "reading PostgreSQL's log files",
            () -> current.get().ifPresent(log -> log.collected.readNewLines())),
        Duration.ofMillis(200),
        Duration.ofMinutes(10),
        () -> current.get().filter(log -> log.isCollected).isPresent());
  }

  /** Reads the server's standard error in the background until the server has exited. */
  public void follow(RunningProgram server) {
    server.read("postgresql's log", in -> pump(server, in));
  }

  /**
   * Stops calling the listener. Call this before the next server starts, or a late line would be
   * mistaken for a failure of that server.
   */
  public synchronized void detach() {
    isDetached = true;
  }

  /** Waits for the last lines of a server that has exited, and returns the errors among them. */
  public String reasonForExit() throws InterruptedException {
    var unused = outputEnded.await(LAST_LINE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    collected.readNewLines();
    return lastLines.reason();
  }

  /** Forgets the result of the previous reload. */
  public void beginReload() {
    tlsReloadFailure = Optional.empty();
  }

  /** Why the server has kept its TLS settings at the last reload; empty if it has not. */
  public Optional<String> tlsReloadFailure() {
    return tlsReloadFailure;
  }

  private void pump(RunningProgram server, InputStream output) {
    readOutput(output);
    try {
      int status = server.awaitExit();
      if (isCollected) {
        isCollected = false;
        collected.readNewLines();
      }
      if (status != 0 && status != SIGKILL_EXIT_STATUS) {
        LOG.warn("PostgreSQL exited with status {}: {}", status, reasonForExit());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void readOutput(InputStream output) {
    RetryMessages retries = new RetryMessages(System::nanoTime);

    try (BoundedLines lines = new BoundedLines(output, MAX_LINE_BYTES)) {
      for (String line = lines.next(); line != null; line = lines.next()) {
        if (!retries.recordAndCheckRepeat(line)) {
          SERVER_LOG.info("{}", KnownSecrets.hideInOutput(line));
        }
        add(lines.last(BoundedLines.MAX_LINE_LENGTH));
        if (line.contains(COLLECTED)) {
          isCollected = true;
        }
      }
    } catch (IOException e) {
      LOG.debug("cannot read PostgreSQL's log any more", e);
    } finally {
      outputEnded.countDown();
    }
  }

  private synchronized void add(String written) {
    String line = KnownSecrets.hideInOutput(written);
    lastLines.add(line);
    if (!isDetached) {
      LogLine.parse(line).ifPresent(this::report);
    }
  }

  private void report(LogLine line) {
    if (line.saysThatCertificateIsOld()) {
      tlsReloadFailure = Optional.of(lastLines.beforeLast());
      LOG.warn("PostgreSQL keeps its previous certificate: {}", lastLines.beforeLast());
    }
    listener.accept(line);
  }
}
