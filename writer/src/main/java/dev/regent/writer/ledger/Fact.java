package dev.regent.writer.ledger;

import java.util.UUID;

/** A line of the ledger. {@link Ledger} evaluates it. */
public sealed interface Fact {

  /** The first line, which identifies the run. All times are in epoch milliseconds. */
  record Started(UUID run, long atMillis) implements Fact {}

  /**
   * A row is about to be sent. This line is written first, so that the ledger lists every row that
   * may exist even if the writer is killed.
   */
  record Sent(long id) implements Fact {}

  /** The outcome of a sent row; at most one per row. */
  sealed interface Outcome extends Fact {
    long id();
  }

  /** The server confirmed the commit, without any warning. */
  record Acknowledged(long id, String host, long atMillis) implements Outcome {}

  /** The server rejected the row, certainly before any commit. */
  record Failed(long id, String reason) implements Outcome {}

  /** The outcome is unknown: the row may or may not exist. */
  record Unknown(long id, String reason) implements Outcome {}
}
