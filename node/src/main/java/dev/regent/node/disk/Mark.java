package dev.regent.node.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A small file that records one fact about a directory. Each change is atomic and durable. {@code
 * docs/reference/file-formats.md} lists these files.
 */
public class Mark {
  private final Path file;

  public Mark(Path directory, String name) {
    this.file = directory.resolve(name);
  }

  public final Path file() {
    return file;
  }

  public final boolean isSet() {
    return Files.isRegularFile(file);
  }

  /** Returns the text without surrounding white space; empty if the mark is not set. */
  public final Optional<String> text() throws IOException {
    return isSet()
        ? Optional.of(new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip())
        : Optional.empty();
  }

  /** Sets the mark to these lines, unless it has them already. */
  public final void set(String text) throws IOException {
    if (!text().equals(Optional.of(text.strip()))) {
      Durable.write(file, text.isEmpty() || text.endsWith("\n") ? text : text + "\n");
    }
  }

  public final void remove() throws IOException {
    Durable.delete(file);
  }
}
