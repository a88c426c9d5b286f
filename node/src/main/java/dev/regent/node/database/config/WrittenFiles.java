package dev.regent.node.database.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the generated configuration files, and writes them again if they are lost. A running
 * server would otherwise reset its settings at the next reload, including its synchronous standbys.
 */
final class WrittenFiles {
  private static final Logger LOG = LoggerFactory.getLogger(WrittenFiles.class);

  private final Map<Path, String> contents = new HashMap<>();

  /** Replaces a file like {@link FormerConfiguration#write}. */
  synchronized void write(Path file, String text) throws IOException {
    contents.remove(file); // After a failed write, the file may have either content.
    FormerConfiguration.write(file, text);
    contents.put(file, text);
  }

  /** Writes the directory's files again that were deleted, truncated, zeroed or made unreadable. */
  synchronized boolean restore(Path directory) throws IOException {
    boolean restored = false;
    for (Map.Entry<Path, String> each : contents.entrySet()) {
      Path file = each.getKey();
      if (directory.equals(file.getParent()) && isDamaged(file, each.getValue())) {
        FormerConfiguration.write(file, each.getValue());
        LOG.warn("{} was missing or damaged, so Regent has written it again", file);
        restored = true;
      }
    }
    return restored;
  }

  synchronized void forget(Path directory) {
    contents.keySet().removeIf(file -> directory.equals(file.getParent()));
  }

  private static boolean isDamaged(Path file, String written) {
    try {
      String found = FormerConfiguration.read(file);
      return !found.equals(written) && (written.startsWith(found) || found.contains("\0"));
    } catch (IOException e) {
      return true;
    }
  }
}
