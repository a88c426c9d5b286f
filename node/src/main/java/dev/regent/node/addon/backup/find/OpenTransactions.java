package dev.regent.node.addon.backup.find;

import dev.regent.node.addon.backup.find.DumpLine.RelationFile;
import dev.regent.node.runtime.BoundedMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * What each transaction and subtransaction has done to each file until it ends. If too many are
 * open, subtransactions are merged into their transaction, and at last those that have been idle
 * for longest are forgotten. Not thread-safe.
 */
final class OpenTransactions {
  private static final int MAX_ENTRIES = 30_000;
  private static final int MAX_TRANSACTIONS = 5000;

  private final LinkedHashMap<Integer, Map<RelationFile, Work>> open =
      new LinkedHashMap<>(16, 0.75f, true);
  private int entries;
  private boolean isExact = true;

  /** The last subtransaction in each transaction's latest assignment, which precedes its work. */
  private final BoundedMap<Integer, Integer> lastAssigned = new BoundedMap<>(MAX_TRANSACTIONS);

  /** What a transaction has done to one file. */
  static final class Work {
    long deleted;
    long updated;
    boolean isCreated;

    Work add(Work other) {
      deleted += other.deleted;
      updated += other.updated;
      isCreated |= other.isCreated;
      return this;
    }
  }

  Work of(int transaction, RelationFile file) {
    Map<RelationFile, Work> own = open.computeIfAbsent(transaction, it -> HashMap.newHashMap(1));
    Work work = own.get(file);
    if (work == null) {
      work = new Work();
      own.put(file, work);
      for (entries++; entries > MAX_ENTRIES; isExact = false) {
        entries -= open.pollFirstEntry().getValue().size();
      }
    }
    return work;
  }

  /**
   * Reads the record that names the transaction of every 64 subtransactions. Merged work still
   * counts if its subtransaction is rolled back later, so it is merged only to save memory.
   */
  void assign(DumpLine assignment) {
    int top = assignment.numberAfter("ASSIGNMENT xtop ");
    if (entries > MAX_ENTRIES / 2) {
      isExact = false;
      assignment.forEachItem(
          ": subxacts:",
          id -> {
            Integer previous = lastAssigned.putLast(top, Integer.parseUnsignedInt(id));
            if (previous != null) {
              remove(previous).forEach((file, work) -> of(top, file).add(work));
            }
          });
    }
  }

  /** Removes and returns the work of a transaction, together with that of its subtransactions. */
  Map<RelationFile, Work> end(DumpLine end) {
    Map<RelationFile, Work> all = remove(end.endedTransaction());
    end.forEachItem(
        "; subxacts:",
        id ->
            remove(Integer.parseUnsignedInt(id))
                .forEach((file, work) -> all.merge(file, work, Work::add)));
    return all;
  }

  private Map<RelationFile, Work> remove(int transaction) {
    Map<RelationFile, Work> own = open.remove(transaction);
    entries -= own == null ? 0 : own.size();
    return own == null ? new HashMap<>() : own;
  }

  /** Whether all counts are correct for the WAL that was read. */
  boolean isExact() {
    return isExact;
  }
}
