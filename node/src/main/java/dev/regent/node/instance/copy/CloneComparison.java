package dev.regent.node.instance.copy;

import static dev.regent.node.instance.copy.PageChecksums.PAGE;

import dev.regent.node.postgres.directory.Tablespaces;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Looks for a table that is damaged or lost in a clone, but not in the directory that the clone has
 * replaced. A base backup verifies no page whose LSN seems recent, and a page that was overwritten
 * at random almost always has such an LSN. Nor does it notice a missing, truncated or zeroed file.
 * The clone's server is running, so a suspect file is examined again after a checkpoint.
 */
final class CloneComparison {
  private static final ByteBuffer ZEROS = ByteBuffer.allocate(PAGE).asReadOnlyBuffer();

  /** This many suspect files share a checkpoint. */
  private static final int MAX_SUSPECTS = 100;

  // These follow PageHeaderData in PostgreSQL's bufpage.h, and visibilitymap.c.
  private static final int LOWER = 12;
  private static final int SPECIAL = 16;
  private static final int HEADER = 24;
  private static final int BLOCKS_IN_A_MAP_BYTE = 4;

  private final Path old;
  private final Path copy;
  private final CopiedPages.Notes notes;
  private final Server server;
  private final List<String> suspects = new ArrayList<>();
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong all = new AtomicLong();
  private Lsn walEnd = Lsn.ZERO;

  /** The server that runs in the clone. */
  interface Server {
    /** The position that the LSN of no intact page exceeds. */
    Lsn walEnd() throws SQLException;

    long pagesInAFile() throws SQLException;

    /** Whether the catalog has a relation whose first file has this path. */
    boolean hasRelation(String file) throws SQLException;

    /** Writes all changes up to now to the files. */
    void checkpoint() throws InterruptedException;
  }

  CloneComparison(Path old, Path copy, CopiedPages.Notes notes, Server server) {
    this.old = old;
    this.copy = copy;
    this.notes = notes;
    this.server = server;
  }

  /** Returns the first such file, relative to the data directory. */
  Optional<String> damagedFile(Attempt attempt) throws Exception {
    attempt.begin(new Attempt.Step("comparing the old data", false, done::get, all::get));
    walEnd = server.walEnd();
    find(
        name -> {
          all.addAndGet((oldPages(name) - checkedPages(name)) * PAGE);
          return Optional.empty();
        });
    Optional<String> found =
        find(
            name -> {
              attempt.requireWanted();
              if (isWorse(name)) {
                suspects.add(name);
              }
              done.addAndGet((oldPages(name) - checkedPages(name)) * PAGE);
              return suspects.size() < MAX_SUSPECTS ? Optional.empty() : confirmed();
            });
    return found.isPresent() || suspects.isEmpty() ? found : confirmed();
  }

  private Optional<String> confirmed() throws Exception {
    server.checkpoint();
    for (String name : suspects) {
      if (isWorse(name)) {
        return Optional.of(name);
      }
    }
    suspects.clear();
    return Optional.empty();
  }

  private interface Search {
    Optional<String> at(String name) throws Exception;
  }

