package dev.regent.node.observation.environment;

import dev.regent.node.observation.environment.Stall.Kind;
import dev.regent.node.observation.history.SerialExecutor;
import dev.regent.node.runtime.EventLoop;
import dev.regent.node.runtime.Timings;
import dev.regent.protocol.status.NearMisses;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Collects the measurements of one process for the status, the metrics and the doctor. The clusters
 * of a shared arbiter share them, because they pause together.
 */
public final class Environment implements Timings.Listener {
  /** The name of the file that keeps the stalls across restarts. */
  static final String FILE = ".stalls";

  /** A starting process keeps its event loop busy with loading classes, which is not a pause. */
  private static final Duration WARM_UP = Duration.ofSeconds(10);

  /** The file is written this long after a stall, when a failover that it caused is over. */
  private static final Duration SAVE_DELAY = Duration.ofSeconds(30);

  private static final Duration STATUS_PERIOD = Duration.ofDays(1);

  private static final Environment OF_PROCESS =
      new Environment(Instant::now, task -> EventLoop.later(SAVE_DELAY, task));

  private final StallLog log;
  private final Executor later;
  private final StallMetrics metrics = new StallMetrics();
  private final PauseDetector pauses =
      new PauseDetector(System::nanoTime, System::currentTimeMillis, this::measured);
  private final Executor disk = new SerialExecutor(10, () -> {});
  private final AtomicBoolean isUnsaved = new AtomicBoolean();
  private volatile Optional<StallFile> file = Optional.empty();

  /**
   * Creates an empty collection.
   *
   * @param later runs a task after the delay for saving
   */
  Environment(Supplier<Instant> clock, Executor later) {
    this.log = new StallLog(clock);
    this.later = later;
  }

  public static Environment ofProcess() {
    return OF_PROCESS;
  }

  /** Starts to measure this process, and keeps the stalls in this directory. Does not block. */
  public void start(Path folder) {
    load(folder);
    EventLoop.later(WARM_UP, () -> Timings.sendTo(this));
  }

  void load(Path folder) {
    StallFile opened = new StallFile(folder.resolve(FILE));
    disk.execute(() -> log.addAll(opened.read()));
    file = Optional.of(opened);
  }

  /** Saves the latest stalls. Blocks until that is done or the timeout expires. */
  public void awaitSaved(Duration atMost) {
    CompletableFuture.runAsync(this::save, disk)
        .completeOnTimeout(null, atMost.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private void save() {
    if (isUnsaved.getAndSet(false)) {
      file.ifPresent(it -> it.write(log.all()));
    }
  }

  @Override
  public void taskStarts(long lateNanos) {
    pauses.taskStarts(lateNanos);
  }

  @Override
  public void synced(long nanos) {
    measured(Kind.FSYNC, nanos);
  }

  /** Returns a new observer for the lease of a member of this process. */
  public LeaseRenewals renewals() {
    return new LeaseRenewals(pauses::recent, this::measured);
  }

  void measured(Kind kind, long nanos) {
    metrics.count(kind, nanos);
    if ((kind == Kind.ROUND_TRIP || kind == Kind.FSYNC) && nanos < PauseDetector.MIN_NANOS) {
      return;
    }
    log.add(kind, nanos);
    if (isUnsaved.compareAndSet(false, true)) {
      later.execute(() -> disk.execute(this::save));
    }
  }

  public void register(PrometheusRegistry registry) {
    metrics.register(registry);
  }

  /** Returns the stalls of the last week. */
  public List<Stall> stalls() {
    return log.within(StallLog.RETENTION);
  }

  /** Summarizes the last 24 hours. */
  public NearMisses nearMisses() {
    List<Stall> day = log.within(STATUS_PERIOD);
    return new NearMisses(
        count(day, Kind.NEAR_MISS),
        count(day, Kind.LAPSE, Kind.FAILOVER_AFTER_PAUSE, Kind.FAILOVER_AFTER_LAPSE),
        longest(day, Kind.PAUSE),
        longest(day, Kind.CLOCK_JUMP),
        longest(day, Kind.ROUND_TRIP),
        longest(day, Kind.FSYNC));
  }

  private static long count(List<Stall> stalls, Kind... kinds) {
    return of(stalls, kinds).mapToLong(Stall::count).sum();
  }

  private static long longest(List<Stall> stalls, Kind kind) {
    return of(stalls, kind).mapToLong(Stall::millis).max().orElse(0);
  }

  private static Stream<Stall> of(List<Stall> stalls, Kind... kinds) {
    List<Kind> wanted = List.of(kinds);
    return stalls.stream().filter(stall -> wanted.contains(stall.kind()));
  }
}
