package dev.regent.docker;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** A modifiable copy of application.conf for the members. The repository's file stays unchanged. */
public final class ConfigurationFile {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final String NAME = "application.conf";

  private ConfigurationFile() {}

  /** Returns the directory that is mounted in the containers. */
  static Path folder() {
    return Output.folder("configuration");
  }

  /** Replaces the file by another one, as many editors do. */
  static void write(CommitLevel level) {
    try {
      for (String beside : List.of("quorum.conf", "pgbackrest.conf")) {
        Path copy = folder().resolve(beside);
        Files.copy(ROOT.resolve(beside), copy, StandardCopyOption.REPLACE_EXISTING);
      }
      Path next = folder().resolve(NAME + ".new");
      Files.writeString(
          next,
          "%s%nregent.replication.synchronous-commit = %s%n"
              .formatted(Files.readString(ROOT.resolve(NAME)), level.setting()));
      Files.move(next, folder().resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Adds a comment that is larger than a node's heap. */
  static void addTooMuch() {
    add("#");
    try (RandomAccessFile file = new RandomAccessFile(folder().resolve(NAME).toFile(), "rw")) {
      file.setLength(300 << 20);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Writes the pooler's settings in place, because operations.yml mounts the file itself. */
  public static void writePooler(String settings) {
    try {
      Files.writeString(folder().resolve("own-pgbouncer.ini"), settings);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Removes settings that {@link #add} has appended. */
  public static void remove(String settings) {
    try {
      Path file = folder().resolve(NAME);
      Files.writeString(file, Files.readString(file).replace(settings, ""));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Appends settings to the file that {@link #write} created. */
  public static void add(String settings) {
    try {
      Files.writeString(folder().resolve(NAME), settings, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
