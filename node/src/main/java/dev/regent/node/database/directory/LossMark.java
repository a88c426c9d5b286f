package dev.regent.node.database.directory;

import dev.regent.node.disk.Durable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The file that lists the relations whose files have lost pages. Recovery recreates such a file
 * with only the pages that the WAL changes, and PostgreSQL then omits rows without an error. A
 * clone and a rewind copy the loss, so both keep this file.
 */
public final class LossMark {
  public static final String NAME = "regent.lost";

  private final Path file;

  public LossMark(Path directory) {
    this.file = directory.resolve(NAME);
  }

  /** Returns the paths of the relations, relative to the data directory. */
  public List<String> files() throws IOException {
    return Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
  }

  public void add(String relation) throws IOException {
    if (!files().contains(relation)) {
      Durable.write(
          file, String.join("\n", Stream.concat(files().stream(), Stream.of(relation)).toList()));
    }
  }

  public void remove(String relation) throws IOException {
    Durable.write(
        file, String.join("\n", files().stream().filter(it -> !it.equals(relation)).toList()));
  }
}
