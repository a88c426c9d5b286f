package dev.regent.node.postgres.catalog;

import dev.regent.node.postgres.values.PostgresException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reads rows of PostgreSQL's catalogs from their files, without a session. While a server is
 * running, the files may lack the changes since the last checkpoint. The layout is described in
 * PostgreSQL's manual (section "Database Page Layout").
 */
public final class CatalogFile {
  private static final int PAGE_SIZE = 8192;
  private static final int PAGE_HEADER = 24;
  private static final int NORMAL = 1;

  /** The size of the read buffer in bytes. */
  private static final int READ_SIZE = 32 * PAGE_SIZE;

  /** The OID of {@code pg_class}. */
  public static final int RELATIONS = 1259;

  /** The OID of {@code pg_database}. */
  public static final int DATABASES = 1262;

  /** The offset of {@code relfilenode} in a row of {@code pg_class}. */
  private static final int FILE = 88;

  /** Length in bytes of PostgreSQL's type {@code name}. */
  static final int NAME = 64;

  private CatalogFile() {}

  /**
   * Passes each live row to the consumer, beginning with its first column. The buffer is valid only
   * during the call, because it is reused.
   *
   * @param folder the folder of the database, or {@code global}
   * @param catalog the catalog's object identifier, which is the same in every system
   */
  public static void read(Path folder, int catalog, Consumer<ByteBuffer> rows) throws IOException {
    readWhole(
        folder, fileOf(folder, catalog), page -> read(page, (header, row) -> rows.accept(row)));
  }

  /** Like {@link #read(Path, int, Consumer)}, but includes the dead rows that are still on disk. */
  public static void readAllVersions(Path folder, int catalog, Consumer<ByteBuffer> rows)
      throws IOException {
    readWhole(
        folder,
        fileOf(folder, catalog),
        page -> readAllVersions(page, (item, row) -> rows.accept(row)));
  }

  /** Passes each live or dead row of a page to the consumer, together with its item number. */
  public static void readAllVersions(ByteBuffer page, BiConsumer<Integer, ByteBuffer> rows) {
    forEachItem(page, (item, header, row) -> rows.accept(item, row));
  }

  /** Returns when the first file of a catalog was last written. */
  public static FileTime lastModified(Path folder, int catalog) throws IOException {
    return Files.getLastModifiedTime(folder.resolve(fileOf(folder, catalog)));
  }

  /** Receives a row and the text columns that follow its fixed-length columns. */
  interface WithTexts {
    /** A null column is passed as an empty string. */
    void accept(ByteBuffer row, List<String> texts);
  }

  /**
   * Passes each live row to the consumer, together with its trailing text columns.
   *
   * @param column the number of columns before the first text column
   * @param offset the offset of the first text column in the row
   * @param count the maximum number of text columns to read
   */
  public static void read(
      Path folder, int catalog, int column, int offset, int count, WithTexts rows)
      throws IOException {
    readWhole(
        folder,
        fileOf(folder, catalog),
        page ->
            read(
                page,
                (header, row) -> rows.accept(row, texts(header, row, column, offset, count))));
  }

  private interface Row {
    void accept(ByteBuffer header, ByteBuffer row);
  }

  private static void readWhole(Path folder, String file, Consumer<ByteBuffer> pages)
      throws IOException {
    Path first = folder.resolve(file);
    Path part = first;
    // PostgreSQL splits a large table into files of 1 GB.
    for (int next = 1; next == 1 || Files.exists(part); next++) {
      readPages(part, pages);
      part = first.resolveSibling("%s.%d".formatted(first.getFileName(), next));
    }
  }

