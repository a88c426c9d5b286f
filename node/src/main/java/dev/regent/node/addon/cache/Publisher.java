package dev.regent.node.addon.cache;

import dev.regent.node.disk.OwnerOnly;
import dev.regent.protocol.status.CacheStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedOutputStream;

/** Writes the primary's hot set to the file that the standbys fetch. */
final class Publisher {
  /** A smaller cluster fills its cache within seconds, even at 3,000 reads per second. */
  private static final long MIN_BLOCKS = (64 << 20) / CachedFile.BLOCK;

  /** Leaves space for the data that the compressor has not written yet. */
  private static final long MAX_WRITTEN = HotSet.MAX_BYTES - (1 << 20);

  private Publisher() {}

  /** Whether the databases are large enough for warming to help. */
  static boolean isWorthwhile(Path data, Stream<CachedFile> files) {
    AtomicLong blocks = new AtomicLong();
    return files.anyMatch(file -> blocks.addAndGet(file.blocks(data)) >= MIN_BLOCKS);
  }

  /** Replaces the file atomically. The version changes only if the hot set does. */
  static CacheStatus publish(
      Path data, Stream<CachedFile> files, SharedBuffers buffers, PageCache pageCache)
      throws IOException {
    Path draft = data.resolve(HotSet.FILE + ".new");
    Files.deleteIfExists(draft);
    CRC32 checksum = new CRC32();
    long bytes;
    try (FileChannel channel = OwnerOnly.create(draft);
        HotSet.Writer writer =
            new HotSet.Writer(
                new CheckedOutputStream(Channels.newOutputStream(channel), checksum))) {
      bytes = files.mapToLong(file -> add(data, file, buffers, pageCache, channel, writer)).sum();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    Files.move(draft, data.resolve(HotSet.FILE), StandardCopyOption.ATOMIC_MOVE);
    return new CacheStatus(CacheStatus.PUBLISHING, checksum.getValue() + 1, bytes, bytes, bytes);
  }

  /** Writes the hot blocks of one file, and returns their size in bytes. */
  private static long add(
      Path data,
      CachedFile file,
      SharedBuffers buffers,
      PageCache pageCache,
      FileChannel channel,
      HotSet.Writer writer) {
    try {
      BitSet buffered = buffers.of(file);
      BitSet cached = pageCache.cached(data.resolve(file.path()), file.blocks(data));
      cached.andNot(buffered);
      HotSet.Entry entry = new HotSet.Entry(file, buffered, cached);
      if (entry.blocks() == 0 || channel.position() >= MAX_WRITTEN) {
        return 0;
      }
      writer.add(entry);
      return (long) entry.blocks() * CachedFile.BLOCK;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
