package dev.regent.node.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads synthetic WAL, whose records lie exactly where a test needs them. */
class WalTailTest {
  private static final int PAGE = 8192;
  private static final int SEGMENT = 1 << 20;
  private static final int FIRST_RECORD = SEGMENT + 40;
  private static final int SHUTDOWN = 0x00;
  private static final int NOOP = 0x20;
  private static final int SWITCH = 0x40;

  @TempDir Path data;

  private final ByteBuffer wal =
      ByteBuffer.allocate(3 * SEGMENT).order(ByteOrder.nativeOrder()).position(SEGMENT);
  private int previous;

  /** A switch record has 24 bytes, so it continues on the next page if 8 or 16 are left. */
  @ParameterizedTest
  @ValueSource(ints = {0, 8, 16, 24, 32})
  void s4TheEndIsFoundWhereverASwitchRecordLiesOnItsPage(int bytesLeft) throws IOException {
    append(NOOP, SEGMENT + PAGE - bytesLeft - FIRST_RECORD);
    append(SWITCH, 24);
    wal.position(2 * SEGMENT);
    append(NOOP, 104);
    WalTail tail = write();

    for (int known : new int[] {0, SEGMENT + PAGE, 2 * SEGMENT, wal.position()}) {
      assertThat(tail.end(new Lsn(known)))
          .as("known up to %s", new Lsn(known))
          .isEqualTo(new Position(1, new Lsn(wal.position())));
    }
  }

  /** The record is padded to 120 bytes. */
  @ParameterizedTest(name = "{0} bytes before {1} => {2} bytes after it")
  @CsvSource({"200, 8192, -80", "120, 8192, 0", "64, 8192, 80", "8, 8192, 136", "64, 1048576, 96"})
  void aCheckpointEndsAfterTheHeaderOfAPageOrASegment(int before, int boundary, int after)
      throws IOException {
    int start = SEGMENT + boundary - before;
    while (wal.position() / PAGE < start / PAGE) {
      append(NOOP, PAGE - (wal.position() == SEGMENT ? 40 : 24));
    }
    append(NOOP, start - wal.position() - (wal.position() == SEGMENT ? 40 : 24));
    append(SHUTDOWN, 114);

    assertThat(write().endOf(new Lsn(start), WalRecord::isShutdownCheckpoint))
        .contains(new Lsn(SEGMENT + boundary + after));
  }

  @ParameterizedTest
  @CsvSource({
    "0x00, 0, true, true",
    "0x10, 0, false, true",
    "0x10, 8, false, false",
    "0x20, 0, false, false"
  })
  void aCheckpointIsRecognizedByItsKindAndItsRedoLsn(
      String operation, long redo, boolean isShutdown, boolean hasRedo) throws IOException {
    append(Integer.decode(operation), 114);
    WalTail tail = write();
    Lsn start = new Lsn(FIRST_RECORD);

    assertThat(tail.endOf(start, WalRecord::isShutdownCheckpoint).isPresent())
        .isEqualTo(isShutdown);
    assertThat(tail.endOf(start, it -> it.isCheckpointFrom(new Lsn(redo))).isPresent())
        .isEqualTo(hasRedo);
    assertThat(tail.endOf(new Lsn(FIRST_RECORD + 120), it -> true)).isEmpty();
  }

  @Test
  void aPageIsReadOnceForAllOfItsRecords() throws IOException {
    WalTail tail = writeSmallRecords();
    tail.end(); // Loading classes reads files too.
    long before = bytesRead();

    assertThat(tail.end().lsn()).isEqualTo(new Lsn(wal.position()));
    assertThat(bytesRead() - before).isBetween((long) SEGMENT, 2L * SEGMENT);
  }

  @Test
  void s4ASecondCallSeesRecordsThatWereAddedToTheLastPage() throws IOException {
    append(NOOP, 104);
    WalTail tail = write();
    Position first = tail.end();
    append(NOOP, 104);
    write();

    assertThat(tail.end(first.lsn()).lsn()).isEqualTo(new Lsn(wal.position()));
  }

