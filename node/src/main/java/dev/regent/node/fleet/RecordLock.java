package dev.regent.node.fleet;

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
 * Held by whoever uses the record of an arbiter's witness, so that nobody else does at the same
 * time (S2). The kernel frees it with the process.
 */
public final class RecordLock implements AutoCloseable {
  /** The file that is locked. Its content does not matter. */
  static final String FILE = "arbiter.lock";

  /** By this process. To close another channel of such a file would free its lock: fcntl(2). */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private final Path file;
  private final FileChannel channel;

  private RecordLock(Path file, FileChannel channel) {
    this.file = file;
    this.channel = channel;
  }

  /**
   * Takes the lock.
   *
   * @param witness the folder with the record; created if there is none
   * @return empty while somebody else has it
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
