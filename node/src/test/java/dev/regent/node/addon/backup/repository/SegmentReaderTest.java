package dev.regent.node.addon.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SegmentReaderTest {
  /** Each segment is a single page. */
  private static final int SIZE = 1024;

  private static final int HEADER = 40;
  private static final int COMMIT_LENGTH = 34;

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(ints = {8, 16, 24, 32})
  void readsACommitThatSpansTwoSegments(int bytesInFirst) throws Exception {
    ByteBuffer commit = ByteBuffer.allocate(COMMIT_LENGTH).order(ByteOrder.nativeOrder());
    commit.putInt(0, COMMIT_LENGTH).put(17, (byte) 1).put(24, (byte) 255).put(25, (byte) 8);
    commit.putLong(26, 86_400_000_000L);
    ByteBuffer first = page(0, 0).putInt(HEADER, SIZE - HEADER - bytesInFirst);
    first.put(SIZE - bytesInFirst, commit, 0, bytesInFirst);
    int rest = COMMIT_LENGTH - bytesInFirst;
    ByteBuffer second = page(1, rest).put(HEADER, commit, bytesInFirst, rest);

    assertThat(read(0, first).lastCommit()).isEmpty();
    assertThat(SegmentReader.commitBetween(read(0, first), read(1, second)))
        .contains(Instant.parse("2000-01-02T00:00:00Z"));
    assertThat(SegmentReader.commitBetween(read(0, first), read(1, page(1, 0)))).isEmpty();
  }

  private static ByteBuffer page(long number, int continued) {
    ByteBuffer page = ByteBuffer.allocate(SIZE).order(ByteOrder.nativeOrder());
    return page.putLong(8, number * SIZE).putInt(16, continued).putInt(32, SIZE).putInt(36, SIZE);
  }

  private SegmentSummary read(long number, ByteBuffer page) throws Exception {
    byte[] bytes = new byte[SIZE];
    page.get(0, bytes);
    Path file = Files.write(folder.resolve("segment"), bytes);
    return SegmentReader.read(file, new WalSegment(1, number, SIZE), new Lsn(Long.MAX_VALUE));
  }
}
