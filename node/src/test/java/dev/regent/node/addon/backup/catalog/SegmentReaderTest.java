package dev.regent.node.addon.backup.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SegmentReaderTest {
  /** Each segment is a single page. */
  private static final int SIZE = 1024;

  private static final int HEADER = 40;
  private static final int COMMIT_LENGTH = 34;
  private static final Instant TIME = Instant.parse("2000-01-02T00:00:00Z");

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(ints = {8, 16, 24, 32})
  void readsACommitThatSpansTwoSegments(int bytesInFirst) throws Exception {
    ByteBuffer commit = commit();
    ByteBuffer first = page(0, 0).putInt(HEADER, SIZE - HEADER - bytesInFirst);
    first.put(SIZE - bytesInFirst, commit, 0, bytesInFirst);
    int rest = COMMIT_LENGTH - bytesInFirst;
    ByteBuffer second = page(1, rest).put(HEADER, commit, bytesInFirst, rest);

    assertThat(read(0, first).lastCommit()).isEmpty();
    assertThat(SegmentReader.endBetween(read(0, first), read(1, second)))
        .contains(new Stamp(new Lsn(SIZE - bytesInFirst), TIME, Stamp.Kind.COMMIT));
    assertThat(SegmentReader.endBetween(read(0, first), read(1, page(1, 0)))).isEmpty();

    List<SegmentSummary> both = List.of(read(0, first), read(1, second));
    WalArchive archive =
        new WalArchive() {
          @Override
          public String history(ArchivedSystem system, int timeline) {
            return "";
          }

          @Override
          public SegmentSummary read(
              ArchivedSystem system, WalSegment segment, Lsn before, Consumer<Stamp> stamps) {
            return both.get((int) segment.number());
          }
        };
    WalRange range =
        new WalRange(
            new ArchivedSystem("1", 17),
            TimelineHistory.parse(1, ""),
            Lsn.ZERO,
            new Lsn(2 * SIZE),
            SIZE);
    assertThat(new TargetSearch(archive, TIME, TIME).nearby(range).lastIncluded())
        .map(Stamp::position)
        .contains(new Lsn(SIZE - bytesInFirst));
    assertThat(new TargetSearch(archive, TIME.minusMillis(1), TIME).nearby(range).firstExcluded())
        .map(Stamp::position)
        .contains(new Lsn(SIZE - bytesInFirst));
  }

  @Test
  void readsTheCommitThatFollowsARecordTornByACrash() throws Exception {
    ByteBuffer pages = ByteBuffer.allocate(2 * SIZE).order(ByteOrder.nativeOrder());
    pages.putInt(32, 2 * SIZE).putInt(36, SIZE).putInt(HEADER, SIZE + 200);
    pages.putLong(SIZE + 8, SIZE).put(SIZE + 24, commit(), 0, COMMIT_LENGTH);
    byte[] bytes = new byte[2 * SIZE];
    pages.get(0, bytes);
    Path file = Files.write(folder.resolve("segment"), bytes);

    assertThat(
            SegmentReader.read(
                    file, new WalSegment(1, 0, 2 * SIZE), new Lsn(Long.MAX_VALUE), stamp -> {})
                .lastEnd())
        .map(Stamp::position)
        .contains(new Lsn(SIZE + 24));
  }

  private static ByteBuffer commit() {
    ByteBuffer commit = ByteBuffer.allocate(COMMIT_LENGTH).order(ByteOrder.nativeOrder());
    commit.putInt(0, COMMIT_LENGTH).put(17, (byte) 1).put(24, (byte) 255).put(25, (byte) 8);
    return commit.putLong(26, 86_400_000_000L);
  }

  private static ByteBuffer page(long number, int continued) {
    ByteBuffer page = ByteBuffer.allocate(SIZE).order(ByteOrder.nativeOrder());
    return page.putLong(8, number * SIZE).putInt(16, continued).putInt(32, SIZE).putInt(36, SIZE);
  }

  private SegmentSummary read(long number, ByteBuffer page) throws Exception {
    byte[] bytes = new byte[SIZE];
    page.get(0, bytes);
    Path file = Files.write(folder.resolve("segment"), bytes);
    return SegmentReader.read(
        file, new WalSegment(1, number, SIZE), new Lsn(Long.MAX_VALUE), stamp -> {});
  }
}
