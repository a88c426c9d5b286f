package dev.regent.node.addon.backup.find;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.WalRange;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.Scratch;
import dev.regent.node.disk.Bytes;
import dev.regent.node.postgres.wal.WalPage;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Downloads a range of WAL into a scratch directory, one batch ahead of its reader. All files get
 * the name of the last timeline, because {@code pg_waldump} cannot follow a timeline switch.
 */
final class Batches implements AutoCloseable {
  private static final long BATCH_BYTES = 128L << 20;
  private static final int DOWNLOADS = 4;

  /** The disk space in bytes that a search must leave free for the member's own server. */
  private static final long RESERVE = 256L << 20;

  /** A heap record with two page images is shorter than this. */
  private static final int MAX_RECORD_BYTES = 4 * RawRecord.PAGE_SIZE;

  private final Repository repository;
  private final WalRange range;
  private final long batchSize;
  private final Scratch scratch;
  private final ExecutorService downloads =
      Threads.boundedPool("fetching WAL", DOWNLOADS, Duration.ofSeconds(10));
  private final Queue<Future<Path>> pending = new ArrayDeque<>();

  // These are segment numbers.
  private long oldest;
  private long available;
  private long requested;

  Batches(Repository repository, WalRange range) throws IOException {
    this.repository = repository;
    this.range = range;
    batchSize = Math.max(1, BATCH_BYTES / range.segmentSize());
    oldest = range.first();
    available = oldest - 1;
    requested = available;
    Path folder = repository.settings().folder();
    Scratch.deleteAbandoned(folder);
    long needed = Math.min(range.segments(), 2 * batchSize + 1) * range.segmentSize() + RESERVE;
    if (Files.getFileStore(folder).getUsableSpace() < needed) {
      throw new BackupException(
          "the search needs %s of free disk space in %s: free some, or run the command on another member"
              .formatted(Bytes.format(needed), folder));
    }
    scratch = new Scratch(folder);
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
    while (requested < Math.min(available + 2 * batchSize, range.last())) {
      long number = ++requested;
      pending.add(downloads.submit(() -> fetch(number)));
    }
    for (long end = Math.min(available + batchSize, range.last()); available < end; available++) {
      try {
        var unused = pending.remove().get();
      } catch (ExecutionException e) {
        throw new BackupException(
            "the WAL segment %s cannot be read: %s"
                .formatted(range.segment(available + 1).name(), Failures.describeRootCause(e)),
            e);
      }
    }
    return range.segment(available).end();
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

  /** Reads a record that {@code pg_waldump} has printed, or the beginning of a long one. */
  RawRecord read(Lsn position) throws IOException {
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
      downloads.shutdownNow();
      Deadline.despiteInterrupts(() -> downloads.awaitTermination(1, TimeUnit.MINUTES));
    }
  }
}
