package dev.regent.node.addon.cache;

import static dev.regent.node.addon.cache.CachedFile.BLOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.protocol.status.CacheStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A standby with one table of 1,000 blocks, and a page cache that the test controls. */
class StandbyWorkTest implements StandbyWork.Source {
  private static final CachedFile TABLE = new CachedFile("base/5/16384");

  @TempDir Path data;

  private final BitSet cached = new BitSet();
  private final List<Long> reads = new ArrayList<>();
  private Runnable onRead = () -> {};
  private boolean continues = true;
  private long version = 1;
  private long budgetBlocks = 10_000;
  private int fetches;
  private byte[] published;
  private StandbyWork work;

  @BeforeEach
  void createTable() throws IOException {
    Files.createDirectories(data.resolve("base/5"));
    try (RandomAccessFile file = new RandomAccessFile(data.resolve(TABLE.path()).toFile(), "rw")) {
      file.setLength(1000L * BLOCK);
    }
    published = file(new HotSet.Entry(TABLE, blocks(900, 910), blocks(0, 100)));
    work =
        new StandbyWork(
            data,
            this,
            () ->
                bytes -> {
                  reads.add(bytes / BLOCK);
                  onRead.run();
                  return continues;
                });
  }

  @Test
  void readsOnlyTheHotBlocksThatAreMissing() throws Exception {
    assertThat(work.status()).contains(StandbyWork.LEARNING);
    cached.set(0, 60);
    onRead = () -> cached.set(0, 1000);
    run();
    assertThat(reads).containsExactly(32L, 8L, 10L);
    assertThat(work.status()).contains(status(CacheStatus.WARM, 110, 110, 110));
  }

  @Test
  void aSmallMachinePrefersTheBlocksOfSharedBuffers() throws Exception {
    budgetBlocks = 15;
    onRead = () -> cached.set(0, 1000);
    run();
    assertThat(reads).containsExactly(5L, 10L);
    assertThat(work.status()).contains(status(CacheStatus.WARM, 110, 15, 15));
  }

  @Test
  void blocksThatTheStandbyLacksDoNotCount() throws Exception {
    published =
        file(
            new HotSet.Entry(TABLE, new BitSet(), blocks(990, 2000)),
            new HotSet.Entry(new CachedFile("base/5/99"), blocks(0, 50), new BitSet()));
    cached.set(990, 1000);
    run();
    assertThat(work.status()).contains(status(CacheStatus.WARM, 10, 10, 10));
  }

  @Test
  void aStableHotSetIsFetchedOnceAndEvictedBlocksAreReadAgain() throws Exception {
    cached.set(0, 1000);
    run();
    cached.clear(0, 20);
    onRead = () -> cached.set(0, 20);
    for (int round = 0; round < 8; round++) {
      run();
    }
    assertThat(reads).containsExactly(20L);
    assertThat(fetches).isOne();
    version++;
    run();
    assertThat(fetches).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1})
  void theRoundsSlowDownUntilTheHotSetChanges(long stable) throws Exception {
    cached.set(0, 1000);
    version = stable;
    Duration minute = Duration.ofMinutes(1);
    assertThat(run()).isEqualTo(Work.INTERVAL);
    run();
    run();
    assertThat(run()).isGreaterThanOrEqualTo(minute);
    version = 1 - stable;
    run();
    version = 0;
    assertThat(run()).isEqualTo(Work.INTERVAL);
  }

  @Test
  void warmingPausesIfTheBlocksDoNotStayInTheCache() throws Exception {
    assertThat(run()).isEqualTo(Duration.ofMinutes(10));
    assertThat(work.status()).contains(status(CacheStatus.STALLED, 110, 110, 0));
  }

  @Test
  void aStandbyIsNotWarmBeforeAScanHasFoundTheBlocks() throws Exception {
    List<String> states = new ArrayList<>();
    onRead = () -> states.add(work.status().orElseThrow().state());
    run();
    assertThat(states).containsOnly(CacheStatus.WARMING);
  }

  @Test
  void aPromotionStopsTheReads() throws Exception {
    continues = false;
    run();
    assertThat(reads).hasSize(1);
  }

  @Test
  void nothingIsReportedWhileThePrimaryPublishesNothing() throws Exception {
    version = 0;
    run();
    assertThat(work.status()).isEmpty();
    assertThat(fetches).isZero();
  }

  @Test
  void aTruncatedHotSetIsNotUsedAndIsFetchedAgain() throws Exception {
    byte[] whole = published;
    published = Arrays.copyOf(whole, whole.length - 3);
    assertThatThrownBy(this::run).isInstanceOf(IOException.class);
    assertThat(reads).isEmpty();
    assertThat(work.status().orElseThrow().improves()).isFalse();

    published = whole;
    cached.set(0, 1000);
    run();
    assertThat(work.status()).contains(status(CacheStatus.WARM, 110, 110, 110));
  }

  @Test
  void aHotSetOf256GigabytesIsSmall() throws IOException {
    HotSet.Entry[] whole = new HotSet.Entry[256];
    Arrays.fill(whole, new HotSet.Entry(TABLE, blocks(0, CachedFile.MAX_BLOCKS), new BitSet()));
    assertThat(file(whole).length).isLessThan(20_000);

    Random random = new Random(1);
    HotSet.Entry[] halfOfEachSegment = new HotSet.Entry[512];
    Arrays.setAll(
        halfOfEachSegment,
        i ->
            new HotSet.Entry(
                TABLE,
                BitSet.valueOf(random.longs(CachedFile.MAX_BLOCKS / 64).toArray()),
                new BitSet()));
    assertThat(file(halfOfEachSegment).length).isLessThan(9_000_000);
  }

  private Duration run() throws Exception {
    return work.run((file, blocks) -> cached.get(0, blocks));
  }

  private CacheStatus status(String state, long hot, long target, long present) {
    return new CacheStatus(state, version, hot * BLOCK, target * BLOCK, present * BLOCK);
  }

  private static BitSet blocks(int from, int to) {
    BitSet blocks = new BitSet();
    blocks.set(from, to);
    return blocks;
  }

  private static byte[] file(HotSet.Entry... entries) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (HotSet.Writer writer = new HotSet.Writer(bytes)) {
      for (HotSet.Entry entry : entries) {
        writer.add(entry);
      }
    }
    return bytes.toByteArray();
  }

  @Override
  public long version() {
    return version;
  }

  @Override
  public HotSet fetch() {
    fetches++;
    return new HotSet(
        List.of(Arrays.copyOf(published, 20), Arrays.copyOfRange(published, 20, published.length)));
  }

  @Override
  public long budgetBytes() {
    return budgetBlocks * BLOCK;
  }
}
