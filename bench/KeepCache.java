import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Maps the cached parts of the files in some directories into memory, until it is killed or its
 * parent exits. Some virtual machines evict unmapped page cache after a minute even if memory is
 * free. This program reads nothing from disk, so it warms no cache.
 */
public final class KeepCache {
  private static final int CHUNK = 256 << 10;
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private KeepCache() {}

  public static void main(String[] directories) throws IOException, InterruptedException {
    List<MappedByteBuffer> uncached = new ArrayList<>();
    for (String directory : directories) {
      try (Stream<Path> files = Files.walk(Path.of(directory))) {
        for (Path file : files.filter(it -> it.toFile().length() >= CHUNK).toList()) {
          uncached.addAll(chunks(file));
        }
      }
    }
    List<MappedByteBuffer> mapped = new ArrayList<>();
    ProcessHandle parent = ProcessHandle.current().parent().orElseThrow();
    while (parent.isAlive()) {
      uncached.removeIf(chunk -> chunk.isLoaded() && mapped.add(chunk.load()));
      Thread.sleep(INTERVAL);
    }
  }

  private static List<MappedByteBuffer> chunks(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      MappedByteBuffer whole = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
      List<MappedByteBuffer> chunks = new ArrayList<>();
      for (int at = 0; at + CHUNK <= whole.capacity(); at += CHUNK) {
        chunks.add(whole.slice(at, CHUNK));
      }
      return chunks;
    }
  }
}
