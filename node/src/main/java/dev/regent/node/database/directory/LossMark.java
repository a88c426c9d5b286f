package dev.regent.node.database.directory;

import dev.regent.node.disk.Durable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A file that lists the tables and commit log segments that a data directory has lost. Recovery
 * recreates such a file with only the pages that the WAL changes, and PostgreSQL then omits rows
 * without an error. A clone and a rewind copy the loss, so both keep this file.
 */
public final class LossMark {
  public static final String NAME = "regent.missing";
  public static final String UNVERIFIED_NAME = "regent.lost";

  private final Path file;

  private LossMark(Path file) {
    this.file = file;
  }

  /** The files that a node has found missing itself. */
  public static LossMark in(Path directory) {
    return new LossMark(directory.resolve(NAME));
  }

  /** The list of Regent 0.5.0, to which a client could add intact files. */
  public static LossMark unverifiedIn(Path directory) {
    return new LossMark(directory.resolve(UNVERIFIED_NAME));
  }

  /** Returns the entries of both lists, which are enough to forbid a rewind or a deletion. */
  public static List<String> allIn(Path directory) throws IOException {
    return Stream.concat(in(directory).files().stream(), unverifiedIn(directory).files().stream())
        .toList();
  }

  /** Returns the paths, relative to the data directory. */
  public List<String> files() throws IOException {
    return Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
  }

  public void add(String path) throws IOException {
    synchronized (LossMark.class) {
      write(Stream.concat(files().stream(), Stream.of(path)).distinct().toList());
    }
  }

  public void remove(String path) throws IOException {
    synchronized (LossMark.class) {
      write(files().stream().filter(it -> !it.equals(path)).toList());
    }
  }

  public void clear() throws IOException {
    Durable.delete(file);
  }

  private void write(List<String> paths) throws IOException {
    if (paths.equals(files())) {
      return;
    }
    if (paths.isEmpty()) {
      clear();
    } else {
      Durable.write(file, String.join("\n", paths));
    }
  }
}
