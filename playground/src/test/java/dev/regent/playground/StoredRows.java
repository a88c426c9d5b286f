package dev.regent.playground;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Reads the first column of a table from its files, as PostgreSQL would find it on disk. */
final class StoredRows {
  private static final int PAGE = 8192;

  // The positions are those of PageHeaderData and HeapTupleHeaderData.
  private static final int LOWER = 12;
  private static final int FIRST_ITEM = 24;
  private static final int HEADER_LENGTH = 22;

  private StoredRows() {}

  /** Returns the rows in these members' data directories, including those that are set aside. */
  static Set<Integer> of(List<Path> homes, String table) throws IOException {
    Set<Integer> rows = new HashSet<>();
    for (Path home : homes) {
      List<Path> copies = new ArrayList<>(List.of(home));
      for (String kept :
          Objects.requireNonNullElse(home.resolve("data.kept").toFile().list(), new String[0])) {
        copies.add(home.resolve("data.kept").resolve(kept));
      }
      for (Path copy : copies) {
        try {
          add(ByteBuffer.wrap(Files.readAllBytes(copy.resolve("data").resolve(table))), rows);
        } catch (NoSuchFileException | AccessDeniedException e) {
          // This copy has no readable rows.
        }
      }
    }
    return rows;
  }

  private static void add(ByteBuffer file, Set<Integer> rows) {
    file.order(ByteOrder.nativeOrder());
    for (int page = 0; page + PAGE <= file.limit(); page += PAGE) {
      for (int item = FIRST_ITEM; item < file.getShort(page + LOWER); item += 4) {
        int pointer = file.getInt(page + item);
        if ((pointer >> 15 & 3) == 1) { // The line pointer is in use.
          int tuple = page + (pointer & 0x7FFF);
          rows.add(file.getInt(tuple + file.get(tuple + HEADER_LENGTH)));
        }
      }
    }
  }
}
