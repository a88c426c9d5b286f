package dev.regent.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataLocationTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "'', ''",
    "PG_VERSION lost+found, ''",
    "PG_VERSION pgdata, ''",
    "lost+found photos, ''",
    "lost+found, pgdata",
    "lost+found .snapshot pgdata.socket, pgdata",
    "pgdata.socket, pgdata",
    "photos pgdata, pgdata",
    "photos pgdata.regent, pgdata",
    "photos pgdata.link, pgdata",
    "base pgdata.moving, pgdata"
  })
  void onlyAnEmptyDiskOrAnExistingSubdirectoryChangesThePath(String entries, String subdirectory)
      throws IOException {
    for (String entry : entries.split(" ", -1)) {
      Files.createDirectories(folder.resolve(entry));
    }
    assertThat(DataLocation.of(folder)).isEqualTo(folder.resolve(subdirectory));
  }

  @Test
  void linksAreFollowedEvenWhileTheirTargetIsMovedAside() throws IOException {
    Path root = folder.toRealPath();
    Files.createSymbolicLink(root.resolve("data"), Path.of("second"));
    Files.createSymbolicLink(root.resolve("second"), Path.of("disk/pg"));
    assertThat(DataLocation.target(root.resolve("data"))).isEqualTo(root.resolve("disk/pg"));
  }

  @Test
  void mountPointsAreReadWithTheirEscapesAndOptions() {
    Mounts mounts =
        new Mounts(
            """
            1 0 8:1 / / ro,relatime - ext4 /dev/sda1 rw
            2 1 8:2 / /my\\040disk ro - ext4 /dev/sdb rw
            3 2 8:2 / /my\\040disk rw,noatime - ext4 /dev/sdb rw
            """);
    assertThat(mounts.isMountPoint(Path.of("/my disk"))).isTrue();
    assertThat(mounts.isReadOnly(Path.of("/my disk/pg"))).isFalse();
    assertThat(mounts.isReadOnly(Path.of("/data/pg"))).isTrue();
    assertThat(mounts.inside(Path.of("/my"))).isEmpty();
  }
}
