package dev.regent.node.addon.fleet.clusters;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive lock on an arbiter's witness record, so that only one arbiter uses the record at a
 * time (S2). The kernel releases the lock when the process exits.
 */
public final class RecordLock implements AutoCloseable {
  /** The file that is locked. Its content does not matter. */
  static final String FILE = "arbiter.lock";

  /**
   * The files that this process has locked. They must not be opened again, because closing any
   * descriptor of a file releases its lock; see fcntl(2).
   */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private final Path file;
  private final FileChannel channel;

  private RecordLock(Path file, FileChannel channel) {
    this.file = file;
    this.channel = channel;
  }

  /**
   * Tries to take the lock.
   *
   * @param witness the directory of the witness record, which is created if necessary
   * @return empty if this or another process already holds the lock
   */
  public static Optional<RecordLock> take(Path witness) throws IOException {
    Path file = Files.createDirectories(witness).toRealPath().resolve(FILE);
    if (!HELD.add(file)) {
      return Optional.empty();
    }
    FileChannel channel = null;
    boolean taken = false;
    try {
      channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      taken = channel.tryLock() != null;
      return taken ? Optional.of(new RecordLock(file, channel)) : Optional.empty();
    } finally {
      if (!taken) {
        free(file, channel);
      }
    }
  }

  @Override
  public void close() throws IOException {
    free(file, channel);
  }

  private static void free(Path file, @Nullable FileChannel channel) throws IOException {
    try {
      if (channel != null) {
        channel.close();
      }
    } finally {
      HELD.remove(file);
    }
  }
}
