package dev.regent.writer.report;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.writer.ledger.LedgerResult;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Formats the report as JSON. Times are epoch milliseconds, and unverified values are null. */
public final class JsonReport {
  private JsonReport() {}

  /** Formats the report as a JSON object on one line, without a line feed. */
  public static String of(Report report) {
    try {
      return new ObjectMapper().writeValueAsString(document(report));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("a report of records, lists and numbers is always JSON", e);
    }
  }

  record Document(
      UUID run,
      BigDecimal seconds,
      List<HostWrites> hosts,
      long acknowledged,
      long failed,
      long unknown,
      @Nullable Long lost,
      @Nullable Long duplicated,
      @Nullable Long phantom,
      @Nullable Long unknownPresent,
      @JsonUnwrapped GapSummary outages,
      @Nullable Percentiles latency,
      BigDecimal rate,
      @Nullable ReadSummary reads,
      @Nullable String finalPrimary,
      String verdict,
      @Nullable List<Long> lostIds) {}

  private static Document document(Report report) {
    Optional<LedgerResult> ledger = report.verdict();
    return new Document(
        report.run(),
        rounded(report.seconds()),
        report.hosts().stream().map(HostWrites::new).toList(),
        report.counts().acknowledged(),
        report.counts().failed(),
        report.unknown(),
        ledger.map(LedgerResult::lost).orElse(null),
        ledger.map(LedgerResult::duplicated).orElse(null),
        ledger.map(LedgerResult::phantom).orElse(null),
        ledger.map(LedgerResult::unknownPresent).orElse(null),
        new GapSummary(report.outages()),
        report.latency().map(Percentiles::new).orElse(null),
        rounded(report.rate()),
        report.reads().map(reads -> new ReadSummary(reads, report.rate(reads))).orElse(null),
        report.finalPrimary().orElse(null),
        report.sentence(),
        ledger.map(LedgerResult::lostIds).orElse(null));
  }

  record HostWrites(
      String host, long acknowledged, long firstAcknowledgedAt, long lastAcknowledgedAt) {
    HostWrites(HostTally tally) {
      this(
          tally.host(),
          tally.acknowledged(),
          tally.firstAcknowledgedAt().toEpochMilli(),
          tally.lastAcknowledgedAt().toEpochMilli());
    }
  }

  record GapSummary(
      BigDecimal longestGapMillis,
      @Nullable Long longestGapBeganAt,
      long notableGaps,
      List<ListedGap> gaps) {
    GapSummary(Outages outages) {
      this(
          millis(outages.longest().length()),
          outages.longest().length().isPositive()
              ? outages.longest().beganAt().toEpochMilli()
              : null,
          outages.notable(),
          outages.listed().stream()
              .map(gap -> new ListedGap(gap.beganAt().toEpochMilli(), millis(gap.length())))
              .toList());
    }
  }

  record ListedGap(long beganAt, BigDecimal millis) {}

  record ReadSummary(
      int readers,
      long served,
      long servedByStandbys,
      long servedByPrimary,
      long failed,
      BigDecimal rate,
      long rowsBehind,
      List<ReadHost> hosts,
      @JsonUnwrapped GapSummary outages,
      long faults,
      List<ListedFault> listedFaults) {
    ReadSummary(Reads reads, double rate) {
      this(
          reads.readers(),
          reads.served(),
          reads.served(true),
          reads.served(false),
          reads.failed(),
          rounded(rate),
          reads.behind(),
          reads.hosts().stream().map(ReadHost::new).toList(),
          new GapSummary(reads.outages()),
          reads.faults(),
          reads.listed().stream().map(ListedFault::new).toList());
    }
  }

  record ReadHost(
      String host,
      String role,
      long served,
      long rows,
      long rowsBehind,
      long firstServedAt,
      long lastServedAt) {
    ReadHost(HostReads host) {
      this(
          host.host(),
          host.role(),
          host.reads(),
          host.rows(),
          host.behind(),
          host.firstServedAt().toEpochMilli(),
          host.lastServedAt().toEpochMilli());
    }
  }

  record ListedFault(
      long beganAt,
      BigDecimal millis,
      long served,
      long failed,
      BigDecimal rate,
      BigDecimal longestGapMillis) {
    ListedFault(ReadFault fault) {
      this(
          fault.beganAt().toEpochMilli(),
          JsonReport.millis(fault.length()),
          fault.reads(),
          fault.failed(),
          rounded(fault.rate()),
          JsonReport.millis(fault.outage()));
    }
  }

  record Percentiles(BigDecimal p50Millis, BigDecimal p99Millis, BigDecimal maxMillis) {
    Percentiles(Latency latency) {
      this(
          rounded(latency.p50Millis()), rounded(latency.p99Millis()), rounded(latency.maxMillis()));
    }
  }

  private static BigDecimal millis(Duration duration) {
    return rounded(duration.toNanos() / 1e6);
  }

  private static BigDecimal rounded(double number) {
    return BigDecimal.valueOf(number).setScale(3, RoundingMode.HALF_UP);
  }
}
