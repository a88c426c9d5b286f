package dev.regent.node.instance.wal;

import dev.regent.node.instance.process.FileCommand;
import dev.regent.node.postgres.programs.ProgramFailedException;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.node.postgres.wal.WalSegment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** A place from which WAL files can be copied: the archive, or another member's {@code pg_wal}. */
interface WalSource {
  /** The non-empty history files of all timelines above this one, by timeline. */
  Map<Integer, String> historiesAfter(int timeline) throws Exception;

  /**
   * Copies a segment, and returns whether this source has it.
   *
   * @param to a path relative to the data directory, as a {@code restore_command} expects
   */
  boolean copy(WalSegment segment, Path to) throws Exception;

  /** Another member, whose PostgreSQL server may be in recovery. */
  record Member(Path data, RemoteFiles files) implements WalSource {
    @Override
    public Map<Integer, String> historiesAfter(int timeline) throws SQLException {
      Map<Integer, String> found = new HashMap<>();
      for (RemoteFiles.Entry entry : files.list("pg_wal")) {
        if (entry.name().matches("[0-9A-F]{8}[.]history") && entry.size() > 0) {
          int number = Integer.parseUnsignedInt(entry.name(), 0, 8, 16);
          if (number > timeline) {
            byte[] text = files.read("pg_wal/" + entry.name());
            found.put(number, new String(text, StandardCharsets.UTF_8));
          }
        }
      }
      return found;
    }

    @Override
    public boolean copy(WalSegment segment, Path to) throws SQLException, IOException {
      String file = "pg_wal/" + segment.name();
      return files.copyFile(file, segment.size(), data.resolve(to), () -> {}) == segment.size();
    }
  }

  /** The WAL archive, which is read with the operator's {@code restore_command}. */
  final class Archive implements WalSource {
    /**
     * The timeout until the archive has delivered its first file. It is short, because the archive
     * may have been lost together with the primary.
     */
    private static final Duration FIRST_FILE_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration FILE_TIMEOUT = Duration.ofMinutes(2);
    private static final Path HISTORY = Path.of("pg_wal", "regent.fetched-history");

    private final FileCommand command;
    private Duration timeout = FIRST_FILE_TIMEOUT;

    Archive(FileCommand command) {
      this.command = command;
    }

    /** Like PostgreSQL, this looks for history files up to the first one that is missing. */
    @Override
    public Map<Integer, String> historiesAfter(int timeline)
        throws IOException, InterruptedException {
      Map<Integer, String> found = new HashMap<>();
      Path file = command.data().resolve(HISTORY);
      try {
        for (int next = timeline + 1; restore(Timelines.nameOf(next), HISTORY); next++) {
          if (Files.size(file) > 0) {
            found.put(next, Files.readString(file));
          }
        }
      } finally {
        Files.deleteIfExists(file);
      }
      return found;
    }

    @Override
    public boolean copy(WalSegment segment, Path to) throws IOException, InterruptedException {
      return restore(segment.name(), to)
          && Files.size(command.data().resolve(to)) == segment.size();
    }

    /**
     * Runs {@code restore_command}, and returns whether it delivered the file. Throws an exception
     * if the command times out. Any other failure counts as a missing file, because the exit status
     * does not distinguish a missing file from an error.
     */
    private boolean restore(String name, Path to) throws IOException, InterruptedException {
      Files.deleteIfExists(command.data().resolve(to));
      try {
        command.run(timeout, to, name);
      } catch (ProgramFailedException e) {
        return false;
      }
      timeout = FILE_TIMEOUT;
      return Files.exists(command.data().resolve(to));
    }
  }
}
