package dev.regent.node.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** S15: records of PostgreSQL 16 to 18, recorded on little-endian machines. */
class WalRecordTest {
  private static final int TRANSACTION = 700;

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "insert, 10, 0x00, 00300b00b01f1001037f06000079350000004000000000000001920000002000000200000000",
    "update, 10, 0x40, 00200b007f060000793500000040000000000000ff0e02800228180001000000032d04000001",
    "create table, 2, 0x10, ff107f060000793500003e40000000000000",
    "nextval, 15, 0x00, 004000007f060000793500000840000000000000ff357f060000793500000840000002000000",
    "alter table, 10, 0x40, 002039007f06000079350000eb04000010000000ff0e90002280032820ffffff7f010000",
    "select for update, 10, 0x60, 000000007f060000793500000040000000000000ff083904000003001600",
    "message of an application, 21, 0x00, ff257935000000560000040000000000000009000000000000006170"
        + "7000736f6d657468696e67",
    "prepare transaction, 1, 0x10, ff00",
    "an extension's own kind, -128, 0x00, ff00"
  })
  void aRecordThatAClientMayHaveWrittenIsNotMaintenance(
      String what, int manager, String operation, String data) {
    assertThat(record(manager, operation, data).isMaintenance()).isFalse();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "commit, 1, 0x80, ff00",
    "statistics, 10, 0x00, 00200b007f060000793500003b0a00000000000001920000002000000200000000",
    "statistics with an image of the page, 10, 0x40, 00100000c0023800037f060000793500003b0a0000000000",
    "statistics with a compressed image, 10, 0x40, 00100000c0023800090b007f060000793500003b0a000000",
    "number of rows in pg_class, 10, 0x70, 00300b007f06000079350000eb0400000000000001920000002000",
    "vacuum, 9, 0x10, 00300b007f06000079350000004000000000000001920000002000",
    "end of a table cut off, 2, 0x20, ff10",
    "message of the node, 21, 0x00, ff1f793500000056000007000000000000000000000000000000726567656e7400"
  })
  void aMaintenanceRecordIsRecognized(String what, int manager, String operation, String data) {
    assertThat(record(manager, operation, data).isMaintenance()).isTrue();
  }

  private static WalRecord record(int manager, String operation, String data) {
    return new WalRecord(
        manager,
        Integer.decode(operation),
        TRANSACTION,
        ByteBuffer.wrap(HexFormat.of().parseHex(data)).order(ByteOrder.LITTLE_ENDIAN));
  }
}
