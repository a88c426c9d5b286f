package dev.regent.node.instance.copy;

import static dev.regent.node.instance.copy.PageChecksums.PAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The server in these tests was built with two pages in a file. */
final class CloneComparisonTest implements CloneComparison.Server {
  private static final String TABLE = "base/5/100";

  @TempDir Path old;
  @TempDir Path copy;
  private final Map<String, CopiedPages.Prefix> checked = new HashMap<>();
  private final Set<String> catalog = new HashSet<>();
  private Runnable atCheckpoint = () -> {};

  @Override
  public Lsn walEnd() {
    return new Lsn(1000);
  }

  @Override
  public long pagesInAFile() {
    return 2;
  }

  @Override
  public boolean hasRelation(String file) {
    return catalog.contains(file);
  }

  @Override
  public void checkpoint() {
    atCheckpoint.run();
  }

  private Optional<String> damagedFile() throws Exception {
    CopiedPages.Notes notes = new CopiedPages.Notes("one", new Lsn(500), checked);
    return new CloneComparison(old, copy, notes, this).damagedFile(Attempt.local(() -> true));
  }

  private static void write(Path directory, String name, int pages) {
    ByteBuffer bytes = ByteBuffer.allocate(pages * PAGE).order(ByteOrder.nativeOrder());
    for (int at = 0; at < bytes.limit(); at += PAGE) {
      bytes.putInt(at + 4, 100).putShort(at + 12, (short) 28).putShort(at + 14, (short) 8000);
      bytes.putShort(at + 16, (short) PAGE);
    }
    write(directory, name, bytes.array());
  }

  private static void write(Path directory, String name, byte[] content) {
    try {
      Files.createDirectories(directory.resolve(name).resolveSibling(""));
      Files.write(directory.resolve(name), content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {TABLE, "global/100", "pg_tblspc/7/PG_17_1/5/100"})
  void s16ASegmentThatOnlyTheOldDirectoryHasIsLost(String table) throws Exception {
    write(old, table, 2);
    write(old, table + ".1", 1);
    write(copy, table, 2);
    write(copy, table + "_vm", new byte[PAGE]);
    assertThat(damagedFile()).contains(table + ".1");

    write(copy, table + ".1", 0);
    assertThat(damagedFile()).as("a vacuum leaves an empty file").isEmpty();
  }

  @Test
  void s16TheVisibilityMapIsReadWithTheServersSegmentSize() throws Exception {
    write(old, TABLE + ".1", 1);
    write(copy, TABLE + ".1", 0);
    byte[] map = new byte[PAGE];
    map[24] = 1 << 4; // The third block is all-visible.
    write(copy, TABLE + "_vm", map);
    assertThat(damagedFile()).contains(TABLE + ".1");
  }

  @Test
  void s16ATableWithoutAnyFileIsLostOnlyIfTheCatalogHasIt() throws Exception {
    write(old, TABLE, 1);
    assertThat(damagedFile()).isEmpty();
    catalog.add(TABLE);
    assertThat(damagedFile()).contains(TABLE);
    write(copy, TABLE + "_init", 0);
    assertThat(damagedFile()).as("an unlogged table").isEmpty();
  }

  @Test
  void aPageThatWasOnlyInTheSharedBuffersIsNotLost() throws Exception {
    write(old, TABLE, 1);
    write(copy, TABLE, new byte[PAGE]);
    assertThat(damagedFile()).contains(TABLE);
    atCheckpoint = () -> write(copy, TABLE, 1);
    assertThat(damagedFile()).isEmpty();
  }

  @Test
  void pagesThatWereExaminedDuringTheCopyAreNotReadAgain() throws Exception {
    write(old, TABLE, 2);
    write(copy, TABLE, new byte[2 * PAGE]);
    checked.put(TABLE, new CopiedPages.Prefix(2, new Lsn(100)));
    assertThat(damagedFile()).isEmpty();
    checked.put(TABLE, new CopiedPages.Prefix(1, new Lsn(100)));
    assertThat(damagedFile()).as("the rest of the file").contains(TABLE);
    checked.put(TABLE, new CopiedPages.Prefix(2, new Lsn(1001)));
    assertThat(damagedFile()).as("a page from the future").contains(TABLE);
  }

  @Test
  void aPageThatTheCloneLacksMayHaveRowsIfTheOldOneCannotBeRead() throws Exception {
    write(copy, TABLE, 0);
    // A large directory has a size, and not even root can read it as a file.
    Path unreadable = Files.createDirectories(old.resolve(TABLE));
    for (int entry = 0; entry < 1000; entry++) {
      Files.createFile(unreadable.resolve("a-long-name-" + entry));
    }
    assumeTrue(Files.size(unreadable) >= PAGE);

    assertThat(damagedFile()).contains(TABLE);
  }
}
