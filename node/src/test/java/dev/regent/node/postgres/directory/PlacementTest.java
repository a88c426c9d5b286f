package dev.regent.node.postgres.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.disk.Mounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where a data directory can be replaced, and how a linked one is. */
class PlacementTest {
  @TempDir Path folder;
  private Path disk = Path.of("");
  private Path target = Path.of("");
  private Path data = Path.of("");

  @BeforeEach
  void linkTheDataDirectory() throws IOException {
    disk = Files.createDirectory(folder.toRealPath().resolve("disk"));
    target = database(disk.resolve("pg"), "old");
    data = Files.createSymbolicLink(folder.resolve("data"), target);
  }

  private static Path database(Path directory, String content) throws IOException {
    Files.createDirectories(directory);
    Files.writeString(directory.resolve("PG_VERSION"), "17");
    Files.writeString(directory.resolve("rows"), content);
    return directory;
  }

  private String obstacle(Path mountPoint, String options) throws IOException {
    return new Placement(data)
        .obstacle(new Mounts("1 0 8:1 / %s %s - ext4 disk rw".formatted(mountPoint, options)))
        .map(Placement.Obstacle::sentence)
        .orElse("");
  }

  @Test
  void eachObstacleNamesItsFix() throws IOException {
    assertThat(obstacle(disk, "rw")).isEmpty();
    assertThat(obstacle(target, "rw")).contains("is a mount point", "regent move-data " + data);
    assertThat(obstacle(target.resolve("pg_wal"), "rw")).contains("pg_wal with a symbolic link");
    assertThat(obstacle(disk, "ro")).contains(disk + " is read-only");

    Path wal = Files.createDirectories(disk.resolveSibling("wal/regent.0123"));
    Files.createSymbolicLink(data.resolve("pg_wal"), wal);
    assertThat(obstacle(wal.resolveSibling(""), "ro")).contains(wal.getParent() + " is read-only");
  }

  @Test
  void nothingIsCreatedWhileTheDiskIsNotMounted() throws IOException {
    Files.move(disk, folder.resolve("unmounted"));
    assertThatThrownBy(new SideFolder(data)::clearInitdb).hasMessageContaining("mount that disk");
    assertThat(disk).doesNotExist();
  }

  @Test
  void restoreAndItsUndoReplaceTheTargetAndKeepTheLink() throws Exception {
    RestoreFolder restore = new RestoreFolder(data);
    restore.create();
    assertThat(database(restore.ready, "restored")).startsWith(disk);
    SideFolder side = new SideFolder(data);
    side.adoptRestored(restore.ready);
    assertThat(data.resolve("rows")).hasContent("restored");

    database(side.former, "former");
    side.adoptFormer();
    assertThat(data).isSymbolicLink();
    assertThat(target.resolve("rows")).hasContent("former");
  }

  @Test
  void replacementThatCrashedWithABrokenLinkIsCompleted() throws IOException {
    Path own = Files.createDirectory(disk.resolve("pg.regent"));
    database(own.resolve("clone"), "cloned");
    Files.createFile(own.resolve("clone.complete"));
    Files.move(target, own.resolve("old"));

    new SideFolder(data).restore();

    assertThat(data).isSymbolicLink();
    assertThat(data.resolve("rows")).hasContent("cloned");
    assertThat(own).doesNotExist();
  }

  @Test
  void onlyATablespaceInsideTheDataDirectoryIsAnObstacle() throws IOException {
    Path links = Files.createDirectory(target.resolve("pg_tblspc"));
    Files.createSymbolicLink(links.resolve("1"), Files.createDirectory(disk.resolve("pg2")));
    Files.createSymbolicLink(links.resolve("2"), disk.resolve("unmounted"));
    assertThat(obstacle(disk, "rw")).isEmpty();

    Files.createSymbolicLink(links.resolve("3"), Files.createDirectory(data.resolve("inside")));
    assertThat(obstacle(disk, "rw"))
        .startsWith("the tablespace at %s is inside".formatted(target.resolve("inside")));
  }
}
