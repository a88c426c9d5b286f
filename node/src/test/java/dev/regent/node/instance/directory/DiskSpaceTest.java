package dev.regent.node.instance.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskSpaceTest {
  @TempDir Path folder;

  @Test
  void lessFreeSpaceThanOneWalSegmentIsAShortage() {
    assertThat(DiskSpace.shortage(folder, 16 << 20)).isEmpty();
    assertThat(DiskSpace.shortage(folder, (16 << 20) - 1))
        .contains("disk almost full: 15 MB are free in " + folder);
  }

  @Test
  void theParentIsCheckedWhileTheDataDirectoryDoesNotExist() throws IOException {
    DiskSpace diskSpace = new DiskSpace(folder.resolve("data"));
    assertThat(diskSpace.shortage()).isEmpty();
    Files.createDirectories(folder.resolve("data/pg_wal"));
    assertThat(diskSpace.shortage()).isEmpty();
  }
}
