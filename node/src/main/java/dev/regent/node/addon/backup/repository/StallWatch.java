package dev.regent.node.addon.backup.repository;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.BackupException.Kind;
import dev.regent.node.addon.backup.catalog.Formats;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.RunningProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Decides whether a program that uses a repository hangs. The bytes that its processes read and
 * write count as progress, so neither a large file nor a slow link reaches the limit.
 */
public final class StallWatch {
  private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(2);

  /** A program that hangs still exchanges a few bytes, to keep its other connections open. */
  private static final long MIN_PROGRESS_BYTES = 1 << 20;

  private final String subject;
  private final Limits limits;
  private final Deadline nextSample = Deadline.after(SAMPLE_INTERVAL);
  private final Deadline stall;
  private volatile boolean expectsData = true;
  private long bytesAtProgress;

  /**
   * When a program is canceled.
   *
   * @param stall how long it may make no progress
   * @param serverPort the port of the pgBackRest server that it uses; 0 if none. Connections to
   *     other stores are left to pgBackRest, which replaces them after {@code io-timeout}
   */
  public record Limits(Duration stall, int serverPort) {}

  /** Creates a watch. {@code subject} names the program in the error message. */
  public StallWatch(String subject, Limits limits) {
    this.subject = subject;
    this.limits = limits;
    this.stall = Deadline.after(limits.stall());
  }

  /** Notes progress that the program has logged. Any thread may call this. */
  public void renew() {
    stall.renew();
  }

  /** From now on, watches only the connections. Any thread may call this. */
  void expectNoData() {
    expectsData = false;
  }

  /** Throws if the program hangs. */
  public void check(RunningProgram program) throws BackupException {
    if (!nextSample.hasPassed()) {
      return;
    }
    nextSample.renew();
    long bytes = BackupProgram.processes(program).mapToLong(StallWatch::transferredBytes).sum();
    if (Math.abs(bytes - bytesAtProgress) >= MIN_PROGRESS_BYTES) {
      bytesAtProgress = bytes;
      renew();
    }
    if (expectsData && stall.hasPassed()) {
      throw canceled("it made no progress for " + Formats.duration(limits.stall()));
    }
    int port = limits.serverPort();
    if (port > 0 && !DeadConnections.owners(program, port).isEmpty()) {
      throw canceled("its connection to the pgBackRest server on port %d is lost".formatted(port));
    }
  }

  private BackupException canceled(String reason) {
    return new BackupException(
        Kind.STALLED, "%s was canceled, because %s".formatted(subject, reason));
  }

  private static long transferredBytes(ProcessHandle process) {
    try {
      return Files.readAllLines(Path.of("/proc/%d/io".formatted(process.pid()))).stream()
          .filter(line -> line.matches("[rw]char: \\d{1,18}"))
          .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
          .sum();
    } catch (IOException e) {
      return 0; // The process has exited, or the kernel does not count its I/O.
    }
  }
}
