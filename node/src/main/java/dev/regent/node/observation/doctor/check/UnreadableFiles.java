package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/** Finds files in the data directory that a rewind or a clone of this member could not read. */
public record UnreadableFiles(Path data, Predicate<Path> isReadable) implements Check {
  /** The folders are searched from the top, so a search that ends early skips only tables. */
  private static final Duration LIMIT = Duration.ofSeconds(2);

  private static final int MAX_ENTRIES = 10_000;
  private static final int MAX_FILES = 5;

  @Override
  public List<Finding> findings() throws IOException {
    List<String> found = new ArrayList<>();
    Deque<Path> folders = new ArrayDeque<>(Files.isDirectory(data) ? List.of(data) : List.of());
    Deadline limit = Deadline.after(LIMIT);
    int examined = 0;
    while (!folders.isEmpty()) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(folders.remove())) {
        for (Path entry : entries) {
          if (found.size() == MAX_FILES || ++examined > MAX_ENTRIES || limit.hasPassed()) {
            folders.clear();
            break;
          } else if (!isReadable.test(entry) && Files.exists(entry)) {
            found.add(entry.toString());
          } else if (isReadable.test(entry) && isSearched(entry)) {
            folders.add(entry);
          }
        }
      } catch (NoSuchFileException e) {
        // The database has just been dropped.
      }
    }
    return found.isEmpty()
        ? List.of()
        : List.of(
            Finding.warning(
                ProblemCode.FILE_NOT_READABLE,
                "a rewind or a clone from this member could not read " + String.join(", ", found),
                "move the file out of the data directory, or give it to the node's user with chown"));
  }

  private static boolean isSearched(Path entry) {
    return Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
        || (Files.isDirectory(entry) && entry.resolveSibling("").endsWith("pg_tblspc"));
  }
}
