package dev.regent.node.postgres.wal;

import dev.regent.protocol.values.Lsn;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.Set;

/**
 * The parts of a WAL record that show whether a client caused it, and when. The layout and the
 * numbers are those of PostgreSQL's {@code xlogrecord.h}, {@code rmgrlist.h} and the headers of its
 * resource managers, REL_15_STABLE to REL_19_STABLE.
 *
 * @param manager the resource manager id
 * @param operation the resource manager's operation code
 * @param transaction the transaction id; 0 if the record has none
 * @param data the first bytes after the header; valid until the next record is read
 */
public record WalRecord(int manager, int operation, int transaction, ByteBuffer data) {
  /** The length of a record's header. */
  public static final int HEADER = 24;

  // These are offsets in the header.
  private static final int INFO = 16;
  private static final int MANAGER = 17;

  private static final Instant POSTGRES_EPOCH = Instant.parse("2000-01-01T00:00:00Z");

  /** How many bytes of the data are kept. They cover the first block reference. */
  static final int BEGINNING = 64;

  private static final int XLOG = 0;
  private static final int TRANSACTION = 1;
  private static final int STORAGE = 2;
  private static final int DATABASE = 4;
  private static final int TABLESPACE = 5;
  private static final int MULTIXACT = 6;
  private static final int HEAP2 = 9;
  private static final int HEAP = 10;
  private static final int GENERIC = 20;
  private static final int MESSAGE = 21;

  /**
   * The resource managers that do not change user data directly: XLOG, CLOG, Standby, and the index
   * types, which change only after their tables.
   */
  private static final Set<Integer> WITHOUT_DATA = Set.of(0, 3, 8, 11, 12, 13, 14, 16, 17, 18);

  /** Masks the highest bit of the operation, which heap and transaction records use as a flag. */
  private static final int WITHOUT_FLAG = 0x70;

  private static final Set<Integer> ENDS_OF_TRANSACTIONS = Set.of(0x00, 0x20, 0x60);
  private static final Set<Integer> DECODED_ENDS = Set.of(0x00, 0x30, 0x40);

  /** This and the next two constants identify the parts that precede a record's main data. */
  private static final byte TOP_LEVEL_TRANSACTION = (byte) 252;

  private static final byte ORIGIN = (byte) 253;
  private static final byte SHORT_DATA = (byte) 255;
  private static final Set<Integer> COMMITS = Set.of(0x00, 0x10, 0x30);
  private static final int SHUTDOWN_CHECKPOINT = 0x00;
  private static final int ONLINE_CHECKPOINT = 0x10;
  private static final int SWITCH = 0x40;
  private static final int RESTORE_POINT = 0x70;
  private static final int END_OF_RECOVERY = 0x90;
  private static final int PREPARE = 0x10;
  private static final int ABORT_PREPARED = 0x40;
  private static final int HINT_IMAGE = 0xA0;
  private static final int COPY_DIRECTORY = 0x00;
  private static final int DROP_DIRECTORY = 0x20;
  private static final int TRUNCATE = 0x20;
  private static final int TRUNCATE_MULTIXACTS = 0x30;
  private static final int IN_PLACE = 0x70;

  /**
   * The Heap2 operations that rewrite, insert or lock rows. The other Heap2 operations are cleanup,
   * or only accompany another record.
   */
  private static final Set<Integer> WRITES_ROWS = Set.of(0x00, 0x50, 0x60);

  /**
   * The OIDs of {@code pg_statistic}, {@code pg_statistic_ext_data} and their TOAST tables. No user
   * table ever gets these numbers.
   */
  private static final Set<Integer> STATISTICS = Set.of(2619, 2840, 3429, 3430);

  /** The maximum length of a block reference up to and including the relation's file number. */
  private static final int REFERENCE = 23;

  private static final int HAS_IMAGE = 0x10;
  private static final int HAS_HOLE = 0x01;
  private static final int COMPRESSED = 0x1C;

  /** The end of the logical message that the node writes to force a WAL flush. */
  private static final byte[] OWN_MESSAGE = {'r', 'e', 'g', 'e', 'n', 't', 0};

  /** Reads the fields of {@code XLogRecord}. */
  public static WalRecord of(ByteBuffer header, ByteBuffer data) {
    return new WalRecord(
        header.get(MANAGER),
        header.get(INFO) & 0xF0,
        header.getInt(4),
        data.order(ByteOrder.nativeOrder()));
  }

  /**
   * Whether the record is of a kind that vacuum, {@code analyze}, checkpoints or the node itself
   * write. Returns false if that is uncertain. Any change to data, schema, sequences or roles
   * begins with a record for which this returns false.
   */
  public boolean isMaintenance() {
    return switch (manager) {
      case TRANSACTION -> ENDS_OF_TRANSACTIONS.contains(operation & WITHOUT_FLAG);
      case STORAGE -> operation == TRUNCATE;
      case MULTIXACT -> operation == TRUNCATE_MULTIXACTS;
      case HEAP -> (operation & WITHOUT_FLAG) == IN_PLACE || STATISTICS.contains(table());
      case HEAP2 -> !WRITES_ROWS.contains(operation & WITHOUT_FLAG) || STATISTICS.contains(table());
      case GENERIC -> transaction == 0; // Indexes of extensions are vacuumed, too.
      case MESSAGE -> isOwnMessage();
      default -> WITHOUT_DATA.contains(manager);
    };
  }

