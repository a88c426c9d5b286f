package dev.regent.node.instance.copy;

import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.wal.WalRecord;
import dev.regent.node.postgres.wal.WalTail;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Rejects a clone or a rewound directory whose replay would damage a database. PostgreSQL logs
 * {@code ALTER DATABASE SET TABLESPACE} and {@code CREATE DATABASE STRATEGY file_copy} as a copy of
 * a folder. Replay repeats the copy with the files that it finds, which may be newer or gone.
 */
final class DatabaseCopies {
  /** The OIDs of the copies of each database that has not changed since it was copied. */
  private final Map<Integer, Set<Integer>> copies = new HashMap<>();

  /** The OIDs of the copies whose original has changed, and that were not dropped again. */
  private final Set<Integer> damaged = new HashSet<>();

  private DatabaseCopies() {}

  /** Reads the WAL that has arrived so far, and fails if a database was copied and then changed. */
  static void check(Path directory, Attempt attempt) throws IOException, InterruptedException {
    Position start = BackupLabel.of(directory).start();
    ControlFile control = ControlFile.of(directory);
    WalTail wal = WalTail.ofBackup(directory.resolve("pg_wal"), control, start);
    Lsn end = new Lsn(wal.lastSegment().value() + control.segmentSize());
    DatabaseCopies found = new DatabaseCopies();
    attempt.begin(
        new Attempt.Step(
            "checking WAL",
            false,
            () -> wal.lastEnd().bytesAfter(start.lsn()),
            () -> end.bytesAfter(start.lsn())));
    wal.read(
        start.lsn(),
        record -> {
          attempt.requireWanted();
          found.note(record);
          return end.isAfter(wal.lastEnd());
        });
    if (!found.damaged.isEmpty()) {
      throw rejection(found.damaged.iterator().next());
    }
  }

  private void note(WalRecord record) {
    Optional<Integer> original = record.copiedDatabase();
    if (original.isEmpty() && copies.isEmpty() && damaged.isEmpty()) {
      return;
    }
    int changed = record.changedDatabase();
    if (original.isPresent() && original.get() == changed) {
      throw rejection(changed); // A move deletes the original before it logs that.
    }
    damaged.addAll(copies.getOrDefault(changed, Set.of()));
    copies.remove(changed);
    if (original.isPresent() && damaged.contains(original.get())) {
      damaged.add(changed);
    } else if (original.isPresent()) {
      copies.computeIfAbsent(original.get(), it -> new HashSet<>()).add(changed);
    } else if (record.deletesDatabase()) {
      damaged.remove(changed);
      copies.values().forEach(it -> it.remove(changed));
    }
  }

  private static PostgresException rejection(int database) {
    return new PostgresException(
        ("the database with OID %s was moved to another tablespace, or was created with STRATEGY"
                + " file_copy from a template that has changed since. PostgreSQL cannot replay that"
                + " on newer files, so this member needs a new clone. Until that is complete, move"
                + " no database, and create databases with STRATEGY wal_log")
            .formatted(Integer.toUnsignedString(database)));
  }
}
