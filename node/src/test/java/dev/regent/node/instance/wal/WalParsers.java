package dev.regent.node.instance.wal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.node.postgres.wal.WalTail;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import dev.regent.testing.fuzz.Parser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/** The parsers of the WAL and of the files that describe it, for {@code FuzzTest}. */
public final class WalParsers {
  /** The smallest sizes that PostgreSQL supports. */
  private static final int PAGE = 1024;

  public static final int SEGMENT = 1 << 20;

  private static final Lsn CHECKPOINT = new Lsn(SEGMENT + 40);
  private static final WalSegment FILE = WalSegment.at(1, CHECKPOINT, SEGMENT);

  /** The resource manager, the operation and the length of each record of the sample. */
  private static final int[][] RECORDS = {
    {0, 0x00, 114},
    {1, 0x80, 46},
    {21, 0x00, 57},
    {10, 0x00, 59},
    {9, 0x50, 60},
    {0, 0x90, 50},
    {1, 0x00, 700},
    {0, 0x70, 98},
    {1, 0x30, 34},
    {0, 0x40, 24}
  };

  public static final List<String> HISTORIES =
      List.of("1\t0/2800000\tno recovery target\n\n# reserved\n3\t1/5000000\tat a border\n");

  private WalParsers() {}

  /** Returns the first two pages of a segment, without the records' checksums. */
  public static byte[] segment() {
    ByteBuffer wal = ByteBuffer.allocate(2 * PAGE).order(ByteOrder.nativeOrder());
    wal.putLong(8, SEGMENT).putInt(32, SEGMENT).putInt(36, PAGE);
    wal.putLong(PAGE + 8, SEGMENT + PAGE);
    int at = 40;
    for (int[] record : RECORDS) {
      int length = record[2];
      wal.putInt(at, length).put(at + 16, (byte) record[1]).put(at + 17, (byte) record[0]);
      if (length > 24) {
        wal.put(at + 24, (byte) 255).put(at + 25, (byte) (length - 26));
        wal.putLong(at + 26, CHECKPOINT.value());
      }
      if (at < PAGE && at + length > PAGE) {
        wal.putShort(PAGE + 2, (short) 1).putInt(PAGE + 16, at + length - PAGE);
        at += 24;
      }
      at += (length + 7) & ~7;
    }
    return wal.array();
  }

  /** Sets the checksum of each record and its link to the previous record. */
  private static byte[] seal(byte[] segment) {
    int[] offsets = // The offsets of all bytes outside of the page headers.
        IntStream.range(40, segment.length).filter(at -> at % PAGE >= 24).toArray();
    ByteBuffer records = ByteBuffer.allocate(offsets.length).order(ByteOrder.nativeOrder());
    IntStream.of(offsets).forEach(at -> records.put(segment[at]));
    long previous = 0;
    for (int at = 0; at + 24 <= offsets.length; at += (records.getInt(at) + 7) & ~7) {
      int length = records.getInt(at);
      if (length < 24 || length > offsets.length - at) {
        break;
      }
      records.putLong(at + 8, previous);
      CRC32C checksum = new CRC32C();
      checksum.update(records.array(), at + 24, length - 24);
      checksum.update(records.array(), at, 20);
      records.putInt(at + 20, (int) checksum.getValue());
      previous = (long) SEGMENT + offsets[at];
    }
    IntStream.range(0, offsets.length).forEach(at -> segment[offsets[at]] = records.get(at));
    return segment;
  }

  public static Parser records(Path data) throws IOException {
    byte[] commitWithoutData = with(segment(), 160, 24);
    ControlFile control =
        new ControlFile(
            "1",
            ControlFile.State.SHUT_DOWN,
            new Position(1, CHECKPOINT),
            Position.NONE,
            PAGE,
            SEGMENT,
            Map.of());
    return Parser.ofFile(
            "WAL records",
            List.of(segment()),
            data.resolve("pg_wal").resolve(FILE.name()),
            () -> readWal(data, control) == RECORDS.length)
        .repairedBy(WalParsers::seal)
        .rejectingWith(PostgresException.class)
        .withInvalid(commitWithoutData);
  }

  /** Reads the WAL in every way that Regent does, and returns the number of valid records. */
  private static int readWal(Path data, ControlFile control) throws IOException {
    WalTail tail = new WalTail(data, control);
    tail.end();
    tail.end(new Lsn(SEGMENT + 2 * PAGE));
    List<Boolean> records = new ArrayList<>();
    tail.read(
        control.checkpoint().lsn(),
        record -> records.add(record.isMaintenance() ^ record.isDecodedIn(5)));
    Lsn checkpoint = control.checkpoint().lsn();
    tail.endOf(checkpoint, record -> record.isCheckpointFrom(checkpoint));
    return records.size();
  }

