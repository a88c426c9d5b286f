package dev.regent.node.addon.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.backup.repository.PgBackRest.Watchdog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DisksTest {
  private final AtomicLong tablespaceFree = new AtomicLong(5000);
  private final Disks disks =
      new Disks(
          new TreeMap<>(
              Map.<Path, Disks.Disk>of(
                  Path.of("/data"), () -> 2000, Path.of("/fast"), tablespaceFree::get)));

  @TempDir Path folder;

  @Test
  void aRestoreNeedsItsSizeOnAllDisksTogether() throws Exception {
    disks.require(7000);

    assertThatThrownBy(() -> disks.require(8000))
        .hasMessageContaining("needs 8.0 kB of disk space in /data and /fast, but only 7.0 kB");
  }

  @Test
  void theWatchdogCancelsARestoreThatFillsTheDiskOfATablespace() throws Exception {
    Watchdog watchdog = disks.watchdog(1000);
    watchdog.check();
    tablespaceFree.set(999);

    assertThatThrownBy(watchdog::check).hasMessageContaining("the disk of /fast is almost full");
  }

  @Test
  void directoriesOnOneDiskCountOnceAndNeedNotExist() throws Exception {
    assertThat(Disks.of(folder.resolve("new/data"), List.of(folder.resolve("fast"))).disks())
        .containsOnlyKeys(folder);
  }

  @Test
  void theSizeOfADatabaseIncludesItsTablespaces() throws Exception {
    Path data = Files.createDirectory(folder.resolve("data"));
    Path tablespace = Files.createDirectory(folder.resolve("fast"));
    Files.createSymbolicLink(data.resolve("16384"), tablespace);
    Files.write(data.resolve("table"), new byte[10]);
    Files.write(tablespace.resolve("table"), new byte[20]);

    assertThat(Disks.usedBy(data)).isEqualTo(30);
  }
}
