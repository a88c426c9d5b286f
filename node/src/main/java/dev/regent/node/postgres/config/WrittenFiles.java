package dev.regent.node.postgres.config;

import dev.regent.node.disk.Checksummed;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the generated configuration files, and writes them again if they are lost. A running
 * server would otherwise reset its settings at the next reload, including its synchronous standbys.
 * Each file ends with its checksum, so that an operator's edit is kept even after a restart.
 */
final class WrittenFiles {
  private static final Logger LOG = LoggerFactory.getLogger(WrittenFiles.class);

  private final Map<Path, String> contents = new HashMap<>();

  private final KeptFiles kept;

  WrittenFiles(KeptFiles kept) {
    this.kept = kept;
  }

  /** Names the setting that replaces an edit of this file. */
  static String settingFor(Path file) {
    return switch (file.toFile().getName()) {
      case FormerConfiguration.HOSTS -> "regent.postgres.hba";
      case FormerConfiguration.USERS -> "regent.postgres.ident";
      default -> "regent config set";
    };
  }

  /** Replaces a file like {@link FormerConfiguration#write}, and keeps it if it was edited. */
  synchronized void write(Path file, String plain) throws IOException {
    String text = Checksummed.of(plain);
    if (isEdited(file)) {
      keep(file);
    }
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

  /** Returns the directory's generated files that were edited. */
  synchronized List<Path> edited(Path directory) {
    return contents.keySet().stream()
        .filter(file -> directory.equals(file.getParent()) && isEdited(file))
        .sorted()
        .toList();
  }

  /** A failure is only logged, because a full disk must not prevent a failover. */
  void keep(Path file) {
    try {
      kept.copyEdited(file, Files.readAllBytes(file), settingFor(file));
    } catch (IOException e) {
      LOG.warn("{} was edited, and is replaced without a copy: {}", file, Failures.describe(e));
    }
  }

  private boolean isEdited(Path file) {
    try {
      String found = FormerConfiguration.read(file);
      String written = contents.get(file);
      // A rewind or another instance of this class may have written a valid file meanwhile.
      return Checksummed.isIn(found)
          ? !Checksummed.isValid(found)
          : written != null && !isDamaged(file, written);
    } catch (IOException e) {
      return false;
    }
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
