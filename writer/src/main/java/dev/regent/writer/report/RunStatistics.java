package dev.regent.writer.report;

import dev.regent.writer.ledger.Fact;
import dev.regent.writer.ledger.Ledger;
import dev.regent.writer.ledger.LedgerFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;

/** The ledger and the tallies of one run. */
public record RunStatistics(UUID run, Ledger ledger, Tally tally, ReadTally reads) {

  /** Returns empty statistics for a new run with the given number of readers. */
  public static RunStatistics blank(UUID run, int readers) {
    return new RunStatistics(run, new Ledger(), new Tally(), new ReadTally(readers));
  }

  /**
   * The statistics of an earlier run, read from its ledger on disk.
   *
   * @throws IllegalArgumentException if the file is not a ledger
   */
  public static RunStatistics fromLedger(Path path) throws IOException {
    Ledger ledger = new Ledger();
    Tally tally = new Tally();
    Fact.Started started =
        LedgerFile.read(
            path,
            fact -> {
              ledger.record(fact);
              if (fact instanceof Fact.Acknowledged acknowledged) {
                tally.addStored(acknowledged);
              }
            });
    return new RunStatistics(started.run(), ledger, tally, new ReadTally(0));
  }
}
