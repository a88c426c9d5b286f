package dev.regent.docker.history;

import java.util.List;
import java.util.stream.Stream;

/**
 * One transaction as its client saw it.
 *
 * @param began a time before the client sent the first statement, on a clock that all clients share
 * @param ended a time after the client learned the outcome
 */
record Transaction(int id, Outcome outcome, long began, long ended, List<Access> accesses) {
  enum Outcome {
    COMMITTED,
    ABORTED,

    /**
     * The client sent COMMIT and got no answer, so the transaction may commit at any later time.
     */
    UNKNOWN
  }

  /** One statement of a transaction. */
  sealed interface Access {
    int key();
  }

  /** Appends a value that is unique in the whole history, so that a read identifies its writers. */
  record Append(int key, int value) implements Access {}

  record Read(int key, List<Integer> values) implements Access {}

  Stream<Append> appends() {
    return accesses.stream().filter(Append.class::isInstance).map(Append.class::cast);
  }

  Stream<Read> reads() {
    return accesses.stream().filter(Read.class::isInstance).map(Read.class::cast);
  }

  boolean isCommitted() {
    return outcome == Outcome.COMMITTED;
  }
}
