package dev.regent.docker.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class LedgerTest {
  private final Ledger ledger = new Ledger();

  @Test
  void anAcknowledgedRowMustBeThereUnlessItsLossWasAccepted() {
    write(1, 1);
    write(1, 1);
    assertThat(ledger.check(1, rows(1))).containsExactly("lost rows: {2}");
    assertThat(ledger.acceptLossAfter(1, 1)).isEqualTo(rows(2));
    assertThat(ledger.check(1, rows())).containsExactly("lost rows: {1}");
  }

  @Test
  void anUnacknowledgedRowMayAppearButMustThenStay() {
    ledger.begin();
    assertThat(ledger.check(1, rows())).isEmpty();
    assertThat(ledger.check(1, rows(1))).isEmpty();
    assertThat(ledger.check(1, rows())).containsExactly("lost rows: {1}");
  }

  @Test
  void aRestoreHasNoLaterRowsAndItsUndoHasThemAgain() {
    write(1, 1);
    write(1, 1);
    write(2, 1);
    ledger.restored(rows(1), 2);
    assertThat(ledger.check(2, rows(1, 2, 3))).containsExactly("surplus rows: {2}");
    assertThat(ledger.check(1, rows(1, 2))).isEmpty();
  }

  @Test
  void anOldPrimaryMayAcknowledgeOnlyWritesThatBeganBeforeItsSuccessorServed() {
    int early = ledger.begin();
    write(1, 2);
    ledger.acknowledge(early, new Ledger.Server(1, 1));
    assertThat(ledger.check(1, rows(1, 2))).isEmpty();
    write(1, 1);
    assertThat(ledger.check(1, rows(1, 2, 3)))
        .singleElement()
        .asString()
        .startsWith("two primaries");
  }

  private void write(long system, long timeline) {
    ledger.acknowledge(ledger.begin(), new Ledger.Server(system, timeline));
  }

  private static BitSet rows(int... ids) {
    return IntStream.of(ids).collect(BitSet::new, BitSet::set, BitSet::or);
  }
}
