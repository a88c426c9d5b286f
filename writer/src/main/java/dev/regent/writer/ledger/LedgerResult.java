package dev.regent.writer.ledger;

import java.util.List;

/**
 * The rows on the final primary, compared with the ledger.
 *
 * @param lost acknowledged rows that do not exist; must be 0
 * @param duplicated rows that exist more than once
 * @param phantom rows that exist although they were rejected or never sent
 * @param unknownPresent rows with an unknown outcome that exist, which is correct behaviour
 * @param lostIds the first {@value #LISTED} lost rows
 */
public record LedgerResult(
    long lost, long duplicated, long phantom, long unknownPresent, List<Long> lostIds) {
  static final int LISTED = 100;

  public boolean clean() {
    return lost == 0 && duplicated == 0 && phantom == 0;
  }

  /** Returns the verdict as text, for the text report and the JSON field {@code verdict}. */
  public String sentence() {
    if (clean()) {
      return "nothing lost";
    }
    return lost + " lost, " + duplicated + " duplicated, " + phantom + " phantom";
  }
}
