package dev.regent.node.disk;

import dev.regent.node.runtime.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A file with which setup keeps a starting node away from the database and the firewall, while the
 * former supervisor's server still runs. A reboot removes it.
 *
 * @param root the root directory of the machine
 */
public record StartGate(Path root) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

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

  public void awaitOpen() throws InterruptedException {
    Deadline.none().await(POLL_INTERVAL, () -> !isClosed());
  }

  public void open() throws IOException {
    Files.deleteIfExists(file());
  }
}
