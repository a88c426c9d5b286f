package dev.regent.node.cli.admin;

import dev.regent.node.cli.command.NodeClient;
import dev.regent.protocol.status.CacheStatus;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The option {@code --warm-up}, which lets the next primary warm its cache before a switchover. */
final class WarmUp {
  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description =
          "How long to wait at most for the next primary to warm its cache; 0 not to wait."
              + " Default: ${DEFAULT-VALUE}")
  private int seconds = 60;

  /** Rejects a negative duration. */
  void check(CommandSpec command) {
    if (seconds < 0) {
      throw new ParameterException(command.commandLine(), "--warm-up: must be 0 or more (seconds)");
    }
  }

  /**
   * Waits until the successor's cache is warm, or until the time is over.
   *
   * @param successor the standby that will take over; empty if it may be any in-sync standby
   */
  void await(
      NodeClient node, ClusterStatus now, Optional<String> successor, Consumer<String> progress)
      throws InterruptedException {
    Optional<MemberRow> cold = seconds == 0 ? Optional.empty() : coldest(now, successor);
    if (cold.isEmpty()) {
      return;
    }
    progress.accept(
        "waiting up to %d s for %s to warm its cache; --warm-up 0 skips this"
            .formatted(seconds, cold.get().member()));
    if (node.await(Duration.ofSeconds(seconds), it -> coldest(it, successor).isEmpty()).isEmpty()) {
      node.status()
          .flatMap(status -> coldest(status, successor))
          .ifPresent(
              row ->
                  progress.accept(
                      "the cache of %s is only %d %% warm, so queries may be slow at first"
                          .formatted(row.member(), percent(row))));
    }
  }

  /** Returns the possible successor whose cache would gain most from waiting, if any would. */
  static Optional<MemberRow> coldest(ClusterStatus status, Optional<String> successor) {
    if (status.servingPrimary().flatMap(MemberRow::cache).isEmpty()) {
      return Optional.empty();
    }
    return status.members().stream()
        .filter(row -> row.isStandby() && row.inSync())
        .filter(row -> successor.map(row.member()::equals).orElse(true))
        .filter(row -> row.cache().filter(CacheStatus::improves).isPresent())
        .min(Comparator.comparingLong(WarmUp::percent));
  }

  private static long percent(MemberRow row) {
    return row.cache().map(CacheStatus::percent).orElse(0L);
  }
}
