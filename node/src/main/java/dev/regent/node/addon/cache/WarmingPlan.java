package dev.regent.node.addon.cache;

import static dev.regent.node.addon.cache.CachedFile.BLOCK;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.BitSet;

/**
 * The part of a hot set that fits into a standby's memory. The blocks from {@code shared_buffers}
 * have priority. Blocks that the standby lacks, such as those of unlogged tables, are left out.
 */
final class WarmingPlan {
  /** The longest read. It is short, so that it does not delay other reads for long. */
  private static final int MAX_RUN = 32;

  private final Path data;
  private final HotSet hotSet;
  private final PageCache pageCache;
  private final long budget;
  private long buffered;
  private long hot;

  /** Is told about each read, and decides when the next one starts. */
  @FunctionalInterface
  interface Pace {
    /** Waits as long as the read of these bytes requires, and returns whether to continue. */
    boolean throttle(long bytes) throws InterruptedException;
  }

  WarmingPlan(Path data, HotSet hotSet, PageCache pageCache, long budgetBytes)
      throws IOException, InterruptedException {
    this.data = data;
    this.hotSet = hotSet;
    this.pageCache = pageCache;
    this.budget = budgetBytes / BLOCK;
    hotSet.forEach(
        entry -> {
          HotSet.Entry present = present(entry);
          buffered += present.buffered().cardinality();
          hot += present.blocks();
        });
  }

  long hotBytes() {
    return hot * BLOCK;
  }

  long targetBytes() {
    return Math.min(hot, budget) * BLOCK;
  }

  /** Returns how much of the plan is in the page cache now. */
  long cachedBytes() throws IOException, InterruptedException {
    Selection selection = new Selection();
    long[] missing = {0};
    hotSet.forEach(entry -> missing[0] += selection.missing(entry).cardinality());
    return Math.max(0, targetBytes() - missing[0] * BLOCK);
  }

  /** Reads the blocks that are not in the page cache. Returns false if the pace has stopped it. */
  boolean read(Pace pace) throws IOException, InterruptedException {
    Selection selection = new Selection();
    ByteBuffer buffer = ByteBuffer.allocate(MAX_RUN * BLOCK);
    boolean[] continues = {true};
    hotSet.forEach(
        entry ->
            continues[0] =
                continues[0] && read(entry.file(), selection.missing(entry), buffer, pace));
    return continues[0];
  }

  private boolean read(CachedFile file, BitSet blocks, ByteBuffer buffer, Pace pace)
      throws IOException, InterruptedException {
    for (int from = blocks.nextSetBit(0); from >= 0; ) {
      int to = Math.min(blocks.nextClearBit(from), from + MAX_RUN);
      // The file is not kept open while the pace waits, so that a dropped table frees its space.
      try (FileChannel channel = FileChannel.open(data.resolve(file.path()))) {
        channel.read(buffer.clear().limit((to - from) * BLOCK), (long) from * BLOCK);
      } catch (NoSuchFileException e) {
        return true;
      }
      if (!pace.throttle(buffer.limit())) {
        return false;
      }
      from = blocks.nextSetBit(to);
    }
    return true;
  }

  private HotSet.Entry present(HotSet.Entry entry) {
    int length = entry.file().blocks(data);
    return new HotSet.Entry(
        entry.file(), entry.buffered().get(0, length), entry.cached().get(0, length));
  }

  /** One pass over the hot set, which selects blocks until the budget is spent. */
  private final class Selection {
    private long bufferedLeft = Math.min(buffered, budget);
    private long cachedLeft = budget - bufferedLeft;

    BitSet missing(HotSet.Entry entry) throws IOException {
      HotSet.Entry present = present(entry);
      BitSet blocks = first(present.buffered(), bufferedLeft);
      BitSet others = first(present.cached(), cachedLeft);
      bufferedLeft -= blocks.cardinality();
      cachedLeft -= others.cardinality();
      blocks.or(others);
      blocks.andNot(pageCache.cached(data.resolve(entry.file().path()), blocks.length()));
      return blocks;
    }

    private static BitSet first(BitSet blocks, long count) {
      return blocks.cardinality() <= count
          ? blocks
          : blocks.get(0, blocks.stream().skip(count).findFirst().orElseThrow());
    }
  }
}