  @Test
  void anInterruptedScanCanBeContinued() throws IOException {
    WalTail tail = writeSmallRecords();
    Predicate<WalRecord> interrupts =
        record -> {
          Thread.currentThread().interrupt();
          return true;
        };
    Throwable failure = catchThrowable(() -> tail.read(new Lsn(FIRST_RECORD), interrupts));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(failure).isInstanceOf(ClosedByInterruptException.class);
    assertThat(tail.progress()).isEqualTo(new Position(1, new Lsn(FIRST_RECORD + 127 * 64)));
    assertThat(tail.end(tail.progress().lsn()).lsn()).isEqualTo(new Lsn(wal.position()));
  }

  private WalTail writeSmallRecords() throws IOException {
    while (wal.position() < 2 * SEGMENT + PAGE) {
      append(NOOP, 64);
    }
    return write();
  }

  private static long bytesRead() throws IOException {
    return Long.parseLong(
        Files.readAllLines(Path.of("/proc/thread-self/io")).getFirst().replace("rchar: ", ""));
  }

  private void append(int operation, int length) {
    ByteBuffer record = ByteBuffer.allocate(length).order(ByteOrder.nativeOrder());
    record.putInt(0, length).putLong(8, previous).put(16, (byte) operation);
    CRC32C checksum = new CRC32C();
    checksum.update(record.array(), 24, length - 24);
    checksum.update(record.array(), 0, 20);
    record.putInt(20, (int) checksum.getValue());

    beginPageIfDue(0);
    previous = wal.position();
    while (record.hasRemaining()) {
      beginPageIfDue(record.remaining());
      wal.put(record.get());
    }
  }

  private void beginPageIfDue(int restOfRecord) {
    int at = wal.position();
    if (at % PAGE == 0) {
      wal.putShort(at + 2, (short) (restOfRecord > 0 ? 1 : 0));
      wal.putLong(at + 8, at).putInt(at + 16, restOfRecord);
      wal.position(at + (at % SEGMENT == 0 ? 40 : 24));
    }
  }

  private WalTail write() throws IOException {
    Path folder = Files.createDirectories(data.resolve("pg_wal"));
    for (int start = SEGMENT; start < wal.capacity(); start += SEGMENT) {
      Files.write(
          folder.resolve(WalSegment.at(1, new Lsn(start), SEGMENT).name()),
          Arrays.copyOfRange(wal.array(), start, start + SEGMENT));
    }
    Position checkpoint = new Position(1, new Lsn(FIRST_RECORD));
    return new WalTail(
        data,
        new ControlFile(
            "1",
            ControlFile.State.IN_ARCHIVE_RECOVERY,
            checkpoint,
            Position.NONE,
            PAGE,
            SEGMENT,
            Map.of()));
  }

  @Test
  void noRecordBeginsAtAnUnalignedPosition() throws IOException {
    append(NOOP, 104);

    assertThat(write().endOf(new Lsn(SEGMENT + PAGE - 1), it -> true)).isEmpty();
  }

  @Test
  void aControlFileWithAnUnalignedCheckpointIsRejected() {
    byte[] file =
        Base64.getMimeDecoder()
            .decode(
                """
                BwAAAAAAAABxBwAAAAAAAAEAAAAAAAAAAAAAAAAAAAD/AxAAAAAAAAAAAAAAAAAAAQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
                AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
                AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAIAAAAAAAAAAAAAAABAAAAAAQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
                AAAAAAAAAAAAAAAAAAAAAAAAk+iBrMdLZ0gAAAAAAAAAAAAAAADqmnBCAAAAAAAAAAA=""");

    assertThat(catchThrowable(() -> ControlFile.parse(file)))
        .hasMessage("pg_control is damaged: it has the invalid checkpoint location 0/1003FF");
  }
}
