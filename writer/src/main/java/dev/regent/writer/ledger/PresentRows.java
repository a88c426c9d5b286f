package dev.regent.writer.ledger;

import java.util.BitSet;

/** The rows of a run that exist on the final primary, added one id at a time. */
public final class PresentRows {
  private final BitSet ids = new BitSet();
  private long duplicates;
  private long alien;

  /**
   * Adds a row. A repeated id counts as a duplicate. An id outside the range that writers use is
   * counted separately, in {@code alien}.
   */
  public void add(long id) {
    if (id < 1 || id >= Integer.MAX_VALUE) {
      alien++;
    } else if (ids.get((int) id)) {
      duplicates++;
    } else {
      ids.set((int) id);
    }
  }

  BitSet ids() {
    return ids;
  }

  long duplicates() {
    return duplicates;
  }

  long alien() {
    return alien;
  }
}