  /** Visits the old directory's table files, because the clone may lack any of them. */
  private Optional<String> find(Search search) throws Exception {
    Deque<Path> folders = new ArrayDeque<>();
    List.of("global", "base", Tablespaces.FOLDER).forEach(top -> folders.add(old.resolve(top)));
    while (!folders.isEmpty()) {
      Path folder = folders.remove();
      boolean hasTables = folder.endsWith("global") || isDatabase(folder);
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
        for (Path entry : entries) {
          if (!hasTables && old.relativize(entry).getNameCount() <= 4) {
            folders.add(entry);
          } else if (hasTables && CopiedPages.isMainFork(entry)) {
            Optional<String> found = search.at(old.relativize(entry).toString());
            if (found.isPresent()) {
              return found;
            }
          }
        }
      } catch (NoSuchFileException | NotDirectoryException | AccessDeniedException e) {
        // The old directory may be damaged in any way.
      }
    }
    return Optional.empty();
  }

  private boolean isDatabase(Path folder) {
    return old.relativize(folder).toString().matches("(base|pg_tblspc/\\d+/[^/]+)/\\d{1,10}");
  }

  private long oldPages(String name) {
    return Math.ceilDiv(old.resolve(name).toFile().length(), PAGE);
  }

  /** How many leading pages were plausible when they were copied. */
  private long checkedPages(String name) {
    CopiedPages.Prefix prefix = notes.files().get(name);
    return prefix == null || prefix.newest().isAfter(walEnd)
        ? 0
        : Math.min(prefix.pages(), oldPages(name));
  }

  private boolean isWorse(String name) throws SQLException, IOException {
    long pages = oldPages(name);
    long from = checkedPages(name);
    String first = name.replaceFirst("\\.\\d+$", "");
    // Recovery empties an unlogged table.
    if (from == pages || Files.exists(copy.resolve(first + "_init"))) {
      return false;
    }
    try (FileChannel file = FileChannel.open(copy.resolve(name))) {
      ByteBuffer buffer = newPage();
      for (long block = from; block < pages; block++) {
        ByteBuffer page = read(file, block, buffer);
        // An earlier clone may have copied the same damage.
        if (page.equals(ZEROS)
            ? !mayBeVacuumed(name, first, block)
                && oldPage(name, block).map(this::hasRows).orElse(true)
            : !isPlausible(page) && !oldPage(name, block).equals(Optional.of(page))) {
          return true;
        }
      }
      return false;
    } catch (NoSuchFileException e) {
      // A vacuum empties a segment but leaves its file, and a dropped table loses all its files.
      return Stream.of("", "_fsm", "_vm")
              .anyMatch(fork -> copy.resolve(first + fork).toFile().length() > 0)
          || server.hasRelation(first);
    } catch (ClosedByInterruptException e) {
      throw e;
    } catch (IOException e) {
      return true;
    }
  }

  /** The checksum proves nothing here, because the server may be writing the page. */
  private boolean isPlausible(ByteBuffer page) throws SQLException {
    if (!PageChecksums.isValid(page, 0, false)) {
      return false;
    }
    Lsn written = PageChecksums.lsn(page, 0);
    if (written.isAfter(walEnd)) {
      walEnd = server.walEnd();
    }
    return !written.isAfter(walEnd);
  }

  /** Whether this is a table's page with rows that the backup should have copied. */
  private boolean hasRows(ByteBuffer page) {
    return page.getShort(SPECIAL) == PAGE
        && page.getShort(LOWER) > HEADER
        && !PageChecksums.lsn(page, 0).isAfter(notes.start());
  }

  /** A vacuum that removes a page leaves a visibility map in which that page has no bit. */
  private boolean mayBeVacuumed(String name, String first, long block)
      throws SQLException, IOException {
    long segment = name.equals(first) ? 0 : Long.parseLong(name.substring(first.length() + 1));
    long number = block + segment * server.pagesInAFile();
    long at = number / BLOCKS_IN_A_MAP_BYTE;
    try (FileChannel file = FileChannel.open(copy.resolve(first + "_vm"))) {
      byte bits =
          read(file, at / (PAGE - HEADER), newPage()).get(HEADER + (int) (at % (PAGE - HEADER)));
      return ((bits >> (2 * (int) (number % BLOCKS_IN_A_MAP_BYTE))) & 1) == 0;
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Returns empty after an I/O error, which may pass, so the page may still have rows. */
  private Optional<ByteBuffer> oldPage(String name, long block) {
    try (FileChannel file = FileChannel.open(old.resolve(name))) {
      return Optional.of(read(file, block, newPage()));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static ByteBuffer newPage() {
    return ByteBuffer.allocate(PAGE).order(ByteOrder.nativeOrder());
  }

  /** Returns zeros if the file ends before the page does. */
  private static ByteBuffer read(FileChannel file, long block, ByteBuffer page) throws IOException {
    return file.read(page.clear(), block * PAGE) == PAGE ? page.flip() : ZEROS;
  }
}