  /** Also reads the WAL with each accepted file, because its sizes are used as divisors there. */
  public static Parser controlFile(Path data) throws IOException {
    Files.write(
        Files.createDirectories(data.resolve("pg_wal")).resolve(FILE.name()), seal(segment()));
    List<byte[]> samples = new ArrayList<>();
    for (int major : List.of(17, 18, 19)) {
      byte[] sample = Arrays.copyOf(ControlFile.identifying("7", major, SEGMENT), 320);
      ByteBuffer fields = ByteBuffer.wrap(sample).order(ByteOrder.nativeOrder());
      fields.putInt(16, 1).putLong(32, CHECKPOINT.value()).putInt(48, 1);
      samples.add(fields.putInt(major == 19 ? 236 : 224, PAGE).array());
    }
    return Parser.of(
            "pg_control",
            samples,
            input -> {
              Optional<ControlFile> control = ControlFile.parse(input);
              return control.isPresent() && readWal(data, control.get()) > 0;
            })
        .repairedBy(WalParsers::sealControlFile)
        .rejectingWith(PostgresException.class)
        .rejectingWith(NoSuchFileException.class)
        .withInvalid(
            with(samples.getFirst(), 16, 7),
            with(samples.getFirst(), 32, SEGMENT + PAGE - 1),
            with(samples.getFirst(), 36, Integer.MIN_VALUE),
            with(samples.getFirst(), 224, 1 << 30),
            with(samples.getFirst(), 228, 0));
  }

  /** Returns a copy in which the integer at this offset is replaced. */
  public static byte[] with(byte[] bytes, int offset, int value) {
    return ByteBuffer.wrap(bytes.clone())
        .order(ByteOrder.nativeOrder())
        .putInt(offset, value)
        .array();
  }

  /** Sets the checksum at its offset in each version. Each one covers the earlier ones. */
  private static byte[] sealControlFile(byte[] file) {
    for (int end : new int[] {288, 292, 308}) {
      if (end + Integer.BYTES <= file.length) {
        CRC32C checksum = new CRC32C();
        checksum.update(file, 0, end);
        ByteBuffer.wrap(file).order(ByteOrder.nativeOrder()).putInt(end, (int) checksum.getValue());
      }
    }
    return file;
  }

  public static Parser history(Path data) throws IOException {
    Timelines timelines = new Timelines(data);
    return Parser.ofFile(
            "timeline history",
            Parser.bytes(HISTORIES),
            data.resolve("pg_wal").resolve(Timelines.nameOf(5)),
            () -> {
              // Regent creates a file for each number up to the highest one in a history.
              assertThat(timelines.startLsns(5).keySet()).allMatch(timeline -> timeline <= 5);
              timelines.latest(1);
              return !timelines.startLsns(5).isEmpty();
            })
        .rejectingWith(IOException.class)
        .rejectingWith(PostgresException.class)
        .withInvalid("1\n", "x\t0/1\n", "1\t0/x\n", "1\t0/1\n2000000000\t0/2\n");
  }

  public static Parser backupLabel(Path data) throws IOException {
    String sample =
        """
        START WAL LOCATION: 0/2000028 (file 000000030000000000000002)
        CHECKPOINT LOCATION: 0/2000080
        BACKUP FROM: standby
        """;
    return Parser.ofFile(
            "backup label",
            Parser.bytes(List.of(sample)),
            data.resolve(BackupLabel.FILE),
            () -> BackupLabel.of(data).ofStandby())
        .rejectingWith(IOException.class)
        .rejectingWith(PostgresException.class)
        .withInvalid(sample.replace("0/2000080", "0/" + "F".repeat(17)));
  }

  public static Parser lsn() {
    return Parser.ofText(
            "LSN",
            List.of("0/0175D128", "FFFFFFFF/ffffffff"),
            text -> {
              // An accepted text differs from its LSN only in case and leading zeros.
              assertThat(Lsn.parse(text).toString())
                  .isEqualToIgnoringCase(text.replaceAll("\\b0+(?=\\w)", ""));
              return true;
            })
        .rejectingWith(IllegalArgumentException.class)
        .withInvalid("0/", "0/-1", "0/100000000");
  }
}
