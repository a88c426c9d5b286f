package dev.regent.docker.history;

import static dev.regent.docker.history.Transaction.Outcome.ABORTED;
import static dev.regent.docker.history.Transaction.Outcome.COMMITTED;
import static dev.regent.docker.history.Transaction.Outcome.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.docker.history.Anomaly.Kind;
import dev.regent.docker.history.Transaction.Access;
import dev.regent.docker.history.Transaction.Append;
import dev.regent.docker.history.Transaction.Outcome;
import dev.regent.docker.history.Transaction.Read;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The checker finds each anomaly in a minimal history, and accepts the similar legal one. */
final class CheckerTest {
  private static final int X = 0;
  private static final int Y = 1;

  private final List<Transaction> history = new ArrayList<>();

  @Test
  void aSerialHistoryIsAccepted() {
    add(COMMITTED, 0, 1, read(X), new Append(X, 1), read(X, 1));
    add(COMMITTED, 2, 3, new Append(X, 2), new Append(Y, 3));
    add(COMMITTED, 4, 5, read(X, 1, 2), read(Y, 3));
    assertThat(kinds()).isEmpty();
  }

  @Test
  void concurrentTransactionsMayTakeEffectInEitherOrder() {
    add(COMMITTED, 0, 2, new Append(X, 1));
    add(COMMITTED, 1, 3, read(X), new Append(X, 2));
    add(COMMITTED, 4, 5, read(X, 2, 1));
    assertThat(kinds()).isEmpty();
  }

  @Test
  void anUnknownOutcomeMayCommitLateOrNever() {
    add(UNKNOWN, 0, 1, new Append(X, 1));
    add(UNKNOWN, 0, 1, new Append(X, 2));
    add(COMMITTED, 2, 3, read(X));
    add(COMMITTED, 4, 5, read(X, 1));
    assertThat(kinds()).isEmpty();
  }

  @Test
  void theReadsOfUncommittedTransactionsAreIgnored() {
    add(COMMITTED, 0, 1, new Append(X, 1));
    add(ABORTED, 2, 3, read(X, 7));
    add(UNKNOWN, 2, 3, read(X));
    assertThat(kinds()).isEmpty();
  }

  @Test
  void aLostAppendIsDetected() {
    add(COMMITTED, 0, 1, new Append(X, 1));
    add(COMMITTED, 2, 3, read(X));
    assertThat(Checker.check(history))
        .containsExactly(
            new Anomaly(Kind.LOST_APPEND, "T1 read list 0 as [], but T0 had committed 1"));
  }

  @Test
  void aReadOfAnAbortedAppendIsDetected() {
    add(ABORTED, 0, 1, new Append(X, 1));
    add(COMMITTED, 2, 3, read(X, 1));
    assertThat(kinds()).containsExactly(Kind.ABORTED_READ);
  }

  @Test
  void aValueFromAnotherListIsACorruptRead() {
    add(COMMITTED, 0, 1, new Append(Y, 1));
    add(COMMITTED, 2, 3, read(X, 1));
    assertThat(kinds()).containsExactly(Kind.CORRUPT_READ);
  }

  @Test
  void aDuplicateValueIsACorruptRead() {
    add(COMMITTED, 0, 1, new Append(X, 1));
    add(COMMITTED, 2, 3, read(X, 1, 1));
    assertThat(kinds()).containsExactly(Kind.CORRUPT_READ);
  }

  @Test
  void aTransactionThatMisreadsItsOwnAppendsIsDetected() {
    add(COMMITTED, 0, 1, new Append(X, 1), read(X));
    add(COMMITTED, 0, 1, read(Y, 2), new Append(Y, 2));
    assertThat(kinds()).containsExactly(Kind.OWN_APPENDS_MISREAD, Kind.OWN_APPENDS_MISREAD);
  }

  @Test
  void incompatibleHistoriesOfTwoPrimariesAreDetected() {
    add(COMMITTED, 0, 9, new Append(X, 1), read(X, 1));
    add(COMMITTED, 0, 9, new Append(X, 2), read(X, 2));
    assertThat(kinds()).containsExactly(Kind.INCOMPATIBLE_ORDER);
  }

  @Test
  void aWriteCycleIsDetected() {
    add(COMMITTED, 0, 1, new Append(X, 1), new Append(Y, 2));
    add(COMMITTED, 0, 1, new Append(X, 3), new Append(Y, 4));
    add(COMMITTED, 2, 3, read(X, 1, 3), read(Y, 4, 2));
    assertThat(kinds()).containsExactly(Kind.WRITE_CYCLE);
  }

  @Test
  void circularInformationFlowIsDetected() {
    add(COMMITTED, 0, 1, new Append(X, 1), read(Y, 2));
    add(COMMITTED, 0, 1, new Append(Y, 2), read(X, 1));
    assertThat(kinds()).containsExactly(Kind.READ_CYCLE);
  }

  @Test
  void writeSkewIsDetected() {
    add(COMMITTED, 0, 1, read(X), new Append(Y, 1));
    add(COMMITTED, 0, 1, read(Y), new Append(X, 2));
    add(COMMITTED, 2, 3, read(X, 2), read(Y, 1));
    assertThat(kinds()).containsExactly(Kind.ANTI_DEPENDENCY_CYCLE);
  }

  @Test
  void anIntermediateReadIsDetected() {
    add(COMMITTED, 0, 1, new Append(X, 1), new Append(X, 2));
    add(COMMITTED, 0, 1, read(X, 1));
    add(COMMITTED, 2, 3, read(X, 1, 2));
    assertThat(kinds()).containsExactly(Kind.ANTI_DEPENDENCY_CYCLE);
  }

  @Test
  void aPartlyVisibleTransactionWithAnUnknownOutcomeIsDetected() {
    add(UNKNOWN, 0, 1, new Append(X, 1), new Append(Y, 2));
    add(COMMITTED, 2, 3, read(X, 1), read(Y));
    add(COMMITTED, 4, 5, read(Y, 2));
    assertThat(kinds()).containsExactly(Kind.ANTI_DEPENDENCY_CYCLE);
  }

  @Test
  void aStaleReadAfterAnUnrelatedTransactionIsDetected() {
    add(COMMITTED, 0, 1, new Append(X, 1));
    add(COMMITTED, 2, 3, new Append(Y, 2));
    add(COMMITTED, 4, 5, read(X));
    add(COMMITTED, 6, 7, read(X, 1));
    assertThat(Checker.check(history))
        .containsExactly(
            new Anomaly(Kind.REAL_TIME_CYCLE, "T2 -RW-> T0 -REAL_TIME-> T1 -REAL_TIME-> T2"));
  }

  @Test
  void anUnacknowledgedAppendThatWasReadMustNotDisappear() {
    add(UNKNOWN, 0, 1, new Append(X, 1));
    add(COMMITTED, 2, 3, read(X, 1));
    add(COMMITTED, 4, 5, read(X));
    assertThat(kinds()).containsExactly(Kind.REAL_TIME_CYCLE);
  }

  private void add(Outcome outcome, long began, long ended, Access... accesses) {
    history.add(new Transaction(history.size(), outcome, began, ended, List.of(accesses)));
  }

  private static Read read(int key, Integer... values) {
    return new Read(key, List.of(values));
  }

  private List<Kind> kinds() {
    return Checker.check(history).stream().map(Anomaly::kind).toList();
  }
}
