package dev.regent.node.addon.backup.find;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.Formats;
import dev.regent.node.addon.backup.catalog.WalRange;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.protocol.text.PlainText;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts a transaction ID or the name of a restore point to a position. PostgreSQL's own targets
 * of these kinds would reveal a wrong target only after the whole replay.
 */
public final class TargetLookup {
  /** The name of the restore point that pgBackRest writes whenever it archives the newest WAL. */
  private static final String OWN_POINT = "pgBackRest Archive Check";

  private static final int MAX_LISTED = 10;
  private static final int FIRST_STEP = 4;
  private static final int MAX_STEP = 256;

  private final WalDump dump;
  private final List<WalRange> ranges;

  /** Prepares to search these ranges, which must be sorted oldest first. */
  public TargetLookup(Repository repository, List<WalRange> ranges, Consumer<String> progress) {
    this.dump = new WalDump(repository, progress);
    this.ranges = ranges;
  }

  /** Reads the record of a restore point. Returns empty for one of pgBackRest. */
  static Optional<Event> restorePoint(DumpLine line, RawRecord.Source files) throws IOException {
    RawRecord record = files.read(line.position());
    return Optional.of(record.restorePointName())
        .filter(name -> !name.equals(OWN_POINT))
        .map(
            name ->
                new Event(
                    Event.Kind.RESTORE_POINT,
                    record.restorePointTime(),
                    Optional.empty(),
                    Optional.empty(),
                    List.of(name),
                    0,
                    0,
                    line.position()));
  }

  /** Returns the position of a restore point, and fails unless exactly one has this name. */
  public Lsn restorePoint(String name) throws IOException, InterruptedException {
    List<Event> points = new ArrayList<>();
    for (WalRange range : ranges) {
      dump.read(
          range,
          List.of("XLOG"),
          (line, files) -> {
            if (line.isRestorePoint() && range.contains(line.position())) {
              restorePoint(line, files)
                  .filter(it -> it.names().contains(name))
                  .ifPresent(points::add);
              points.subList(0, Math.max(0, points.size() - MAX_LISTED)).clear();
            }
          });
    }
    if (points.size() == 1) {
      return points.getFirst().position();
    }
    throw new BackupException(
        points.isEmpty()
            ? "the searched WAL has no restore point named \"%s\": regent backup find lists the restore points"
                .formatted(PlainText.of(name))
            : "several restore points are named \"%s\": choose one with %s"
                .formatted(
                    PlainText.of(name),
                    points.stream()
                        .map(
                            it -> "--lsn %s (%s)".formatted(it.position(), Formats.time(it.time())))
                        .collect(Collectors.joining(" or "))));
  }

  /**
   * Returns the position before a transaction took effect, and fails unless it has committed. The
   * search begins with the newest WAL, and ends where the ID was not assigned yet.
   *
   * @param id the ID of the transaction or of a subtransaction. The WAL has only its lower 32 bits
   */
  public Lsn beforeTransaction(long id) throws IOException, InterruptedException {
    Transaction transaction = new Transaction((int) id);
    for (WalRange range : ranges.reversed()) {
      long last = range.last();
      long first = last + 1;
      for (long step = FIRST_STEP; first > range.first() && !transaction.isSettled(); ) {
        first = Math.max(range.first(), first - step);
        transaction.read(
            range.startingAt(range.segment(first).start()).endingAt(range.segment(last).end()));
        // The parts overlap, because a record may span two segments. If a DROP DATABASE began
        // before this part, its end is read again.
        last = transaction.end == null ? first : last;
        step = Math.min(2 * step, MAX_STEP);
      }
    }
    if (transaction.end == null) {
      throw new BackupException(
          ("the searched WAL has no commit of transaction %d: it is still open or prepared, changed"
                  + " nothing, was ended by a crash, or is older. regent backup find lists transaction IDs")
              .formatted(id));
    } else if (transaction.end.isAbort()) {
      throw new BackupException(
          "transaction %d was rolled back at %s, so it changed nothing: regent backup find lists committed transactions"
              .formatted(id, Formats.time(transaction.end.time())));
    }
    if (!transaction.isSettled()) {
      dump.progress()
          .accept(
              "Warning: this DROP DATABASE began before the searched WAL, so the restore may lack the database. Omit --since, or restore an earlier time.");
    }
    return transaction.drop.map(DatabaseDrops.Drop::position).orElse(transaction.end.position());
  }

  /** What the WAL that was read so far says about one transaction. */
  private final class Transaction {
    private static final String NEXT_ID = "RUNNING_XACTS nextXid ";

    final int id;
    @Nullable DumpLine end;
    Optional<DatabaseDrops.Drop> drop = Optional.empty();
    boolean wasUnassigned;

    Transaction(int id) {
      this.id = id;
    }

    boolean isSettled() {
      return end == null ? wasUnassigned : drop.stream().allMatch(DatabaseDrops.Drop::isComplete);
    }

    void read(WalRange part) throws IOException, InterruptedException {
      DatabaseDrops drops = new DatabaseDrops();
      String text = Integer.toUnsignedString(id);
      // Most records belong to Heap, and only the beginning of a DROP DATABASE is among them.
      boolean readsHeap = drop.isPresent();
      dump.read(
          part,
          List.of("Transaction", "Database", readsHeap ? "Heap" : "Standby"),
          (line, files) -> {
            drops.read(line);
            if (line.isCommit() || line.isAbort()) {
              Optional<DatabaseDrops.Drop> own = drops.end(line.transaction());
              line.forEachItem("; subxacts:", it -> end = it.equals(text) ? line : end);
              if (line.endedTransaction() == id) {
                end = line;
                drop = own;
              }
            } else if (line.isOf("Standby ") && line.does(NEXT_ID)) {
              // The difference is signed, because transaction IDs wrap around.
              wasUnassigned |= id - line.numberAfter(NEXT_ID) >= 0;
            }
          });
      if (drop.isPresent() && !readsHeap) {
        read(part);
      }
    }
  }
}
