package dev.regent.node.instance.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.disk.DataLocation;
import dev.regent.node.postgres.directory.WalFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataMoveTest {

  private static final String ROWS = "base/1/4711";

  @TempDir Path folder;
  private Path data = Path.of("");
  private Path disk = Path.of("");
  private Path wal = Path.of("");

  @BeforeEach
  void createDatabase() throws IOException {
    data = folder.toRealPath().resolve("data");
    disk = Files.createDirectory(data.resolveSibling("disk"));
    wal = Files.createDirectory(data.resolveSibling("wal"));
    Files.createDirectories(data.resolve("base/1"));
    Files.createDirectory(data.resolve("lost+found"));
    Files.writeString(data.resolve("PG_VERSION"), "17");
    Files.writeString(data.resolve(ROWS), "rows");
    Files.createSymbolicLink(data.resolve("pg_wal"), Path.of("../wal"));
  }

  private DataMove.Result move(Path destination) throws IOException {
    return new DataMove(data).to(destination, line -> {});
  }

  private void assertDatabaseIn(Path directory) throws IOException {
    assertThat(DataLocation.of(data).toRealPath()).isEqualTo(directory);
    assertThat(directory.resolve(ROWS)).hasContent("rows");
    assertThat(directory.resolve("PG_VERSION")).exists();
    assertThat(directory.resolve("pg_wal").toRealPath()).isEqualTo(wal);
  }

  @Test
  void moveKeepsTheOriginalAndCanBeRepeated() throws IOException {
    Path old = move(disk).old().orElseThrow();
    assertDatabaseIn(disk.resolve("pgdata"));
    assertThat(old.resolve(ROWS)).hasContent("rows");
    assertThat(data.resolve("lost+found")).doesNotExist();
    assertThat(move(disk).changed()).isFalse();

    Path third = Files.createDirectory(data.resolveSibling("third"));
    assertThat(move(third).old()).contains(disk.resolve("pgdata"));
    assertDatabaseIn(third.resolve("pgdata"));
    assertThat(disk.resolve("pgdata").resolve(ROWS)).hasContent("rows");
  }

  @Test
  void moveInPlaceOnlyRenames() throws IOException {
    assertThat(move(data).old()).isEmpty();
    assertDatabaseIn(data.resolve("pgdata"));
    assertThat(data.toFile().list()).containsOnly("pgdata", "lost+found");
  }

  @Test
  void moveInPlaceIsRejectedIfATablespaceIsInsideTheDirectory() throws IOException {
    Path tablespace = Files.createDirectory(data.resolve("space"));
    Path links = Files.createDirectories(data.resolve("pg_tblspc"));
    Files.createSymbolicLink(links.resolve("16999"), tablespace);

    assertThatThrownBy(() -> move(data))
        .hasMessageContaining("16999 leads into the data directory");
    assertThat(data.resolve("PG_VERSION")).exists();
  }

  @Test
  void moveIntoTheSubdirectoryItselfChangesNothing() throws IOException {
    Path moved = move(data).directory();
    DataMove again = new DataMove(DataLocation.of(data));
    assertThat(again.to(moved, line -> {}).changed()).isFalse();
    assertDatabaseIn(moved);
  }

  @Test
  void interruptedMoveInPlaceIsCompleted() throws IOException {
    WalFolder.makeLinkAbsolute(data);
    Path partial = Files.createDirectory(data.resolve("pgdata.moving"));
    new DataMove(DataLocation.of(data)).recover();
    assertDatabaseIn(data);

    Files.move(data.resolve("PG_VERSION"), partial.resolve("PG_VERSION"));
    new DataMove(DataLocation.of(data)).recover();
    assertDatabaseIn(data.resolve("pgdata"));
  }

  @Test
  void interruptedSwitchIsCompletedOnlyIfTheOriginalWasMovedAside() throws IOException {
    Path old = move(disk).old().orElseThrow();
    Path link = Files.move(data, data.resolveSibling("data.link"));
    new DataMove(data).recover();
    assertDatabaseIn(disk.resolve("pgdata"));

    Files.move(data, link);
    Files.move(old, data);
    new DataMove(data).recover();
    assertDatabaseIn(data);
    assertThat(link).doesNotExist();
  }

  @Test
  void copyThatDiffersIsDeletedAndNoNodeStartsMeanwhile() throws IOException {
    Consumer<String> damage =
        line -> {
          assertThatThrownBy(new DataMove(data)::recover).hasMessageContaining("is copying");
          try {
            if (line.startsWith("Comparing")) {
              Files.writeString(disk.resolve("pgdata.copying").resolve(ROWS), "rats");
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    assertThatThrownBy(() -> new DataMove(data).to(disk, damage))
        .hasMessageContaining("differs from the original");
    new DataMove(data).recover();
    assertDatabaseIn(data);
    assertThat(disk).isEmptyDirectory();
  }

  @Test
  void refusalsChangeNothing() throws IOException {
    assertThatThrownBy(() -> move(disk.resolve("missing"))).hasMessageContaining("install -d");
    assertThatThrownBy(() -> move(data.resolve("base"))).hasMessageContaining("is inside");
    Files.createDirectory(disk.resolve("pgdata"));
    assertThatThrownBy(() -> move(disk)).hasMessageContaining("pgdata already exists");
    Files.createDirectory(data.resolveSibling("data.former"));
    assertThatThrownBy(() -> move(disk)).hasMessageContaining("--finish");
    assertDatabaseIn(data);
  }

  @Test
  void moveCompletesAnInterruptedDeletionOfTheFormerData() throws IOException {
    Path remains = data.resolveSibling("data.former.deleting");
    Files.createDirectories(remains.resolve("base/1"));
    move(disk);
    assertThat(remains).doesNotExist();
    assertDatabaseIn(disk.resolve("pgdata"));
  }

  @Test
  void moveBackToAMountPointNeverAdvisesDeletingTheLinkToTheDatabase() throws IOException {
    move(data);
    DataMove onMountPoint = new DataMove(DataLocation.of(data));
    onMountPoint.to(disk, line -> {});

    assertThatThrownBy(() -> onMountPoint.to(data, line -> {}))
        .hasMessageContaining("leads to the live database")
        .hasMessageNotContaining("delete");

    Path back = Files.createDirectory(data.resolve("back"));
    onMountPoint.to(back, line -> {});
    assertDatabaseIn(back.resolve("pgdata"));
  }
}