  private static void readPages(Path file, Consumer<ByteBuffer> pages) throws IOException {
    byte[] bytes = new byte[PAGE_SIZE];
    ByteBuffer page = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file), READ_SIZE)) {
      while (in.readNBytes(bytes, 0, PAGE_SIZE) == PAGE_SIZE) {
        pages.accept(page);
      }
    } catch (IndexOutOfBoundsException e) {
      throw new PostgresException(file + " has a damaged page: a row is incomplete", e);
    }
  }

  /**
   * Decodes varlena text columns. A short value has a one-byte header. A longer value has a
   * four-byte header, which is aligned with zero padding.
   */
  private static List<String> texts(
      ByteBuffer header, ByteBuffer row, int column, int offset, int count) {
    int columns = header.getShort(18) & 0x7ff;
    boolean hasNulls = (header.getShort(20) & 1) != 0;
    List<String> texts = new ArrayList<>();
    int at = offset;
    for (int next = column; next < column + count; next++) {
      boolean isNull = hasNulls && (header.get(23 + next / 8) >> next % 8 & 1) == 0;
      if (next >= columns || isNull) {
        texts.add("");
        continue;
      }
      boolean isShort = (row.get(at) & 1) != 0;
      at = isShort || row.get(at) != 0 ? at : (at + 3) / 4 * 4;
      int length = isShort ? (row.get(at) & 0xff) >>> 1 : row.getInt(at) >>> 2;
      int begin = isShort ? 1 : 4;
      texts.add(StandardCharsets.UTF_8.decode(row.slice(at + begin, length - begin)).toString());
      at += length;
    }
    return texts;
  }

  /**
   * Returns the current file name of a catalog, which changes when the catalog is rewritten. {@code
   * pg_filenode.map} has the names of the bootstrap catalogs, and {@code pg_class} has the others.
   */
  private static String fileOf(Path folder, int catalog) throws IOException {
    ByteBuffer map =
        ByteBuffer.wrap(Files.readAllBytes(folder.resolve("pg_filenode.map")))
            .order(ByteOrder.nativeOrder());
    // The entries of 8 bytes follow a magic number and their count.
    for (int at = 8; at + 8 <= map.limit() && at / 8 <= map.getInt(4); at += 8) {
      if (map.getInt(at) == catalog) {
        return Integer.toUnsignedString(map.getInt(at + 4));
      }
    }
    if (catalog == RELATIONS) {
      throw new PostgresException(folder + " has no entry for pg_class in pg_filenode.map");
    }
    String wanted = Integer.toUnsignedString(catalog);
    List<String> files = new ArrayList<>();
    read(
        folder,
        RELATIONS,
        row -> {
          if (number(row, 0).equals(wanted)) {
            files.add(number(row, FILE));
          }
        });
    if (files.isEmpty()) {
      throw new PostgresException(
          "%s has no entry in pg_class for the catalog with OID %d".formatted(folder, catalog));
    }
    return files.getFirst();
  }

  private static void read(ByteBuffer page, Row rows) {
    forEachItem(
        page,
        (item, header, row) -> {
          if (isLive(header)) {
            rows.accept(header, row);
          }
        });
  }

  private interface Item {
    void accept(int number, ByteBuffer header, ByteBuffer row);
  }

  private static void forEachItem(ByteBuffer page, Item rows) {
    int end = Math.min(Short.toUnsignedInt(page.getShort(12)), PAGE_SIZE);
    for (int item = PAGE_HEADER; item + 4 <= end; item += 4) {
      int pointer = page.getInt(item);
      int start = pointer & 0x7fff;
      int length = pointer >>> 17;
      boolean normal = ((pointer >>> 15) & 3) == NORMAL && start + length <= PAGE_SIZE;
      if (normal) {
        int header = page.get(start + 22);
        rows.accept(
            (item - PAGE_HEADER) / 4 + 1,
            page.slice(start, header).order(ByteOrder.nativeOrder()),
            page.slice(start + header, length - header).order(ByteOrder.nativeOrder()));
      }
    }
  }

  /**
   * Whether a row is live, according to its hint bits: its insert was not aborted, and it was
   * neither deleted nor updated.
   */
  private static boolean isLive(ByteBuffer header) {
    int hints = header.getShort(20);
    boolean inserted = (hints & 0x0300) != 0x0200;
    boolean deleted = header.getInt(4) != 0 && (hints & 0x0880) == 0;
    return inserted && !deleted;
  }

  /** Maps each OID in a catalog to its name. The name must be the second column. */
  public static Map<String, String> names(Path folder, int catalog) throws IOException {
    Map<String, String> names = new LinkedHashMap<>();
    read(folder, catalog, row -> names.put(number(row, 0), name(row, 4)));
    return names;
  }

  /** Reads an object identifier as text. */
  public static String number(ByteBuffer row, int at) {
    return Integer.toUnsignedString(row.getInt(at));
  }

  public static String name(ByteBuffer row, int at) {
    byte[] bytes = new byte[NAME];
    row.get(at, bytes);
    String text = new String(bytes, StandardCharsets.UTF_8);
    return text.substring(0, (text + "\0").indexOf('\0'));
  }
}
