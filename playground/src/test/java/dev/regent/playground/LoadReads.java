package dev.regent.playground;

import dev.regent.playground.load.Load;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds out from the writer's progress lines which servers its readers use. */
final class LoadReads {
  private static final Pattern READS = Pattern.compile("reads/s (\\d+) standby (\\d+) primary");

  private LoadReads() {}

  /** Whether the latest progress line shows reads from standbys and none from the primary. */
  static boolean readsFromStandbysOnly(Load load) {
    return reads(load).filter(now -> now.standby > 0 && now.primary == 0).isPresent();
  }

  /** Whether the latest progress line shows reads from the primary and none from standbys. */
  static boolean readsFromPrimaryOnly(Load load) {
    return reads(load).filter(now -> now.primary > 0 && now.standby == 0).isPresent();
  }

  private static Optional<ReadRates> reads(Load load) {
    return READS
        .matcher(load.log())
        .results()
        .reduce((first, second) -> second)
        .map(
            found -> new ReadRates(Long.parseLong(found.group(1)), Long.parseLong(found.group(2))));
  }

  private record ReadRates(long standby, long primary) {}
}
