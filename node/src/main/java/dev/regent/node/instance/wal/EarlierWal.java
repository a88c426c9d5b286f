package dev.regent.node.instance.wal;

import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.wal.WalSegment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.SQLException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Fetches old WAL segments from the primary for {@code pg_rewind}. To find the last common
 * checkpoint, {@code pg_rewind} reads the local WAL backwards from the point where the timelines
 * diverged. The local server may already have removed those segments, but the new primary keeps
 * them.
 */
public final class EarlierWal {
  private static final Pattern MISSING =
      Pattern.compile("could not open file \"[^\"]*/pg_wal/([0-9A-F]{24})\": No such file");

  private final Session primary;
  private final WalStream stream;
  private final Path copy;

  /**
   * How many segments the next call fetches. The number doubles with each call, because {@code
   * pg_rewind} reports only one missing segment per run.
   */
  private int segments = 1;

  public EarlierWal(Session primary, WalStream stream, Path copy) {
    this.stream = stream;
    this.primary = primary;
    this.copy = copy;
  }

  /**
   * Fetches the segment that a failed {@code pg_rewind} did not find, and some before it.
   *
   * @return false if no segment was missing, or the primary does not have it either
   */
  public boolean fetch(String output) throws IOException, InterruptedException, SQLException {
    Matcher missing = MISSING.matcher(output);
    if (!missing.find()) {
      return false;
    }
    WalSegment segment = WalSegment.named(missing.group(1), ControlFile.of(copy).segmentSize());
    RemoteFiles files = new RemoteFiles(primary);
    for (int fetched = 0; fetched < segments; fetched++) {
      try {
        Path wal = copy.resolve("pg_wal");
        Optional<Path> received = stream.find(segment);
        if (received.isPresent()) {
          Files.copy(
              received.get(), wal.resolve(segment.name()), StandardCopyOption.REPLACE_EXISTING);
        } else {
          new WalCopy(files, wal, segment).copyThrough(segment.end());
        }
      } catch (PostgresException e) {
        return fetched > 0;
      }
      segment = segment.previous();
    }
    segments *= 2;
    return true;
  }
}
