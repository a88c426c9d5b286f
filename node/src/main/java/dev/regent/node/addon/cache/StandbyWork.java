package dev.regent.node.addon.cache;

import dev.regent.protocol.status.CacheStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Compares a standby's page cache with the primary's hot set, and reads the missing blocks. */
final class StandbyWork implements Work {
  static final CacheStatus LEARNING = new CacheStatus(CacheStatus.LEARNING, 0, 0, 0, 0);

  /** After this many rounds with the same hot set, the rounds are {@link #QUIET_PAUSE} apart. */
  private static final int STABLE_ROUNDS = 3;

  private static final Duration QUIET_PAUSE = Duration.ofMinutes(1);
  private static final Duration STALL_PAUSE = Duration.ofMinutes(10);

  private final Path data;
  private final Source source;
  private final Supplier<WarmingPlan.Pace> paces;
  private final ScanPause pauses = new ScanPause();
  private Optional<HotSet> hotSet = Optional.empty();
  private long version = -1;
  private long unchangedRounds;
  private volatile Optional<CacheStatus> status = Optional.of(LEARNING);

  /** What a standby needs to know about the primary and about its own machine. */
  interface Source {
    /** Returns the version of the hot set to warm; 0 if there is none. */
    long version() throws Exception;

    HotSet fetch() throws Exception;

    long budgetBytes() throws IOException;
  }

  StandbyWork(Path data, Source source, Supplier<WarmingPlan.Pace> paces) {
    this.data = data;
    this.source = source;
    this.paces = paces;
  }

  @Override
  public Duration run(PageCache pageCache) throws Exception {
    long published = source.version();
    if (published == version) {
      unchangedRounds++;
    } else {
      unchangedRounds = 0;
      version = published;
      hotSet = Optional.empty(); // The heap need not hold two hot sets.
    }
    Duration pause = round(pageCache);
    boolean isQuiet = unchangedRounds >= STABLE_ROUNDS && !pause.isZero();
    return isQuiet ? Collections.max(List.of(pause, QUIET_PAUSE)) : pause;
  }

  private Duration round(PageCache pageCache) throws Exception {
    if (version == 0) {
      status = Optional.empty();
      return INTERVAL;
    }
    try {
      if (hotSet.isEmpty()) {
        hotSet = Optional.of(source.fetch());
      }
      return warm(hotSet.get(), pageCache);
    } catch (Exception e) {
      hotSet = Optional.empty();
      status = Optional.of(new CacheStatus(CacheStatus.STALLED, 0, 0, 0, 0));
      throw e;
    }
  }

  private Duration warm(HotSet blocks, PageCache pageCache)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    WarmingPlan plan = new WarmingPlan(data, blocks, pageCache, source.budgetBytes());
    long before = plan.cachedBytes();
    Duration pause = pauses.recordScan(System.nanoTime() - start);
    report(plan, before);
    if (plan.targetBytes() - before <= plan.targetBytes() / 1000) {
      return pause;
    }
    WarmingPlan.Pace pace = paces.get();
    long[] read = {0};
    boolean isComplete =
        plan.read(
            bytes -> {
              read[0] += bytes;
              // Only a scan can show that the blocks have stayed in the cache.
              report(state(plan, before), plan, before + read[0]);
              return pace.throttle(bytes);
            });
    if (!isComplete || isWarm(plan, before)) {
      return pause;
    }
    long after = plan.cachedBytes();
    // ZFS bypasses the page cache, and under memory pressure the kernel evicts what was just read.
    if (!isWarm(plan, after) && after - before < (plan.targetBytes() - before) / 2) {
      report(CacheStatus.STALLED, plan, after);
      return STALL_PAUSE;
    }
    report(plan, after);
    return isWarm(plan, after) ? pause : Duration.ZERO;
  }

  private static boolean isWarm(WarmingPlan plan, long cached) {
    return cached >= plan.targetBytes() - plan.targetBytes() / 100;
  }

  private static String state(WarmingPlan plan, long cached) {
    return isWarm(plan, cached) ? CacheStatus.WARM : CacheStatus.WARMING;
  }

  private void report(WarmingPlan plan, long cached) {
    report(state(plan, cached), plan, cached);
  }

  private void report(String state, WarmingPlan plan, long cached) {
    long target = plan.targetBytes();
    status =
        Optional.of(
            new CacheStatus(state, version, plan.hotBytes(), target, Math.min(cached, target)));
  }

  @Override
  public Optional<CacheStatus> status() {
    return status;
  }
}
