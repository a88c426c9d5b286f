package dev.regent.node.instance.copy;

import static dev.regent.node.instance.copy.PageChecksums.PAGE;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.text.BoundedLines;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Examines each large table file of a clone as soon as the next file appears, while its pages are
 * still in the kernel's cache. It lists how many leading pages are plausible, so that {@link
 * CloneComparison} need not read them from disk. A file that this class misses is read there.
 */
final class CopiedPages {
  private static final Logger LOG = LoggerFactory.getLogger(CopiedPages.class);

  /** Only files of this size are listed, and only this many, so that the list fits in the heap. */
  private static final long LARGE = 4L << 20;

  private static final int MAX_FILES = 50_000;

  private static final Pattern MAIN_FORK = Pattern.compile("\\d{1,10}(\\.\\d{1,9})?");
  private static final Pattern FILE = Pattern.compile("(\\S+) (\\d{1,9}) (\\d{1,18});");
  private static final Pattern BACKUP = Pattern.compile("backup of (\\S+) from (\\d{1,18});");

  private final Path clone;
  private final Path list;
  private final ByteBuffer buffer = ByteBuffer.allocate(RemoteFiles.CHUNK);
  private @Nullable WatchService events;
  private @Nullable Thread thread;

  /**
   * The beginning of a file in which every page is initialized and has a valid header.
   *
   * @param newest the highest LSN of these pages
   */
  record Prefix(long pages, Lsn newest) {}

  /**
   * What a clone has left for the comparison.
   *
   * @param start where the backup began
   * @param files the prefixes, by the file's path in the data directory
   */
  record Notes(String source, Lsn start, Map<String, Prefix> files) {
    /** Reads the list. A line that a crash has damaged is ignored. */
    static Notes read(Path list) throws IOException {
      Map<String, Prefix> files = new HashMap<>();
      // If the start is unknown, every old page counts as one that the backup should have copied.
      Notes notes = new Notes("the source", new Lsn(Long.MAX_VALUE), files);
      try (BoundedLines lines = new BoundedLines(Files.newInputStream(list))) {
        for (String line = lines.next(); line != null; line = lines.next()) {
          Matcher backup = BACKUP.matcher(line);
          Matcher file = FILE.matcher(line);
          if (backup.matches()) {
            notes = new Notes(backup.group(1), new Lsn(Long.parseLong(backup.group(2))), files);
          } else if (file.matches() && files.size() < MAX_FILES) {
            Lsn newest = new Lsn(Long.parseLong(file.group(3)));
            files.put(file.group(1), new Prefix(Long.parseLong(file.group(2)), newest));
          }
        }
      }
      return notes;
    }
  }

  private CopiedPages(SideFolder side) {
    this.clone = side.clone;
    this.list = side.cloneNotes;
  }

  /** Watches the clone until it is closed. Does nothing if there is no old data to compare. */
  static CopiedPages watch(SideFolder side) {
    CopiedPages pages = new CopiedPages(side);
    if (Files.exists(side.data.resolve("base")) || Files.exists(side.rewind.resolve("base"))) {
      try {
        WatchService events = side.clone.getFileSystem().newWatchService();
        pages.events = events;
        OwnerOnly.makeFolder(side.clone);
        pages.register(side.clone, events);
        pages.thread = Threads.platform("copied-pages", () -> pages.follow(events));
      } catch (IOException e) {
        LOG.debug("cannot watch the clone, so its tables will be read again", e);
      }
    }
    return pages;
  }

  static boolean isMainFork(Path file) {
    return MAIN_FORK.matcher(file.toFile().getName()).matches();
  }

  static void noteBackup(SideFolder side, MemberId source, Lsn start) throws IOException {
    append(side.cloneNotes, "\nbackup of %s from %d;".formatted(source, start.value()));
    // Without this file, the old directory would not wait for the comparison.
    Durable.syncFile(side.cloneNotes);
  }

  private void register(Path folder, WatchService events) throws IOException {
    folder.register(events, StandardWatchEventKinds.ENTRY_CREATE);
    Path base = clone.resolve("base");
    if (folder.equals(clone) && Files.isDirectory(base)) {
      register(base, events);
    } else if (folder.equals(base)) {
      for (Path database : Folders.list(base, "[0-9]*")) {
        register(database, events);
      }
    }
  }

  private void follow(WatchService events) {
    Path base = clone.resolve("base");
    Optional<Path> previous = Optional.empty();
    try {
      while (true) {
        WatchKey key = events.take();
        for (WatchEvent<?> event : key.pollEvents()) {
          if (event.context() instanceof Path name && key.watchable() instanceof Path folder) {
            Path created = folder.resolve(name);
            if (created.equals(base) || folder.equals(base)) {
              register(created, events);
            }
            if (previous.isPresent()) {
              examine(previous.get());
            }
            previous = Optional.of(created).filter(CopiedPages::isMainFork);
          }
        }
        key.reset();
      }
    } catch (ClosedWatchServiceException | InterruptedException e) {
      // The copy has ended.
    } catch (IOException e) {
      LOG.debug("cannot examine the clone, so its tables will be read again", e);
    }
  }

  private void examine(Path file) throws IOException {
    if (file.toFile().length() < LARGE || !Files.isRegularFile(file)) {
      return;
    }
    long pages = 0;
    Lsn newest = Lsn.ZERO;
    try (FileChannel channel = FileChannel.open(file)) {
      boolean isPlausible = true;
      while (isPlausible && channel.read(buffer.clear(), pages * PAGE) >= PAGE) {
        for (int at = 0; isPlausible && at + PAGE <= buffer.position(); at += PAGE) {
          ByteBuffer page = buffer.slice(at, PAGE).order(ByteOrder.nativeOrder());
          isPlausible = !PageChecksums.isNew(page) && PageChecksums.isValid(page, 0, false);
          if (isPlausible) {
            newest = Lsn.max(newest, PageChecksums.lsn(page, 0));
            pages++;
          }
        }
      }
    }
    append(list, "%s %d %d;".formatted(clone.relativize(file), pages, newest.value()));
  }

  private static void append(Path list, String line) throws IOException {
    Files.writeString(list, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  void close() {
    Thread follower = thread;
    try {
      if (events != null) {
        events.close();
      }
    } catch (IOException e) {
      // The interrupt also ends the thread.
    }
    if (follower != null) {
      follower.interrupt();
      Deadline.despiteInterrupts(() -> follower.join(Duration.ofMinutes(1)));
    }
  }
}
