package dev.regent.node.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads {@code PG_VERSION}, which names the major version of a data directory. */
public final class VersionFile {
  public static final String NAME = "PG_VERSION";

  private VersionFile() {}

  /** Whether the directory has the file, which makes it a data directory. */
  public static boolean existsIn(Path directory) {
    return Files.exists(directory.resolve(NAME));
  }

  /** Returns the version as it is written, such as {@code 17} or {@code 9.6}. */
  public static String text(Path directory) throws IOException {
    return Files.readString(directory.resolve(NAME)).strip();
  }

  /**
   * Returns the major version.
   *
   * @throws NumberFormatException if the file is damaged, or from before PostgreSQL 10
   */
  public static int major(Path directory) throws IOException {
    return Integer.parseInt(text(directory));
  }

  /** Returns the major version; empty if the file is missing or damaged. */
  public static Optional<Integer> findMajor(Path directory) {
    try {
      return Optional.of(major(directory));
    } catch (IOException | NumberFormatException e) {
      return Optional.empty();
    }
  }
}
