package dev.regent.node.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A file with which setup keeps a starting node away from the database and the firewall, while the
 * former supervisor's server still runs. A reboot removes it.
 *
 * @param root the root directory of the machine
 */
public record StartGate(Path root) {
  public Path file() {
    return root.resolve("run/regent-start-gate");
  }

  public boolean isClosed() {
    return Files.exists(file());
  }

  public void close() throws IOException {
    Files.createDirectories(root.resolve("run"));
    Files.writeString(file(), "");
  }

  public void open() throws IOException {
    Files.deleteIfExists(file());
  }
}
