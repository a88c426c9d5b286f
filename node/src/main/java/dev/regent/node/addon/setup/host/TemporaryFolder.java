package dev.regent.node.addon.setup.host;

import dev.regent.node.disk.Durable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A directory that only its owner can read, and that is deleted when it is closed. */
public record TemporaryFolder(Path path) implements AutoCloseable {
  public static TemporaryFolder create() throws IOException {
    return new TemporaryFolder(Files.createTempDirectory("regent-setup"));
  }

  @Override
  public void close() throws IOException {
    Durable.deleteTree(path);
  }
}
