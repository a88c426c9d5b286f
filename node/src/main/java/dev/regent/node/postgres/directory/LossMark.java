package dev.regent.node.postgres.directory;

import dev.regent.node.disk.Mark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A file that lists the tables and commit log segments that a data directory has lost. Recovery
 * recreates such a file with only the pages that the WAL changes, and PostgreSQL then omits rows
 * without an error. A clone and a rewind copy the loss, so both keep this file.
 */
public final class LossMark extends Mark {
  public static final String NAME = "regent.missing";
  public static final String UNVERIFIED_NAME = "regent.lost";

  private LossMark(Path directory, String name) {
    super(directory, name);
  }

  /** The files that a node has found missing itself. */
  public static LossMark in(Path directory) {
    return new LossMark(directory, NAME);
  }

  /** The list of Regent 0.5.0, to which a client could add intact files. */
  public static LossMark unverifiedIn(Path directory) {
    return new LossMark(directory, UNVERIFIED_NAME);
  }

  /** Returns the entries of both lists, which are enough to forbid a rewind or a deletion. */
  public static List<String> allIn(Path directory) throws IOException {
    return Stream.concat(in(directory).files().stream(), unverifiedIn(directory).files().stream())
        .toList();
  }

  /** Returns the paths, relative to the data directory. */
  public List<String> files() throws IOException {
    return text().orElse("").lines().toList();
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

  private void write(List<String> paths) throws IOException {
    if (paths.isEmpty()) {
      remove();
    } else {
      set(String.join("\n", paths));
    }
  }
}
