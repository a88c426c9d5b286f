package dev.regent.node.instance.wal;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.wal.WalSegment;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Keeps a directory's own WAL through {@code pg_rewind}, which deletes the segments that its source
 * lacks. Recovery begins at the last common checkpoint, which can be {@code max_wal_size} before
 * the promotion, and the new primary need not retain that much.
 *
 * <p>The segments are kept as open files, so an interrupted rewind leaves nothing behind.
 */
public final class OwnWal implements AutoCloseable {
  /**
   * Keeps the crash recovery that {@code pg_rewind} runs from recycling segments. The rewind then
   * replaces the file that has this line.
   */
  private static final String KEEP_ALL = "\nwal_keep_size = '100TB'\n";

  private final Path wal;
  private final Map<String, InputStream> segments = new HashMap<>();

  private OwnWal(Path wal) {
    this.wal = wal;
  }

  /** Has no segments, for a directory that {@code pg_rewind} has already changed. */
  public static OwnWal none(Path directory) {
    return new OwnWal(directory.resolve("pg_wal"));
  }

  /** Opens the segments of a directory that is about to be rewound. */
  public static OwnWal of(Path directory) throws IOException {
    Files.writeString(directory.resolve("postgresql.auto.conf"), KEEP_ALL, CREATE, APPEND);
    OwnWal own = none(directory);
    try {
      for (Path file : Durable.contents(own.wal)) {
        String name = file.toFile().getName();
        if (name.matches("[0-9A-F]{24}")) {
          own.segments.put(name, Files.newInputStream(file));
        }
      }
    } catch (IOException e) {
      own.close();
      throw e;
    }
    return own;
  }

  /**
   * Puts a segment back if it is missing. Call this only for the primary's history: a segment of
   * that history with one of these names was completed before the timelines diverged.
   */
  void restore(WalSegment segment) throws IOException {
    Path file = wal.resolve(segment.name());
    InputStream content = segments.get(segment.name());
    if (content != null && Files.notExists(file)) {
      Files.copy(content, file);
    }
  }

  @Override
  public void close() throws IOException {
    for (InputStream each : segments.values()) {
      each.close();
    }
  }
}
