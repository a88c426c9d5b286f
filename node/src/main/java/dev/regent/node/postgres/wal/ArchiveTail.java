package dev.regent.node.postgres.wal;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.api.PostgresException;
import dev.regent.node.postgres.api.SupersededException;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.process.Commands;
import dev.regent.node.postgres.process.FileCommand;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Before a forced promotion, fetches the archived WAL that follows the end of the standby's WAL.
 * PostgreSQL replays everything in {@code pg_wal} before it promotes. Regent runs {@code
 * restore_command} itself, because PostgreSQL would query the archive for every reserved timeline
 * number.
 */
public final class ArchiveTail {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveTail.class);

  /** Short, because the archive may have been lost together with the primary. */
  private static final Duration FIRST_SEGMENT_TIMEOUT = Duration.ofSeconds(20);

  private static final Duration SEGMENT_TIMEOUT = Duration.ofMinutes(2);

  /** The disk space, in segments, that is left for the promotion itself. */
  private static final int RESERVED_SEGMENTS = 4;

  /** Relative to the data directory, as a {@code restore_command} expects. */
  private static final Path FETCHED = Path.of("pg_wal", "regent.segment");

  private final Path data;
  private final Commands commands;
  private final Supplier<String> restoreCommand;

  public ArchiveTail(Path data, Commands commands, Supplier<String> restoreCommand) {
    this.data = data;
    this.commands = commands;
    this.restoreCommand = restoreCommand;
  }

  /**
   * Fetches segments of this timeline until the archive has no more. A failure ends the search and
   * is only logged, because an operator who forces a promotion has accepted that commits may be
   * lost.
   *
   * @param wanted returns false once the promotion is cancelled
   */
  public void fetch(Position end, BooleanSupplier wanted) throws IOException, InterruptedException {
    String text = restoreCommand.get();
    if (text.isEmpty()) {
      return;
    }
    FileCommand command = new FileCommand(commands, data, text);
    WalSegment next = WalSegment.at(end.timeline(), end.lsn(), ControlFile.of(data).segmentSize());
    int count = 0;
    try {
      while (wanted.getAsBoolean()) {
        restore(command, next, count == 0 ? FIRST_SEGMENT_TIMEOUT : SEGMENT_TIMEOUT);
        install(next, count == 0 ? next.offsetOf(end.lsn()) : 0);
        next = next.next();
        count++;
      }
    } catch (PostgresException | IOException e) {
      LOG.info(
          "fetched {} WAL segments from the archive before the forced promotion; {} is not"
              + " available: {}",
          count,
          next.name(),
          Failures.describe(e));
    } finally {
      Files.deleteIfExists(data.resolve(FETCHED));
    }
    if (!wanted.getAsBoolean()) {
      throw new SupersededException("the promotion");
    }
  }

  private void restore(FileCommand command, WalSegment segment, Duration timeout)
      throws IOException, InterruptedException {
    long free = Files.getFileStore(data.resolve("pg_wal")).getUsableSpace();
    if (free < (RESERVED_SEGMENTS + 1L) * segment.size()) {
      throw new PostgresException("the disk is full");
    }
    Files.deleteIfExists(data.resolve(FETCHED));
    command.run(timeout, FETCHED, segment.name());
    if (Files.size(data.resolve(FETCHED)) != segment.size()) {
      throw new PostgresException("it is incomplete in the archive");
    }
  }

  /** S16: a local segment is replaced only by one that begins with the same WAL. */
  private void install(WalSegment segment, int localBytes) throws IOException {
    Path fetched = data.resolve(FETCHED);
    Path local = fetched.resolveSibling(segment.name());
    long difference = localBytes == 0 ? -1 : Files.mismatch(fetched, local);
    if (difference >= 0 && difference < localBytes) {
      throw new PostgresException("the archived segment differs from the local one");
    }
    try (FileChannel file = FileChannel.open(fetched)) {
      file.force(true);
    }
    new ArchiveStatus(data).done(segment.name());
    Durable.rename(fetched, local);
  }
}
