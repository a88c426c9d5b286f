package dev.regent.node.postgres.copy;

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
 * at random almost always has such an LSN.
 *
 * @param walEnd the end of the clone's last WAL segment, which the LSN of no intact page exceeds
 */
record CloneComparison(Path old, Path copy, Lsn walEnd) {
  private static final Pattern MAIN_FORK = Pattern.compile("\\d+(\\.\\d+)?");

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
    ByteBuffer page = ByteBuffer.allocate(PageChecksums.PAGE).order(ByteOrder.nativeOrder());
    try (FileChannel file = FileChannel.open(copy.resolve(name))) {
      for (long at = 0; file.read(page.clear(), at) == page.capacity(); at += page.capacity()) {
        if (!isPlausible(page.flip()) && mayBeIntactInOld(name, at, page)) {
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

  /** An earlier clone may have copied the same damage. */
  private boolean mayBeIntactInOld(String name, long at, ByteBuffer damaged) {
    ByteBuffer page = ByteBuffer.allocate(PageChecksums.PAGE);
    try (FileChannel file = FileChannel.open(old.resolve(name))) {
      return file.read(page, at) > 0 && !page.flip().equals(damaged);
    } catch (IOException e) {
      return true; // An operator may still be able to read it.
    }
  }
}
