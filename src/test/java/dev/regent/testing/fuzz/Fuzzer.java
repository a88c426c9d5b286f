package dev.regent.testing.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * Checks that a parser accepts each mutated input or rejects it with a message. The limits apply to
 * the parsing thread's CPU time and allocations, so a busy machine cannot fail a run.
 *
 * <p>By default, each parser gets the same few inputs in every run. With {@code -Dfuzz.minutes},
 * the parsers of a group share that time, and the seed is random unless {@code -Dfuzz.seed} sets
 * it.
 */
public final class Fuzzer {
  private static final int SHORT_RUN_INPUTS = 150;
  private static final Duration LONG_RUN = Duration.ofMinutes(Long.getLong("fuzz.minutes", 0));
  private static final long SEED =
      Long.getLong("fuzz.seed", LONG_RUN.isZero() ? 1 : new SplittableRandom().nextLong());

  private static final Duration MAX_CPU_TIME = Duration.ofSeconds(2);
  private static final long MAX_ALLOCATED_BYTES = 64 << 20;

  /** Ends a parser that is blocked, and therefore uses no CPU time. */
  private static final Duration MAX_ELAPSED_TIME = Duration.ofMinutes(5);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final int SHOWN_BYTES = 500;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final Parser parser;
  private final Duration duration;

  private volatile byte[] input = new byte[0];
  private final AtomicLong inputs = new AtomicLong();
  private long accepted;

  private Fuzzer(Parser parser, Duration duration) {
    this.parser = parser;
    this.duration = duration;
  }

  /** Returns one test for each parser of a group. */
  public static Stream<DynamicTest> tests(List<Parser> group) {
    Duration share = LONG_RUN.dividedBy(group.size());
    return group.stream()
        .map(parser -> DynamicTest.dynamicTest(parser.name(), new Fuzzer(parser, share)::run));
  }

  private void run() throws Exception {
    // The samples also load the parser's classes, which must not count against the limits.
    for (byte[] sample : parser.samples()) {
      assertThat(parser.reader().accepts(parser.repair().apply(sample.clone())))
          .as("%s accepts the sample %s", parser.name(), shown(sample))
          .isTrue();
    }
    FutureTask<String> result = new FutureTask<>(this::feed);
    Thread thread = Thread.ofPlatform().daemon().start(result);
    try {
      watch(thread);
      String report = result.get();
      assertThat(accepted).as(report).isBetween(1L, inputs.get() - 1);
      if (!duration.isZero()) {
        System.out.println(report);
      }
    } catch (ExecutionException e) {
      throw failure(Objects.requireNonNull(e.getCause()));
    } finally {
      result.cancel(true);
    }
  }

  private String feed() throws Exception {
    RandomGenerator random = new SplittableRandom(SEED);
    Mutator mutator = new Mutator(parser.samples(), random);
    long start = System.nanoTime();
    for (byte[] invalid : parser.invalid()) {
      assertThat(accepts(parser.repair().apply(invalid))).as("accepts an invalid input").isFalse();
    }
    while (!Thread.currentThread().isInterrupted()
        && (inputs.get() < SHORT_RUN_INPUTS || System.nanoTime() - start < duration.toNanos())) {
      byte[] next = parser.repair().apply(mutator.next());
      if (random.nextInt(10) == 0) { // Tests the checksums and lengths themselves.
        next = new Mutator(List.of(next), random).next();
      }
      accepted += accepts(next) ? 1 : 0;
    }
    return "%s: %d inputs accepted and %d rejected in %d ms, with %d ms of CPU time and seed %d"
        .formatted(
            parser.name(),
            accepted,
            inputs.get() - accepted,
            Duration.ofNanos(System.nanoTime() - start).toMillis(),
            Duration.ofNanos(THREADS.getCurrentThreadCpuTime()).toMillis(),
            SEED);
  }

  private boolean accepts(byte[] bytes) throws Exception {
    input = bytes;
    inputs.incrementAndGet();
    long before = THREADS.getCurrentThreadAllocatedBytes();
    boolean isAccepted = parser.accepts(bytes);
    long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
    if (allocated > MAX_ALLOCATED_BYTES) {
      throw new AssertionError("the parser allocated %d MB".formatted(allocated >> 20));
    }
    return isAccepted;
  }

  /** Waits for the thread to end, and fails if it spends too much time on one input. */
  private void watch(Thread thread) throws InterruptedException, IOException {
    long watched = -1;
    long cpuTimeAtStart = 0;
    long start = 0;
    while (!thread.join(POLL_INTERVAL)) {
      long cpuTime = THREADS.getThreadCpuTime(thread.threadId());
      if (inputs.get() != watched) {
        watched = inputs.get();
        cpuTimeAtStart = THREADS.getThreadCpuTime(thread.threadId());
        start = System.nanoTime();
      } else if (cpuTime - cpuTimeAtStart > MAX_CPU_TIME.toNanos()
          || System.nanoTime() - start > MAX_ELAPSED_TIME.toNanos()) {
        AssertionError hang = new AssertionError("the parser hangs");
        hang.setStackTrace(thread.getStackTrace());
        throw failure(hang);
      }
    }
  }

  private AssertionError failure(Throwable cause) throws IOException {
    Path file = Path.of("target", "fuzz-" + parser.name().replaceAll("\\W+", "-"));
    Files.write(file, input);
    return new AssertionError(
        "%s failed on input %d of -Dfuzz.seed=%d, saved in %s: %s"
            .formatted(parser.name(), inputs.get(), SEED, file.toAbsolutePath(), shown(input)),
        cause);
  }

  private static String shown(byte[] bytes) {
    StringBuilder text = new StringBuilder();
    for (byte each : Arrays.copyOf(bytes, Math.min(bytes.length, SHOWN_BYTES))) {
      text.append(
          each >= ' ' && each != '\\' ? Character.toString(each) : "\\x%02x".formatted(each));
    }
    return "%s (%d bytes)".formatted(text, bytes.length);
  }
}
