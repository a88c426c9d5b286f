package dev.regent.node.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A configuration file that Regent generates for another program. Its checksum is in a second file,
 * because not every format has comments, and an edit could remove one.
 */
public record GeneratedFile(Path path) {
  /** Whether the file differs from its checksum. The files of versions before 0.6.0 have none. */
  public boolean isEdited() throws IOException {
    Optional<String> expected = read(checksum());
    Optional<String> found = read(path).map(Checksummed::line);
    // The second read shows whether another thread or process has replaced the file meanwhile.
    return expected.isPresent()
        && found.isPresent()
        && !found.equals(expected)
        && read(checksum()).equals(expected);
  }

  /** Replaces the file. If it was edited, keeps it beside the new one, and returns that path. */
  public Optional<Path> replace(String text) throws IOException {
    synchronized (GeneratedFile.class) { // All threads that write a file use one temporary file.
      return replaceAlone(text);
    }
  }

  private Optional<Path> replaceAlone(String text) throws IOException {
    Optional<String> sum = Optional.of(Checksummed.line(text));
    if (read(path).equals(Optional.of(text)) && read(checksum()).equals(sum)) {
      return Optional.empty();
    }
    Optional<Path> copy = Optional.empty();
    if (isEdited()) {
      copy = Optional.of(copy(copies().size() + 1));
      Durable.write(copy.get(), Files.readAllBytes(path));
    }
    Durable.delete(checksum()); // A crash between the next two writes must not look like an edit.
    Durable.write(path, text);
    Durable.write(checksum(), sum.get());
    return copy;
  }

  /** Returns the edited versions that were replaced, the oldest first. */
  public List<Path> copies() {
    return Stream.iterate(1, number -> number + 1)
        .map(this::copy)
        .takeWhile(Files::exists)
        .toList();
  }

  private Path copy(int number) {
    return path.resolveSibling(path.getFileName() + ".edited-" + number);
  }

  private Path checksum() {
    return path.resolveSibling(path.getFileName() + ".checksum");
  }

  /** An editor may have saved the file in another encoding. */
  private static Optional<String> read(Path file) throws IOException {
    try {
      return Optional.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }
}
