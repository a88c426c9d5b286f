package dev.regent.node.postgres.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.node.instance.catalog.CommitLevels;
import dev.regent.node.instance.wal.WalParsers;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.testing.fuzz.Parser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** The parsers of PostgreSQL's catalog files, for {@code FuzzTest}. */
public final class CatalogParsers {
  private static final int PAGE = 8192;
  private static final int ROW = 160;
  private static final int FIRST_TEXT = 32 + 24 + 96;

  private CatalogParsers() {}

  public static Parser page(Path data) throws IOException {
    return parser("catalog page", page(), data, "1")
        .repairedBy(page -> Arrays.copyOf(page, PAGE))
        .withInvalid(WalParsers.with(page(), FIRST_TEXT, Integer.MAX_VALUE - 3));
  }

  public static Parser relationMap(Path data) throws IOException {
    return parser("relation map", map(), data, "pg_filenode.map").withInvalid(new byte[3]);
  }

  private static Parser parser(String name, byte[] sample, Path data, String file)
      throws IOException {
    Path global = Files.createDirectories(data.resolve("global"));
    Files.writeString(data.resolve("PG_VERSION"), "17\n");
    Files.write(global.resolve("pg_filenode.map"), map());
    Files.write(global.resolve("1"), Arrays.copyOf(page(), PAGE));
    return Parser.ofFile(
            name,
            List.of(sample),
            global.resolve(file),
            () -> {
              DatabaseLocale.in(data);
              CommitLevels.in(data);
              return Databases.in(data).size() == 2;
            })
        .rejectingWith(IOException.class)
        .rejectingWith(PostgresException.class);
  }

  /** Maps three catalogs to the same file. The fourth is found through {@code pg_class}. */
  private static byte[] map() {
    ByteBuffer map = ByteBuffer.allocate(32).order(ByteOrder.nativeOrder()).putInt(0).putInt(3);
    IntStream.of(1259, 1260, 1262).forEach(catalog -> map.putInt(catalog).putInt(1));
    return map.array();
  }

  /**
   * Returns the beginning of a page with two rows of {@code pg_database}. As rows of {@code
   * pg_class}, they describe {@code pg_db_role_setting}.
   */
  private static byte[] page() {
    ByteBuffer page = ByteBuffer.allocate(32 + 2 * ROW).order(ByteOrder.nativeOrder());
    page.putShort(12, (short) 32);
    for (int row = 0; row < 2; row++) {
      int start = 32 + row * ROW;
      page.putInt(24 + 4 * row, start | 1 << 15 | ROW << 17);
      page.putShort(start + 18, (short) 14).putShort(start + 20, (short) 0x0900);
      page.put(start + 22, (byte) 24).position(start + 24).putInt(2964).put("shop".getBytes(UTF_8));
      page.putInt(start + 24 + 88, 1).position(start + 24 + 96);
      // The first text has a header of one byte, and the second has one of four bytes.
      page.put((byte) 5)
          .put((byte) 'C')
          .putShort((short) 0)
          .putInt(9 << 2)
          .put("en_US".getBytes(UTF_8));
    }
    return page.array();
  }
}
