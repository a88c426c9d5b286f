package dev.regent.writer.report;

import dev.regent.writer.ledger.Ledger;
import dev.regent.writer.ledger.LedgerResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The results of a run.
 *
 * @param wrote how long the run wrote rows
 * @param verdict the result of checking the rows; empty if no primary could be read at the end
 * @param finalPrimary the server from which the final rows were read
 * @param latency the commit latency; empty if the report comes from a ledger file, which stores no
 *     latencies
 * @param reads the read statistics; empty for a run without readers
 */
public record Report(
    UUID run,
    Duration wrote,
    Ledger.Counts counts,
    List<HostTally> hosts,
    Outages outages,
    Optional<Latency> latency,
    Optional<Reads> reads,
    Optional<LedgerResult> verdict,
    Optional<String> finalPrimary) {

  /** Acknowledged rows per second of writing. */
  double rate() {
    return perSecond(counts.acknowledged());
  }

  /** Reads that were served per second of writing. */
  double rate(Reads reads) {
    return perSecond(reads.served());
  }

  private double perSecond(long count) {
    double seconds = seconds();
    return seconds > 0 ? count / seconds : 0;
  }

  double seconds() {
    return wrote.toNanos() / 1e9;
  }

  /** Returns the rows with an unknown outcome, including those still in flight at the end. */
  long unknown() {
    return counts.unknown() + counts.underWay();
  }

  String sentence() {
    return verdict.map(LedgerResult::sentence).orElse("not checked: no primary could be read");
  }

  /** Returns 0 if the rows are correct, 1 if they are not, and 3 if they could not be checked. */
  public int exitCode() {
    return verdict.map(v -> v.clean() ? 0 : 1).orElse(3);
  }
}
