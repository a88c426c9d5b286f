package dev.regent.node.instance.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.MemberJvm;
import dev.regent.protocol.text.Names;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Uses synthetic catalog files in the layout of PostgreSQL 17. */
class UnloggedTablesTest {
  private static final Logger LOG = LoggerFactory.getLogger(UnloggedTablesTest.class);

  private static final int PAGE = 8192;
  private static final int ROW_HEADER = 24;
  private static final int ROW = ROW_HEADER + 120;
  private static final int ROWS = 50;

  @TempDir Path data;

  private static void map(Path folder, int catalog) throws IOException {
    Files.createDirectories(folder);
    ByteBuffer map = ByteBuffer.allocate(512).order(ByteOrder.nativeOrder());
    map.putInt(4, 1).putInt(8, catalog).putInt(12, catalog);
    Files.write(folder.resolve("pg_filenode.map"), map.array());
  }

  private static ByteBuffer page(int rows, String name, char persistence) {
    ByteBuffer page = ByteBuffer.allocate(PAGE).order(ByteOrder.nativeOrder());
    page.putShort(12, (short) (24 + 4 * rows));
    for (int row = 0; row < rows; row++) {
      int start = PAGE - (row + 1) * ROW;
      page.putInt(24 + 4 * row, start | 1 << 15 | ROW << 17);
      page.putShort(start + 20, (short) 0x0900).put(start + 22, (byte) ROW_HEADER);
      int first = start + ROW_HEADER;
      page.putInt(first, 5).put(first + 4, name.getBytes(StandardCharsets.UTF_8));
      page.put(first + 114, (byte) persistence).put(first + 115, (byte) 'r');
    }
    return page;
  }

  /** The program that runs with a member's heap limit. The first scan takes the longest. */
  static final class Member {
    private Member() {}

    public static void main(String[] arguments) throws Exception {
      for (int look = 0; look < 3; look++) {
        long begin = System.nanoTime();
        Names found = UnloggedTables.in(Path.of(arguments[0]));
        long millis = Duration.ofNanos(System.nanoTime() - begin).toMillis();
        long megabytes = Runtime.getRuntime().totalMemory() >> 20;
        System.out.printf("%s: %d ms, %d MB of heap%n", found, millis, megabytes);
      }
    }
  }

  /** Databases with a schema for each customer have this many tables. */
  @Test
  void aMemberReadsTheCatalogOfAMillionTables() throws Exception {
    Files.writeString(data.resolve("PG_VERSION"), "17\n");
    Files.createDirectory(data.resolve("pg_tblspc"));
    map(data.resolve("global"), 1262);
    Files.write(data.resolve("global/1262"), page(1, "shop", 'p').array());
    map(data.resolve("base/5"), 1259);
    byte[] page = page(ROWS, "t", 'p').array();
    try (OutputStream tables = Files.newOutputStream(data.resolve("base/5/1259"))) {
      for (int written = 0; written < 1_000_000; written += ROWS) {
        tables.write(page);
      }
    }
    Files.write(data.resolve("base/5/1259.1"), page(ROWS, "x\nPrimary: nobody", 'u').array());
    MemberJvm ended = MemberJvm.run(Member.class, List.of(), data.toString());
    LOG.info("{}", ended.output());
    assertThat(ended.output())
        .startsWith(String.join(", ", Collections.nCopies(10, "shop.x | Primary: nobody")))
        .contains(" and 40 more: ");
    assertThat(ended.status()).isZero();
  }
}
