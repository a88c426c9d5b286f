package dev.regent.node.disk;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lists directories. The entries are in no particular order. */
public final class Folders {
  private Folders() {}

  /** Returns all entries of the directory. */
  public static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.toList();
    }
  }

  /** An action for each entry. */
  public interface Visitor {
    void visit(Path entry) throws IOException;
  }

  /** Visits the entries of a directory that may be too large for the heap. */
  public static void forEach(Path folder, Visitor visitor) throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
      for (Path entry : entries) {
        visitor.visit(entry);
      }
    }
  }

  /**
   * Returns the names in a directory that may be too large for the heap; none if it cannot be
   * opened. The stream closes the directory automatically. Do not sort it or ask for its iterator.
   */
  public static Stream<String> names(Path folder) {
    return Stream.of(folder).flatMap(Folders::open).map(entry -> entry.getFileName().toString());
  }

  @SuppressWarnings("StreamResourceLeak") // flatMap closes it.
  private static Stream<Path> open(Path folder) {
    try {
      return Files.list(folder);
    } catch (IOException e) {
      return Stream.empty();
    }
  }

  /** Returns the entries whose names match the glob pattern. */
  public static List<Path> list(Path folder, String glob) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder, glob)) {
      entries.forEach(found::add);
    }
    return found;
  }
}
