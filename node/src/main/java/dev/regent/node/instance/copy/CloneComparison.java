package dev.regent.node.instance.copy;

import static dev.regent.node.instance.copy.PageChecksums.PAGE;

import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Looks for a table that is damaged in a finished clone, but not in the directory that the clone
 * replaces. A base backup verifies no page whose LSN seems recent, and a page that was overwritten
 * at random almost always has such an LSN. Nor does it notice a truncated or zeroed table.
 *
 * @param walStart where the backup began. Its WAL restores every page that was written later
 * @param walEnd the end of the clone's last WAL segment, which the LSN of no intact page exceeds
 */
record CloneComparison(Path old, Path copy, Lsn walStart, Lsn walEnd) {
  private static final Pattern MAIN_FORK = Pattern.compile("\\d+(\\.\\d+)?");
  private static final ByteBuffer ZEROS = ByteBuffer.allocate(PAGE).asReadOnlyBuffer();

  // These follow PageHeaderData in PostgreSQL's bufpage.h, and visibilitymap.c.
  private static final int LOWER = 12;
  private static final int SPECIAL = 16;
  private static final int HEADER = 24;
  private static final int BLOCKS_IN_A_MAP_BYTE = 4;

  /** Returns the first such file, relative to the data directory. Reads all tables of the clone. */
  Optional<String> damagedFile() throws IOException {
    for (String top : List.of("global", "base", "pg_tblspc")) {
      try (Stream<Path> files = Files.walk(copy.resolve(top), FileVisitOption.FOLLOW_LINKS)) {
        for (Path file : (Iterable<Path>) files::iterator) {
          String name = copy.relativize(file).toString();
          if (name.endsWith("_fsm") && Files.size(file) > 0) {
            // A free space map without its table shows that the table was lost, and not dropped.
            String table = name.replace("_fsm", "");
            if (isInOld(table) && Files.notExists(copy.resolve(table))) {
              return Optional.of(table);
            }
          } else if (MAIN_FORK.matcher(file.toFile().getName()).matches()
              && Files.isRegularFile(file)
              && isInOld(name)
              && hasWorsePage(name)) {
            return Optional.of(name);
          }
        }
      }
    }
    return Optional.empty();
  }

  private boolean isInOld(String name) {
    return old.resolve(name).toFile().length() > 0;
  }

  private boolean hasWorsePage(String name) throws IOException {
    long pages = old.resolve(name).toFile().length() / PAGE;
    try (FileChannel file = FileChannel.open(copy.resolve(name))) {
      for (long block = 0; block < pages; block++) {
        ByteBuffer page = read(file, block);
        // An earlier clone may have copied the same damage.
        if (page.equals(ZEROS)
            ? oldPage(name, block).map(this::hasRows).orElse(true) && !mayBeVacuumed(name, block)
            : !isPlausible(page) && !oldPage(name, block).equals(Optional.of(page))) {
          return true;
        }
      }
    }
    return false;
  }

  /** The checksum proves nothing here, because a page may have been copied while it was written. */
  private boolean isPlausible(ByteBuffer page) {
    return PageChecksums.isValid(page, 0, false) && !PageChecksums.lsn(page, 0).isAfter(walEnd);
  }

  /** Whether this is a table's page with rows that the backup should have copied. */
  private boolean hasRows(ByteBuffer page) {
    return page.getShort(SPECIAL) == PAGE
        && page.getShort(LOWER) > HEADER
        && !PageChecksums.lsn(page, 0).isAfter(walStart);
  }

  /** A vacuum that removes a page leaves a visibility map in which that page has no bit. */
  private boolean mayBeVacuumed(String name, long block) throws IOException {
    String[] parts = name.split("\\.(?=\\d+$)", -1);
    Path map = copy.resolve(parts[0] + "_vm");
    if (Files.notExists(map)) {
      return false;
    }
    long number =
        block + (parts.length > 1 ? Long.parseLong(parts[1]) * PageChecksums.PAGES_IN_A_FILE : 0);
    long at = number / BLOCKS_IN_A_MAP_BYTE;
    try (FileChannel file = FileChannel.open(map)) {
      byte bits = read(file, at / (PAGE - HEADER)).get(HEADER + (int) (at % (PAGE - HEADER)));
      return ((bits >> (2 * (int) (number % BLOCKS_IN_A_MAP_BYTE))) & 1) == 0;
    }
  }

  /** Returns empty after an I/O error, which may pass, so the page may still have rows. */
  private Optional<ByteBuffer> oldPage(String name, long block) {
    try (FileChannel file = FileChannel.open(old.resolve(name))) {
      return Optional.of(read(file, block));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Returns zeros if the file ends before the page does. */
  private static ByteBuffer read(FileChannel file, long block) throws IOException {
    ByteBuffer page = ByteBuffer.allocate(PAGE).order(ByteOrder.nativeOrder());
    return file.read(page, block * PAGE) == PAGE ? page.flip() : ZEROS;
  }
}
