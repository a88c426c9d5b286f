package dev.regent.node.runtime;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import dev.regent.protocol.text.PlainText;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes PostgreSQL's log in PostgreSQL's own format, to the file that {@code REGENT_POSTGRES_LOG}
 * names or else to standard error.
 *
 * <p>The caller never waits, because PostgreSQL blocks when its log pipe is full. If the
 * destination hangs, a bounded queue fills and further lines are dropped and counted. The file is
 * rotated by size, so that it cannot fill the disk.
 */
public final class ServerLogAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
  private static final Logger LOG = LoggerFactory.getLogger(ServerLogAppender.class);
  private static final long MAX_FILE_BYTES = 100L << 20;
  private static final int MAX_QUEUED_BYTES = 2 << 20;
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(1);

  private final Optional<Path> file;
  private final long maxFileBytes;
  private final OutputStream standardError;

  private final List<byte[]> queue = new ArrayList<>();
  private int queuedBytes;
  private long dropped;
  private boolean writerStarted;
  private boolean writing;

  /** Whether the last write to the file failed. Only the writer thread uses it. */
  private boolean fileFails;

  /** Creates the appender for logback.xml. */
  public ServerLogAppender() {
    this(
        Optional.ofNullable(System.getenv("REGENT_POSTGRES_LOG"))
            .filter(name -> !name.isBlank())
            .map(Path::of),
        MAX_FILE_BYTES,
        // Bypass System.err. If the process that reads standard error hangs, a write would hold the
        // lock of System.err and block other threads.
        new FileOutputStream(FileDescriptor.err));
  }

  ServerLogAppender(Optional<Path> file, long maxFileBytes, OutputStream standardError) {
    this.file = file;
    this.maxFileBytes = maxFileBytes;
    this.standardError = standardError;
  }

  @Override
  protected void append(ILoggingEvent event) {
    // Replace control characters, which clients can put into the log. Keep tabs, which mark
    // continuation lines.
    String line =
        Stream.of(event.getFormattedMessage().split("\t", -1))
            .map(part -> PlainText.of(part.replace("\r", "")))
            .collect(Collectors.joining("\t", "", "\n"));
    enqueue(line.getBytes(StandardCharsets.UTF_8));
  }

  private synchronized void enqueue(byte[] line) {
    if (queuedBytes + line.length > MAX_QUEUED_BYTES) {
      dropped++;
      return;
    }
    queue.add(line);
    queuedBytes += line.length;
    notifyAll();
    if (!writerStarted) {
      writerStarted = true;
      Threads.platform("postgresql's log writer", this::writeForever);
    }
  }

  private void writeForever() {
    try {
      while (true) {
        List<byte[]> lines = take();
        if (file.isEmpty() || !writeTo(file.get(), lines)) {
          writeToStandardError(lines);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized List<byte[]> take() throws InterruptedException {
    writing = false;
    notifyAll();
    while (queue.isEmpty()) {
      wait();
    }
    if (dropped > 0) {
      LOG.warn(
          "{} lines of PostgreSQL's log were dropped, because they could not be written fast"
              + " enough: reduce PostgreSQL's logging, or check the disk or program that receives"
              + " the log",
          dropped);
      dropped = 0;
    }
    List<byte[]> lines = List.copyOf(queue);
    queue.clear();
    queuedBytes = 0;
    writing = true;
    return lines;
  }

  /** Opens the file for each batch, because logrotate may have truncated or renamed it. */
  private boolean writeTo(Path log, List<byte[]> lines) {
    try {
      if (Files.isRegularFile(log) && Files.size(log) >= maxFileBytes) {
        Files.move(
            log, log.resolveSibling(log.getFileName() + ".old"), StandardCopyOption.ATOMIC_MOVE);
      }
      try (OutputStream out = new FileOutputStream(log.toFile(), true)) {
        write(out, lines);
      }
      fileFails = false;
    } catch (IOException e) {
      if (!fileFails) {
        LOG.warn(
            "cannot write PostgreSQL's log to its file, so it goes to standard error: {}. Check the"
                + " free space and permissions of that directory",
            e.getMessage());
      }
      fileFails = true;
    }
    return !fileFails;
  }

  private void writeToStandardError(List<byte[]> lines) {
    try {
      write(standardError, lines);
    } catch (IOException e) {
      // Standard error is closed, and there is no other place for these lines.
    }
  }

  /** Writes line by line, so that the node's own log cannot split a line in a shared pipe. */
  private static void write(OutputStream out, List<byte[]> lines) throws IOException {
    for (byte[] line : lines) {
      out.write(line);
    }
  }

  /** Waits for up to a second until the queue is written. */
  @Override
  public synchronized void stop() {
    try {
      Deadline.after(DRAIN_TIMEOUT).awaitNotified(this, () -> !writing && queue.isEmpty());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    super.stop();
  }
}
