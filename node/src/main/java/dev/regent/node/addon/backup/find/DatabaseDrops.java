package dev.regent.node.addon.backup.find;

import dev.regent.node.runtime.BoundedMap;
import dev.regent.protocol.values.Lsn;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds where each {@code DROP DATABASE} began. That statement marks the database as invalid long
 * before its commit, by overwriting the row that it deletes afterwards.
 */
final class DatabaseDrops {
  private static final int MAX_REMEMBERED = 10_000;

  /** Matches the location of a row in a shared catalog. */
  private static final Pattern ROW =
      Pattern.compile("\\boff:? (\\d+).*blkref #0: rel \\d+/0/(\\d+ blk \\d+)");

  private final BoundedMap<String, Lsn> overwritten = new BoundedMap<>(MAX_REMEMBERED);
  private final BoundedMap<Integer, Lsn> beginnings = new BoundedMap<>(MAX_REMEMBERED);
  private final BoundedMap<Integer, Drop> drops = new BoundedMap<>(MAX_REMEMBERED);

  /**
   * A dropped database.
   *
   * @param position the first record of the statement that has an effect without a commit
   * @param isComplete false if the statement began before the WAL that was read
   */
  record Drop(int database, Lsn position, boolean isComplete) {}

  void read(DumpLine line) {
    if (line.isOf("Database ") && line.does("DROP ") && line.transaction() != 0) {
      String text = line.text().strip();
      Lsn beginning = beginnings.remove(line.transaction());
      drops.putIfAbsent(
          line.transaction(),
          new Drop(
              DumpLine.number(text, text.lastIndexOf('/') + 1, text.length()),
              beginning == null ? line.position() : beginning,
              beginning != null));
    } else if (line.isOf("Heap ") && line.hasSharedBlock()) {
      Matcher row = ROW.matcher(line.text());
      String key = row.find() ? row.group(2) + " " + row.group(1) : "";
      if (line.does("INPLACE")) {
        overwritten.putLast(key, line.position());
      } else if (line.does("DELETE") && overwritten.containsKey(key)) {
        beginnings.putLast(line.transaction(), overwritten.remove(key));
      }
    }
  }

  /** Returns the database that an ending transaction has dropped. */
  Optional<Drop> end(int transaction) {
    return Optional.ofNullable(drops.isEmpty() ? null : drops.remove(transaction));
  }
}
