package dev.regent.writer.ledger;

import java.util.BitSet;

/**
 * Records for each row whether it was acknowledged, failed or has an unknown outcome, and compares
 * that with the rows that exist at the end. A row takes four bits, so ten million rows take five
 * megabytes.
 */
public final class Ledger {
  private final BitSet sent = new BitSet();
  private final BitSet acknowledged = new BitSet();
  private final BitSet failed = new BitSet();
  private final BitSet unknown = new BitSet();

  /**
   * Records one fact.
   *
   * @throws IllegalArgumentException if a row is sent twice, has two outcomes, or has an outcome
   *     without having been sent
   */
  public void record(Fact fact) {
    switch (fact) {
      case Fact.Started started -> {}
      case Fact.Sent(long id) -> {
        require(!sent.get(index(id)), id, "was sent twice");
        sent.set(index(id));
      }
      case Fact.Acknowledged outcome -> enter(outcome, acknowledged);
      case Fact.Failed outcome -> enter(outcome, failed);
      case Fact.Unknown outcome -> enter(outcome, unknown);
    }
  }

  private void enter(Fact.Outcome outcome, BitSet kind) {
    long id = outcome.id();
    int index = index(id);
    require(sent.get(index), id, "has an outcome but was never sent");
    require(
        !acknowledged.get(index) && !failed.get(index) && !unknown.get(index),
        id,
        "has two outcomes");
    kind.set(index);
  }

  /** Checks the rows that were read from the final primary. A row without an outcome is unknown. */
  public LedgerResult verify(PresentRows present) {
    BitSet open = open();
    BitSet lost = minus(acknowledged, present.ids());
    BitSet phantom = minus(minus(present.ids(), acknowledged), open);
    BitSet unknownPresent = (BitSet) present.ids().clone();
    unknownPresent.and(open);
    return new LedgerResult(
        lost.cardinality(),
        present.duplicates(),
        phantom.cardinality() + present.alien(),
        unknownPresent.cardinality(),
        lost.stream().limit(LedgerResult.LISTED).mapToObj(Long::valueOf).toList());
  }

  public Counts counts() {
    int concluded = unknown.cardinality();
    return new Counts(
        acknowledged.cardinality(),
        failed.cardinality(),
        concluded,
        open().cardinality() - concluded);
  }

  /** Returns the unknown rows and the rows that have no outcome because the writer was killed. */
  private BitSet open() {
    return minus(minus(sent, acknowledged), failed);
  }

  private static BitSet minus(BitSet left, BitSet right) {
    BitSet rest = (BitSet) left.clone();
    rest.andNot(right);
    return rest;
  }

  private static int index(long id) {
    require(id >= 1 && id < Integer.MAX_VALUE, id, "is outside of 1 to 2147483646");
    return (int) id;
  }

  private static void require(boolean condition, long id, String complaint) {
    if (!condition) {
      throw new IllegalArgumentException("row " + id + " " + complaint);
    }
  }

  /**
   * The number of rows with each outcome. {@code underWay} counts the rows that were sent but have
   * no outcome yet. The final report counts them as unknown.
   */
  public record Counts(long acknowledged, long failed, long unknown, long underWay) {}
}
