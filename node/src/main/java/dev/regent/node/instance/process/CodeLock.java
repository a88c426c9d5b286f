package dev.regent.node.instance.process;

import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the node's code in memory during bulk writes, when reading an evicted page can take
 * seconds. A container usually cannot {@linkplain dev.regent.node.runtime.MemoryLock lock its
 * memory}, so the image has a copy of {@code vmtouch} with a file capability.
 */
public final class CodeLock {
  private static final Logger LOG = LoggerFactory.getLogger(CodeLock.class);

  /** A bulk write adds this much WAL within {@link #WINDOW}. */
  private static final long BULK = 32 << 20;

  private static final Duration WINDOW = Duration.ofSeconds(2);

  /** Checkpoints and autovacuum keep the disk busy after the WAL has been written. */
  private static final Duration HOLD = Duration.ofMinutes(5);

  private final Path program;
  private final Deadline window;
  private final Deadline hold;
  private Lsn windowStart = Lsn.ZERO;
  private @Nullable Thread holder;

  public CodeLock() {
    this(Path.of("/usr/lib/regent/vmtouch"), System::nanoTime);
  }

  CodeLock(Path program, LongSupplier clock) {
    this.program = program;
    window = Deadline.after(WINDOW, clock);
    hold = Deadline.after(HOLD, clock);
  }

  /** Notes the end of the WAL that this server has written or received. */
  public synchronized void seen(Lsn lsn) {
    boolean isBulk = !windowStart.equals(Lsn.ZERO) && lsn.bytesAfter(windowStart) >= BULK;
    if (isBulk || window.hasPassed() || windowStart.equals(Lsn.ZERO)) {
      windowStart = lsn;
      window.renew();
    }
    if (isBulk) {
      hold.renew();
      if ((holder == null || !holder.isAlive()) && Files.isExecutable(program)) {
        holder = Threads.platform("code lock", this::hold);
      }
    }
  }

  private void hold() {
    try {
      try {
        lock();
      } catch (IOException e) {
        LOG.info(
            "the node cannot lock its code ({}), so it may pause during this bulk write: check"
                + " that the container has the capability IPC_LOCK",
            Failures.describe(e));
      }
      Deadline.none().await(WINDOW, hold::hasPassed); // A failure is logged once per bulk write.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void lock() throws IOException, InterruptedException {
    Stream<String> command = Stream.of(program.toString(), "-ql", "-m", "1G");
    try (RunningProgram locker = Program.of(Stream.concat(command, files()).toList()).start()) {
      while (!hold.hasPassed()) {
        if (locker.exitsWithin(WINDOW)) {
          throw new IOException("vmtouch has exited with status " + locker.status());
        }
      }
    }
  }

  /** The node reads only a few pages of the JDK's large file {@code modules}. */
  private static Stream<String> files() throws IOException {
    Stream<String> mapped =
        Files.readString(Path.of("/proc/self/maps"))
            .lines()
            .filter(line -> line.contains(" /usr/") && !line.endsWith("/modules"))
            .map(line -> line.substring(line.indexOf(" /") + 1));
    return Stream.concat(mapped, Stream.of(System.getProperty("java.class.path"))).distinct();
  }
}
