package dev.regent.node.instance.copy;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.postgres.directory.Tablespaces;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.node.postgres.wal.WalTail;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes the large files and the WAL of a running clone regularly, and lists them, so that the
 * clone can continue after a reboot. Anything else may have holes after a power cut.
 */
final class FlushedFiles {
  private static final Logger LOG = LoggerFactory.getLogger(FlushedFiles.class);
  private static final Duration INTERVAL = Duration.ofMinutes(2);

  /** Only files of this size are listed, and only this many, so that the list fits in the heap. */
  private static final long LARGE = 4L << 20;

  private static final int MAX_FILES = 50_000;

  private static final String SEGMENT = "[0-9A-F]{24}";

  /** The list begins with this word, or with the first segment that may not be on disk. */
  private static final String DURABLE = "durable";

  private static final Pattern FILE = Pattern.compile("(?m)^(\\d{1,18}) (/.*)$");

  private final SideFolder side;
  private final Path wal;
  private Map<String, Long> lengths = Map.of();

  /** All segments before this one are on disk. */
  private String firstUnflushed = "";

  private @Nullable Thread thread;
  private volatile @Nullable IOException failure;

  FlushedFiles(SideFolder side) {
    this.side = side;
    this.wal = side.clone.resolve("pg_wal");
  }

  /**
   * Calls {@link #flush} until this object is closed.
   *
   * @param isWalDurable whether each further segment is flushed before it appears in the clone
   */
  FlushedFiles flushRegularly(boolean isWalDurable) {
    thread = Threads.platform("clone-flush", () -> run(isWalDurable));
    return this;
  }

  private void run(boolean isWalDurable) {
    try {
      while (true) {
        Deadline.pause(INTERVAL);
        tryToFlush(isWalDurable);
      }
    } catch (InterruptedException e) {
      // The copy has ended.
    } catch (IOException e) {
      failure = e;
    }
  }

  private void tryToFlush(boolean isWalDurable) throws IOException {
    try {
      flush(isWalDurable);
    } catch (NoSuchFileException | ClosedByInterruptException e) {
      LOG.debug("cannot flush the clone now", e);
    } catch (IOException e) {
      side.cloneState.remove();
      throw e;
    }
  }

  /** Linux reports a failed write only once, so the final flush would not notice it. */
  void requireNoFailure() throws IOException {
    IOException failed = failure;
    if (failed != null) {
      throw new IOException("cannot write the clone to disk", failed);
    }
  }

  /** Flushes what has been copied so far, and replaces the list. */
  void flush(boolean isWalDurable) throws IOException {
    Map<String, Long> flushed = new HashMap<>();
    forEachFile(
        file -> {
          long length = file.toFile().length();
          if (length >= LARGE && flushed.size() < MAX_FILES) {
            if (length != lengths.getOrDefault(file.toString(), 0L)) {
              Durable.syncFile(file);
            }
            flushed.put(file.toString(), length);
          }
        });
    String newest = flushWal();
    Durable.syncFile(side.clone.resolve(BackupLabel.FILE));
    Durable.syncFolder(side.clone);
    write(isWalDurable ? DURABLE : newest, flushed);
    lengths = flushed;
    firstUnflushed = newest;
  }

  private void write(String firstLine, Map<String, Long> files) throws IOException {
    StringBuilder list = new StringBuilder(firstLine);
    files.forEach((file, length) -> list.append('\n').append(length).append(' ').append(file));
    side.cloneFlushed.set(list.toString());
  }

  /** Returns the name of the segment that may still be incomplete. */
  private String flushWal() throws IOException {
    String newest =
        Folders.names(wal)
            .filter(name -> name.matches(SEGMENT))
            .max(String::compareTo)
            .orElseThrow(() -> new NoSuchFileException(wal + " has no segment"));
    for (Path file : Folders.list(wal)) {
      String name = file.toFile().getName();
      if (name.endsWith(".history")
          || (name.matches(SEGMENT) && name.compareTo(firstUnflushed) >= 0)) {
        Durable.syncFile(file);
      }
    }
    Durable.syncFolder(wal);
    return newest;
  }

  /**
   * Deletes the data that a reboot may have damaged, and returns whether the clone can continue.
   * The source may have removed WAL that arrived after the last flush, so that WAL is kept as far
   * as its checksums are right.
   */
  boolean discardUnflushed(Session source) throws SQLException, IOException {
    String list = side.cloneFlushed.text().orElse("");
    String newest = list.lines().findFirst().orElse("");
    if (!newest.matches(SEGMENT + "|" + DURABLE)) {
      return false;
    }
    Map<String, Long> flushed = new HashMap<>();
    for (Matcher line = FILE.matcher(list); line.find(); ) {
      flushed.put(line.group(2), Long.parseLong(line.group(1)));
    }
    forEachFile(file -> truncate(file, flushed.getOrDefault(file.toString(), 0L)));
    // A file that the reboot has lost is copied again, and is then not on disk.
    flushed.replaceAll((file, length) -> Math.min(length, Path.of(file).toFile().length()));
    write(newest, flushed);
    Durable.delete(side.cloneNotes); // It may describe pages that are now copied again.
    if (!newest.equals(DURABLE)) {
      truncateWal(source, newest);
    }
    return true;
  }

  private static void truncate(Path file, long length) throws IOException {
    if (length == 0) {
      Files.delete(file);
    } else {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        // An attempt that continues writes the last chunk again.
        channel.truncate(length - length % RemoteFiles.CHUNK);
      }
    }
  }

  private void truncateWal(Session source, String firstName) throws SQLException, IOException {
    List<String> sizes =
        source
            .rows("select wal_block_size, bytes_per_wal_segment from pg_control_init()")
            .getFirst();
    int blockSize = Integer.parseInt(sizes.get(0));
    WalSegment unflushed = WalSegment.named(firstName, Integer.parseInt(sizes.get(1)));
    Position start = BackupLabel.of(side.clone).start();
    Lsn end =
        WalTail.ofBackup(wal, blockSize, unflushed.size(), start).end(unflushed.start()).lsn();
    String last = WalSegment.at(start.timeline(), end, unflushed.size()).name();
    for (Path file : Durable.contents(wal)) {
      String name = file.toFile().getName();
      // This includes the mark that the last segment is complete.
      if (name.matches(SEGMENT + ".*") && name.compareTo(last) > 0) {
        Files.delete(file);
      }
    }
  }

  /** Visits the files that a continuing clone would use without reading them. */
  private void forEachFile(Folders.Visitor visitor) throws IOException {
    List<Path> folders = new ArrayList<>(side.tablespaces.listed());
    Stream.of("base", "global", Tablespaces.FOLDER).map(side.clone::resolve).forEach(folders::add);
    for (Path folder : folders) {
      visit(folder, visitor);
    }
  }

  private static void visit(Path entry, Folders.Visitor visitor) throws IOException {
    if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
      Folders.forEach(entry, each -> visit(each, visitor));
    } else if (Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS)) {
      visitor.visit(entry);
    }
  }

  void close() {
    Thread flusher = thread;
    if (flusher != null) {
      flusher.interrupt();
      Deadline.despiteInterrupts(() -> flusher.join(Duration.ofDays(1)));
    }
  }
}
