package dev.regent.docker.operations;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The rows that clients have been promised. An upgrade or a restore creates a new database system,
 * and a rollback returns to the former one, so the ledger keeps the rows of each system apart.
 */
final class Ledger {
  /** The server that has acknowledged a write. */
  record Server(long system, long timeline) {}

  /** The newest timeline of a system, and the last write that began before it was seen. */
  private record Newest(long timeline, int since) {}

  private final Map<Long, BitSet> promised = new HashMap<>();
  private final Map<Long, Newest> newest = new HashMap<>();
  private final BitSet unknown = new BitSet();
  private final List<String> violations = new ArrayList<>();
  private int lastId;

  /** Returns the id for a new write, whose outcome is unknown until it is acknowledged. */
  synchronized int begin() {
    unknown.set(++lastId);
    return lastId;
  }

  synchronized int lastId() {
    return lastId;
  }

  synchronized void acknowledge(int id, Server server) {
    unknown.clear(id);
    rowsOf(server.system()).set(id);
    Newest known = newest.get(server.system());
    if (known == null || server.timeline() > known.timeline()) {
      newest.put(server.system(), new Newest(server.timeline(), lastId));
    } else if (server.timeline() < known.timeline() && id > known.since()) {
      violations.add("two primaries: %s acknowledged row %d after %s".formatted(server, id, known));
    }
  }

  synchronized void upgraded(long from, long to) {
    rowsOf(to).or(rowsOf(from));
  }

  synchronized void restored(BitSet rows, long system) {
    rowsOf(system).or(rows);
  }

  /** Records that the operator has accepted the loss of the later rows, and returns them. */
  synchronized BitSet acceptLossAfter(int id, long system) {
    BitSet lost = (BitSet) rowsOf(system).clone();
    lost.clear(0, id + 1);
    rowsOf(system).andNot(lost);
    unknown.or(lost);
    return lost;
  }

  /** Returns what is wrong with these rows. A row that was seen once must stay from then on. */
  synchronized List<String> check(long system, BitSet present) {
    List<String> problems = new ArrayList<>(violations);
    BitSet lost = without(rowsOf(system), present);
    BitSet surplus = without(without(present, rowsOf(system)), unknown);
    if (!lost.isEmpty()) {
      problems.add("lost rows: " + lost);
    }
    if (!surplus.isEmpty()) {
      problems.add("surplus rows: " + surplus);
    }
    rowsOf(system).or(present);
    return problems;
  }

  static BitSet without(BitSet rows, BitSet others) {
    BitSet rest = (BitSet) rows.clone();
    rest.andNot(others);
    return rest;
  }

  /** Returns the ids in the output of psql or pg_dump, which has one on each line. */
  static BitSet parse(String output) {
    BitSet rows = new BitSet();
    output.lines().filter(line -> line.matches("\\d+")).map(Integer::valueOf).forEach(rows::set);
    return rows;
  }

  private BitSet rowsOf(long system) {
    return promised.computeIfAbsent(system, key -> new BitSet());
  }
}