  /** Whether the record commits or prepares a transaction. */
  public boolean isCommit() {
    return manager == TRANSACTION && COMMITS.contains(operation & WITHOUT_FLAG);
  }

  public boolean isPrepare() {
    return manager == TRANSACTION && (operation & WITHOUT_FLAG) == PREPARE;
  }

  public boolean isRollbackPrepared() {
    return manager == TRANSACTION && (operation & WITHOUT_FLAG) == ABORT_PREPARED;
  }

  /** Whether the WAL continues in the next segment. */
  public boolean isSwitch() {
    return manager == XLOG && operation == SWITCH;
  }

  /** Like {@link #isSwitch()}, but allocates nothing, because a failover reads every header. */
  static boolean isSwitch(ByteBuffer header) {
    return header.get(MANAGER) == XLOG && (header.get(INFO) & 0xF0) == SWITCH;
  }

  public boolean isRestorePoint() {
    return manager == XLOG && operation == RESTORE_POINT;
  }

  /** Returns the new timeline if this is the record of a promotion. */
  public Optional<Integer> promotion() {
    return manager == XLOG && operation == END_OF_RECOVERY
        ? Optional.of(data.getInt(mainData() + Long.BYTES))
        : Optional.empty();
  }

  /**
   * {@code ALTER DATABASE SET TABLESPACE} deletes the old directory after its commit. Unlike the
   * record of {@code DROP DATABASE}, that record has no transaction.
   */
  public boolean endsMoveOfDatabase() {
    return deletesDatabase() && transaction == 0;
  }

  /** Whether the record deletes a database's folder, after a drop or a move. */
  public boolean deletesDatabase() {
    return manager == DATABASE && operation == DROP_DIRECTORY;
  }

  /** Returns the OID of the original if this record copies a database's folder. */
  public Optional<Integer> copiedDatabase() {
    return manager == DATABASE && operation == COPY_DIRECTORY
        ? Optional.of(data.getInt(mainData() + 2 * Integer.BYTES))
        : Optional.empty();
  }

  /** The OID of the database whose folder or page changes, except in hint bits; otherwise 0. */
  public int changedDatabase() {
    if (manager == DATABASE) {
      return data.getInt(mainData());
    }
    return manager == XLOG && operation == HINT_IMAGE ? 0 : locator(4);
  }

  /** Returns the timestamp of a transaction's end, a restore point or a promotion. */
  public Instant time() {
    return POSTGRES_EPOCH.plus(
        data.getLong(mainData() + (isPrepare() ? 16 : 0)), ChronoUnit.MICROS);
  }

  public boolean isShutdownCheckpoint() {
    return manager == XLOG && operation == SHUTDOWN_CHECKPOINT;
  }

  /** Whether the record is a checkpoint from which recovery begins at this LSN. */
  public boolean isCheckpointFrom(Lsn redo) {
    return manager == XLOG
        && operation <= ONLINE_CHECKPOINT
        && data.limit() == BEGINNING
        && data.getLong(mainData()) == redo.value();
  }

  /** The relation file number in the record's first block reference; 0 if it has none. */
  private int table() {
    return locator(8);
  }

  /** Whether the record creates or drops a tablespace. */
  public boolean changesTablespaces() {
    return manager == TABLESPACE;
  }

  /**
   * Whether the record may cause a logical replication slot of this database to send data. That is
   * true for a commit, the end of a prepared transaction, and a client's logical message.
   */
  public boolean isDecodedIn(int database) {
    try {
      return isForDatabase(database);
    } catch (IndexOutOfBoundsException e) {
      return true; // The record is too short to rule out this database.
    }
  }

  private boolean isForDatabase(int database) {
    if (manager == MESSAGE) {
      return !isOwnMessage() && data.getInt(mainData()) == database;
    }
    if (manager != TRANSACTION || !DECODED_ENDS.contains(operation & WITHOUT_FLAG)) {
      return false;
    }
    int flags = mainData() + Long.BYTES; // The flags follow a timestamp.
    boolean namesDatabase = (operation & ~WITHOUT_FLAG) != 0 && (data.getInt(flags) & 1) != 0;
    return !namesDatabase || data.getInt(flags + Integer.BYTES) == database;
  }

  /** The offset of the main data in a record that has no block references. */
  private int mainData() {
    int at = data.get(0) == ORIGIN ? 3 : 0;
    at += data.get(at) == TOP_LEVEL_TRANSACTION ? 5 : 0;
    return at + (data.get(at) == SHORT_DATA ? 2 : 5);
  }

  /** Reads a field of the first block's locator: the tablespace, the database and the file. */
  private int locator(int offset) {
    int fields = 4; // The reference begins with a block id, flags, and the length of its data.
    if (data.limit() < REFERENCE || data.get(0) != 0) {
      return 0;
    }
    if ((data.get(1) & HAS_IMAGE) != 0) {
      int image = data.get(fields + 4);
      fields += (image & HAS_HOLE) != 0 && (image & COMPRESSED) != 0 ? 7 : 5;
    }
    return data.getInt(fields + offset);
  }

  /** Whether this is the logical message that the node writes to force a WAL flush. */
  public boolean isOwnMessage() {
    int start = data.limit() - OWN_MESSAGE.length;
    return manager == MESSAGE
        && start > 0
        && data.slice(start, OWN_MESSAGE.length).equals(ByteBuffer.wrap(OWN_MESSAGE));
  }
}
