package dev.regent.node.addon.backup.find;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.Downloads;
import dev.regent.node.addon.backup.catalog.WalRange;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.Scratch;
import dev.regent.node.disk.Bytes;
import dev.regent.node.postgres.wal.WalPage;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Downloads a range of WAL into a scratch directory, one batch ahead of its reader. All files get
 * the name of the last timeline, because {@code pg_waldump} cannot follow a timeline switch.
 */
final class Batches implements RawRecord.Source, AutoCloseable {
  private static final long BATCH_BYTES = 128L << 20;

  /** The disk space in bytes that a search must leave free for the member's own server. */
  private static final long RESERVE = 256L << 20;

  /** A heap record with two page images is shorter than this. */
  private static final int MAX_RECORD_BYTES = 4 * RawRecord.PAGE_SIZE;

  private final Repository repository;
  private final WalRange range;
  private final long batchSize;
  private final Scratch scratch;
  private final Downloads<Path> downloads;

  // These are segment numbers.
  private long oldest;
  private long available;

  Batches(Repository repository, WalRange range) throws IOException {
    this.repository = repository;
    this.range = range;
    batchSize = Math.max(1, BATCH_BYTES / range.segmentSize());
    oldest = range.first();
    available = oldest - 1;
    Path folder = repository.settings().folder();
    Scratch.deleteAbandoned(folder);
    long needed = Math.min(range.segments(), 2 * batchSize + 1) * range.segmentSize() + RESERVE;
    if (Files.getFileStore(folder).getUsableSpace() < needed) {
      throw new BackupException(
          "the search needs %s of free disk space in %s: free some, or run the command on another member"
              .formatted(Bytes.format(needed), folder));
    }
    scratch = new Scratch(folder);
    downloads = new Downloads<>(range, this::fetch);
  }

  Path folder() {
    return scratch.path;
  }

  boolean hasNext() {
    return available < range.last();
  }

  /**
   * Waits for the next batch, and returns the position at which it ends. The last segment of the
   * previous batch is kept, because a record may continue in the new batch.
   */
  Lsn next() throws IOException, InterruptedException {
    for (; oldest < available; oldest++) {
      Files.delete(file(oldest));
    }
    long horizon = Math.min(available + 2 * batchSize, range.last());
    // A batch that ended in the middle of a long commit would hide it from both batches.
    for (long end = Math.min(available + batchSize, horizon);
        available < end || (available < horizon && isWithinOneRecord(available));
        available++) {
      var unused = downloads.next(horizon);
    }
    return range.segment(available).end();
  }

  /** Whether the record at the beginning of a segment may fill it. Page headers take under 1 %. */
  private boolean isWithinOneRecord(long number) throws IOException {
    return page(range.segment(number).start().value()).remaining() > range.segmentSize() * 0.99;
  }

  private Path fetch(long number) throws IOException, InterruptedException {
    try (Scratch own = new Scratch(repository.settings().folder())) {
      return Files.move(
          repository.fetch(range.system(), range.segment(number).name(), own), file(number));
    }
  }

  private Path file(long number) {
    return scratch.path.resolve(
        new WalSegment(range.path().timeline(), number, range.segmentSize()).name());
  }

  /** Whether a segment begins with the rest of a record. */
  boolean beginsWithinRecord(Lsn segmentStart) throws IOException {
    return page(segmentStart.value()).remaining() > 0;
  }

  @Override
  public RawRecord read(Lsn position) throws IOException {
    WalPage page = page(position.value());
    int pageSize = page.bytes().capacity();
    ByteBuffer rest = page.bytes().position((int) (position.value() % pageSize));
    ByteBuffer record =
        ByteBuffer.allocate(Math.min(rest.getInt(rest.position()), MAX_RECORD_BYTES));
    for (long address = position.value(); ; rest = page(address).bytes()) {
      record.put(rest.slice(rest.position(), Math.min(rest.remaining(), record.remaining())));
      if (!record.hasRemaining()) {
        return new RawRecord(record.flip());
      }
      address += pageSize;
    }
  }

  private WalPage page(long position) throws IOException {
    long number = position / range.segmentSize();
    try (FileChannel channel = FileChannel.open(file(number))) {
      WalPage page = WalPage.forSegment(channel, range.segmentSize()).orElse(null);
      if (page == null || !page.read(channel, position - position % page.bytes().capacity())) {
        throw new BackupException(
            "the archived WAL segment %s is damaged".formatted(range.segment(number).name()));
      }
      return page;
    }
  }

  @Override
  public void close() throws IOException {
    try (scratch) {
      downloads.close();
    }
  }
}
