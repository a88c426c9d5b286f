package dev.regent.playground;

import dev.regent.testing.cluster.RunningWriter;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds out from the writer's progress lines which servers its readers use. */
final class LoadReads {
  private static final Pattern READS = Pattern.compile("reads/s (\\d+) standby (\\d+) primary");

  private LoadReads() {}

  static void awaitStandby(RunningWriter writer) {
    writer.await(
        "all readers are on a standby",
        () -> reads(writer).filter(now -> now.standby > 0 && now.primary == 0).isPresent());
  }

  static void awaitPrimary(RunningWriter writer) {
    writer.await(
        "all readers are on the primary",
        () -> reads(writer).filter(now -> now.primary > 0 && now.standby == 0).isPresent());
  }

  private static Optional<ReadRates> reads(RunningWriter writer) {
    return READS
        .matcher(writer.log())
        .results()
        .reduce((first, second) -> second)
        .map(
            found -> new ReadRates(Long.parseLong(found.group(1)), Long.parseLong(found.group(2))));
  }

  private record ReadRates(long standby, long primary) {}
}
