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
import java.util.HashSet;
import java.util.Set;

/**
 * Rejects a clone or a rewound directory whose replay would damage a database. PostgreSQL logs
 * {@code ALTER DATABASE SET TABLESPACE} and {@code CREATE DATABASE STRATEGY file_copy} as a copy of
 * a folder. Replay repeats the copy with the files that it finds, which may be newer or gone.
 */
final class DatabaseCopies {
  /** The OIDs of the databases that the WAL has copied so far. */
  private final Set<Integer> originals = new HashSet<>();

  private DatabaseCopies() {}

  /** Reads the WAL that has arrived so far, and fails if a database was copied and then changed. */
  static void check(Path directory, Attempt attempt) throws IOException, InterruptedException {
    Position start = BackupLabel.of(directory).start();
    ControlFile control = ControlFile.of(directory);
    WalTail wal = WalTail.ofBackup(directory.resolve("pg_wal"), control, start);
    Lsn end = new Lsn(wal.lastSegment().value() + control.segmentSize());
    DatabaseCopies copies = new DatabaseCopies();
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
          copies.check(record);
          return end.isAfter(wal.lastEnd());
        });
  }

  private void check(WalRecord record) {
    record
        .copiedDatabase()
        .ifPresent(originals::add); // A move changes the database that it copies.
    if (!originals.isEmpty() && originals.contains(record.changedDatabase())) {
      throw new PostgresException(
          ("the database with OID %s was moved to another tablespace, or was changed after CREATE"
                  + " DATABASE had copied it with STRATEGY file_copy. PostgreSQL cannot replay that"
                  + " on files that were read meanwhile, so this member needs a new clone")
              .formatted(Integer.toUnsignedString(record.changedDatabase())));
    }
  }
}
