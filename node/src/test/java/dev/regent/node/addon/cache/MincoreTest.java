package dev.regent.node.addon.cache;

import static dev.regent.node.addon.cache.CachedFile.BLOCK;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.BitSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MincoreTest {
  @Test
  void findsTheBlocksThatWereJustWritten(@TempDir Path folder) throws IOException {
    Path path = folder.resolve("sparse");
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek((CachedFile.MAX_BLOCKS - 1L) * BLOCK);
      file.write(new byte[BLOCK]);
      file.seek(3L * BLOCK);
      file.write(new byte[BLOCK]);
    }
    Mincore pageCache = new Mincore();
    BitSet cached = pageCache.cached(path, CachedFile.MAX_BLOCKS);
    assertThat(cached.stream()).contains(3, CachedFile.MAX_BLOCKS - 1).doesNotContain(60_000);
    assertThat(pageCache.cached(folder.resolve("missing"), 10).stream()).isEmpty();
  }
}
