package dev.regent.node.postgres.directory;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.KnownVersions;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * Reads {@code global/pg_control} without {@code pg_controldata}, which not every installation has.
 * The layout is that of {@code ControlFileData} in PostgreSQL's {@code
 * src/include/catalog/pg_control.h}, REL_13_STABLE to REL_19_STABLE, with 8-byte alignment.
 * PostgreSQL 17 added a field in former padding, 18 added one before the checksum, and 19 made the
 * checkpoint longer and added a field before the WAL sizes.
 *
 * @param checkpoint the position of the latest checkpoint record
 * @param minimumRecoveryEnd the position that a standby has certainly replayed; {@link
 *     Position#NONE} on a primary
 * @param blockSize the WAL block size in bytes
 * @param segmentSize the WAL segment size in bytes
 * @param limits the minimum values of settings for a start in recovery
 */
public record ControlFile(
    String systemId,
    State state,
    Position checkpoint,
    Position minimumRecoveryEnd,
    int blockSize,
    int segmentSize,
    Map<String, Integer> limits) {
  public static final String PATH = "global/pg_control";

  /** The settings that must not be lower on a standby, in the order of the file. */
  public static final List<String> LIMITS =
      List.of(
          "max_connections",
          "max_worker_processes",
          "max_wal_senders",
          "max_prepared_transactions",
          "max_locks_per_transaction");

  /** The number of attempts to read the file, because a read during a write may be torn. */
  public static final int ATTEMPTS = 10;

  private static final Duration PAUSE = Duration.ofMillis(10);

  private static final int VERSION = 8;
  private static final int BLOCK = 8192;

  /**
   * The byte offsets in pg_control that differ between PostgreSQL versions.
   *
   * @param minimum the offset of the minimum recovery point. {@code max_connections} and the other
   *     limits follow at fixed distances
   * @param sizes the offset of the WAL block size, which is followed by the segment size
   * @param checksum the offset of the checksum, which covers all preceding bytes
   */
  private record Layout(int minimum, int sizes, int checksum) {
    /** The offset of the data block size. */
    int pageSize() {
      return minimum + 80;
    }

    static Layout of(int version) {
      return switch (version) {
        case 1300, 1700 -> new Layout(136, 224, 288);
        case 1800 -> new Layout(136, 224, 292);
        case 1905 -> new Layout(144, 236, 308);
        default ->
            throw new PostgresException(
                version == 0
                    ? PATH + " is damaged: it begins with zeros"
                    : "pg_control has format version %d, but Regent supports only PostgreSQL %s"
                        .formatted(version, KnownVersions.RANGE));
      };
    }
  }

  /** The state of the database, in the order of PostgreSQL's {@code DBState}. */
  public enum State {
    STARTING_UP,
    SHUT_DOWN,
    SHUT_DOWN_IN_RECOVERY,
    SHUTTING_DOWN,
    IN_CRASH_RECOVERY,
    IN_ARCHIVE_RECOVERY,
    IN_PRODUCTION
  }

  /** Copies the map. */
  public ControlFile {
    limits = Map.copyOf(limits);
  }

  /** Reads the control file of a data directory. */
  public static ControlFile of(Path directory) throws InterruptedException {
    return parse(bytes(directory)).orElseThrow();
  }

  /**
   * The transactions of the latest checkpoint.
   *
   * @param oldestActive the oldest running transaction; 0 after a shutdown
   * @param next the next transaction id, without its epoch
   * @param pageSize the size of a page of the commit log in bytes
   */
  public record Transactions(int oldestActive, int next, int pageSize) {
    public static Transactions of(Path directory) throws InterruptedException {
      ByteBuffer bytes = ByteBuffer.wrap(bytes(directory)).order(ByteOrder.nativeOrder());
      Layout layout = Layout.of(bytes.getInt(VERSION));
      return new Transactions(
          bytes.getInt(layout.minimum() - 16),
          (int) bytes.getLong(layout.minimum() - 72),
          bytes.getInt(layout.pageSize()));
    }
  }

  /** Whether the directory has this database system. False if pg_control is missing or damaged. */
  public static boolean belongsTo(Path directory, String systemId) throws InterruptedException {
    try {
      return of(directory).systemId().equals(systemId);
    } catch (PostgresException missingOrDamaged) {
      return false;
    }
  }

  /** Reads the whole file, and retries if a concurrent write made the checksum invalid. */
  public static byte[] bytes(Path directory) throws InterruptedException {
    Path file = directory.resolve(PATH);
    try {
      for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
        byte[] read = Files.readAllBytes(file);
        if (parse(read).isPresent()) {
          return read;
        }
        Deadline.pause(PAUSE);
      }
    } catch (IOException e) {
      throw new PostgresException("cannot read " + file, e);
    }
    throw new PostgresException(file + " is damaged: its checksum is wrong");
  }

  /**
   * Gives a cleanly shut down database a new system identifier, and resets its timeline to 1. The
   * existing WAL then no longer matches {@code pg_control}, so {@code pg_resetwal} must run before
   * the next start.
   */
  public static void renewIdentity(Path directory, long systemId)
      throws IOException, InterruptedException {
    ByteBuffer bytes = ByteBuffer.wrap(bytes(directory)).order(ByteOrder.nativeOrder());
    bytes.putLong(0, systemId);
    // These fields are the checkpoint's current and previous timelines. They are reset here,
    // because pg_resetwal can raise them but not lower them.
    bytes.putInt(48, 1).putInt(52, 1);
    int end = Layout.of(bytes.getInt(VERSION)).checksum();
    Durable.write(directory.resolve(PATH), bytes.putInt(end, checksum(bytes, end)).array());
  }

  /**
   * Makes a copy of a primary consistent only once it has replayed WAL up to this position. {@code
   * pg_rewind} changes the same fields.
   */
  public static void requireRecoveryTo(Path directory, Position position)
      throws IOException, InterruptedException {
    ByteBuffer bytes = ByteBuffer.wrap(bytes(directory)).order(ByteOrder.nativeOrder());
    Layout layout = Layout.of(bytes.getInt(VERSION));
    bytes.putInt(16, List.of(State.values()).indexOf(State.IN_ARCHIVE_RECOVERY));
    bytes.putLong(layout.minimum(), position.lsn().value());
    bytes.putInt(layout.minimum() + 8, position.timeline());
    int end = layout.checksum();
    Durable.write(directory.resolve(PATH), bytes.putInt(end, checksum(bytes, end)).array());
  }

  /** Parses the file; empty if the checksum is wrong. */
  public static Optional<ControlFile> parse(byte[] content) {
    ByteBuffer bytes = ByteBuffer.wrap(content).order(ByteOrder.nativeOrder());
    try {
      Layout layout = Layout.of(bytes.getInt(VERSION));
      int end = layout.checksum();
      return checksum(bytes, end) == bytes.getInt(end)
          ? Optional.of(parse(bytes, layout))
          : Optional.empty();
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      return Optional.empty(); // The file is truncated.
    }
  }

  private static ControlFile parse(ByteBuffer bytes, Layout layout) {
    int minimum = layout.minimum();
    int state = bytes.getInt(16);
    if (state < 0 || state >= State.values().length) {
      throw new PostgresException("pg_control is damaged: it has the unknown state " + state);
    }
    Lsn checkpoint = new Lsn(bytes.getLong(32));
    // pgBackRest writes 0/DEAD into a restored file, so that no server starts without backup_label.
    if (checkpoint.value() % Long.BYTES != 0 && checkpoint.value() != 0xDEAD) {
      throw new PostgresException(
          "pg_control is damaged: it has the invalid checkpoint location " + checkpoint);
    }
    return new ControlFile(
        Long.toUnsignedString(bytes.getLong(0)),
        State.values()[state],
        new Position(bytes.getInt(48), checkpoint),
        new Position(bytes.getInt(minimum + 8), new Lsn(bytes.getLong(minimum))),
        size("WAL block", bytes.getInt(layout.sizes()), 1 << 10, 1 << 16),
        size("WAL segment", bytes.getInt(layout.sizes() + 4), 1 << 20, 1 << 30),
        LIMITS.stream()
            .collect(
                Collectors.toUnmodifiableMap(
                    name -> name, name -> bytes.getInt(minimum + 44 + 4 * LIMITS.indexOf(name)))));
  }

  /** Checks a size as PostgreSQL does: it must be a power of two within these limits. */
  private static int size(String name, int bytes, int min, int max) {
    if (Integer.bitCount(bytes) != 1 || bytes < min || bytes > max) {
      throw new PostgresException(
          "pg_control is damaged: it has the invalid %s size %d".formatted(name, bytes));
    }
    return bytes;
  }

  /**
   * Returns the bytes of a minimal {@code pg_control}. It has only the fields by which backup tools
   * recognize a database system, so no server can start with it.
   */
  public static byte[] identifying(String systemId, int major, int segmentSize) {
    int version = major <= 16 ? 1300 : major == 19 ? 1905 : major * 100;
    Layout layout = Layout.of(version);
    ByteBuffer bytes = ByteBuffer.allocate(BLOCK).order(ByteOrder.nativeOrder());
    bytes.putLong(0, Long.parseUnsignedLong(systemId)).putInt(VERSION, version);
    bytes.putInt(layout.pageSize(), BLOCK).putInt(layout.sizes(), BLOCK);
    bytes.putInt(layout.sizes() + 4, segmentSize);
    return bytes.putInt(layout.checksum(), checksum(bytes, layout.checksum())).array();
  }

  private static int checksum(ByteBuffer bytes, int end) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(0, end));
    return (int) crc.getValue();
  }

  /** Returns the newest timeline in this file. */
  public int timeline() {
    return Math.max(checkpoint.timeline(), minimumRecoveryEnd.timeline());
  }

  /** Returns the latest position in this file. Recovery must replay the WAL at least up to it. */
  public Position reached() {
    return minimumRecoveryEnd.isAfter(checkpoint) ? minimumRecoveryEnd : checkpoint;
  }

  /** Whether the server was a primary and shut down cleanly. */
  public boolean shutDown() {
    return state == State.SHUT_DOWN;
  }

  /** Whether the server was a standby and shut down cleanly. */
  public boolean shutDownInRecovery() {
    return state == State.SHUT_DOWN_IN_RECOVERY;
  }
}
