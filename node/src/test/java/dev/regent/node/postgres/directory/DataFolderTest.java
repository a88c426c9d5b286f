package dev.regent.node.postgres.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.disk.Folders;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a directory swap that a crash interrupts after each step. */
class DataFolderTest {
  @TempDir Path parent;
  private DataFolder folder;

  @BeforeEach
  void beside() {
    Path data = parent.resolve("data");
    folder = new DataFolder(new MemberId("me"), data, new InstalledVersions(parent, data));
  }

  @ParameterizedTest(name = "{0} => {1}")
  @CsvSource({
    "data=old clone=half, old",
    "clone=half, ''",
    "data=old clone=new clone.complete, old",
    "old=old clone=new clone.complete, new",
    "data=new old=old clone.complete, new",
    "data=new old=old, new",
    "old=old clone=half, old",
    "data=empty old=old, old",
    "rewind=broken, ''",
    "rewind=broken clone=half, ''",
    "rewind=broken clone=new clone.complete, new",
    "data=new rewind=broken, new",
  })
  void anInterruptedReplacementOfTheDataDirectoryIsRecovered(String left, String content)
      throws IOException {
    for (String each : left.split(" ", -1)) {
      List<String> parts = List.of(each.split("=", -1));
      Path path =
          parent.resolve(
              parts.getFirst().equals("data") ? "data" : "data.regent/" + parts.getFirst());
      Files.createDirectories(path.resolveSibling(""));
      if (parts.size() == 1) {
        Files.createFile(path);
      } else {
        Files.createDirectories(path);
        if (!parts.getLast().equals("empty")) {
          Files.writeString(path.resolve("content"), parts.getLast());
        }
      }
    }
    folder.side.restore();
    if (content.isEmpty()) {
      assertThat(folder.isAbsent()).isTrue();
    } else {
      assertThat(folder.data.resolve("content")).hasContent(content);
      assertThat(Files.exists(parent.resolve("data.regent")))
          .as("only an interrupted clone is kept")
          .isEqualTo(left.contains("clone=half"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"14.20", "20beta1"})
  void unknownVersionIsRefused(String version) throws IOException {
    Path program = parent.resolve("postgres");
    Files.writeString(program, "#!/bin/sh\necho 'postgres (PostgreSQL) %s'\n".formatted(version));
    assertThat(program.toFile().setExecutable(true)).isTrue();
    assertThatThrownBy(folder::binariesVersion)
        .isInstanceOf(PostgresException.class)
        .hasMessageContaining("PostgreSQL %s in %s cannot be used", version, parent);
  }

  @ParameterizedTest(name = "with a backup_label: {0} => another copy: {0}")
  @CsvSource({"true", "false"})
  void aBaseBackupGetsANewCopyId(boolean backup) throws IOException {
    Files.createDirectories(folder.data);
    Copy source = CopyFile.fresh(new MemberId("me"));
    folder.copyFile().write(source);
    if (backup) {
      Files.createFile(folder.data.resolve(BackupLabel.FILE));
    }
    folder.renewRestored();
    assertThat(folder.copyFile().read().orElseThrow().equals(source)).isEqualTo(!backup);
  }

  @Test
  void aBaseBackupWithoutACopyIdGetsNone() throws IOException {
    Files.createDirectories(folder.data);
    Files.createFile(folder.data.resolve(BackupLabel.FILE));
    folder.renewRestored();
    assertThat(folder.copyFile().read()).isEmpty();
  }

  @Test
  void cloneIsAdopted() throws Exception {
    Files.createDirectories(folder.data.resolve("sub"));
    Files.createDirectories(folder.side.clone);
    Files.writeString(folder.side.clone.resolve("content"), "new");
    folder.side.adoptClone(Optional.empty());
    assertThat(folder.data.resolve("content")).hasContent("new");
    folder.side.deleteReplaced();
    assertThat(parent.resolve("data.kept/replaced-1/data/sub")).exists();
    folder.side.kept.cloneStarted();
    folder.side.deleteReplaced();
    assertThat(names()).containsExactly("data");
  }

  @Test
  void aDirectoryFromAnInterruptedRewindIsKeptUntilItWasCompared() throws Exception {
    Files.createDirectories(folder.data.resolve("base"));
    folder.side.moveAsideForRewind();
    folder.side.restore();
    assertThat(names()).containsExactly("data.regent");
    Files.createDirectories(folder.side.clone.resolve("base"));
    Files.createFile(folder.side.cloneNotes);
    folder.side.adoptClone(Optional.empty());
    folder.side.kept.cloneStarted();
    folder.side.deleteReplaced();
    assertThat(parent.resolve("data.kept/replaced-1/data/base")).exists();
    folder.side.kept.compared(folder.side.kept.uncompared().getFirst(), Optional.empty());
    folder.side.deleteReplaced();
    assertThat(names()).containsExactly("data");
  }

  /** An operator may have put the recorded copy there, as the status advised. */
  @Test
  void unrelatedDirectoriesBesideTheDataAreLeftUntouched() throws Exception {
    List<String> others = List.of("data.clone", "data.initdb", "data.old", "data.rewind");
    for (String other : others) {
      Files.createDirectories(parent.resolve(other).resolve("base"));
    }
    folder.side.restore();
    assertThat(folder.isAbsent()).as("nor is it taken for the data").isTrue();
    Files.createDirectories(folder.side.clone.resolve("base"));
    folder.side.adoptClone(Optional.empty());
    folder.side.restore();
    assertThat(names()).contains("data").containsAll(others).hasSize(5);
  }

  @Test
  void anInterruptedCloneIsKeptNextToTheOldCopyButNoCompleteDirectory() throws IOException {
    Files.createDirectories(folder.data.resolve("base"));
    Files.createDirectories(folder.side.clone.resolve("base"));
    folder.side.restore();
    folder.side.deleteReplaced();
    assertThat(folder.side.clone).exists();

    Files.createFile(
        Files.createDirectories(folder.side.clone.resolve("global")).resolve("pg_control"));
    folder.side.deleteReplaced();
    assertThat(parent.resolve("data.regent")).isEmptyDirectory();
  }

  private List<String> names() throws IOException {
    try (Stream<Path> there = Files.list(parent)) {
      return there.map(path -> path.toFile().getName()).toList();
    }
  }

  private void cloneWith(String content) throws Exception {
    Files.createDirectories(folder.side.clone);
    Files.writeString(folder.side.clone.resolve("content"), content);
    folder.side.adoptClone(Optional.of(new KeptCopies.Reason(Optional.empty())));
  }

  @Test
  void s16ClonesThatNeverStartDoNotDisplaceTheOriginalDirectory() throws Exception {
    cloneWith("original");
    for (int attempt = 1; attempt <= 5; attempt++) {
      cloneWith("attempt " + attempt);
      folder.side.deleteReplaced();
      assertThat(folder.side.kept.freeSpace()).isFalse();
    }
    assertThat(Folders.names(parent.resolve("data.kept"))).containsExactly("damaged-1");
    assertThat(parent.resolve("data.kept/damaged-1/data/content")).hasContent("original");
    assertThat(folder.side.kept.usage()).endsWith("damaged-1 takes 0 MB");

    folder.side.kept.cloneStarted();
    assertThat(folder.side.kept.freeSpace()).isTrue();
  }

  @Test
  void s16OnlyDamagedDirectoriesAreDeletedWhenTheDiskFills() throws Exception {
    for (String name : List.of("diverged-1", "damaged-2", "damaged-3")) {
      Files.createDirectories(parent.resolve("data.kept").resolve(name).resolve("data"));
    }
    folder.side.kept.prune(0);
    assertThat(Folders.names(parent.resolve("data.kept"))).hasSize(3);
    folder.side.kept.prune(Long.MAX_VALUE);
    assertThat(Folders.names(parent.resolve("data.kept"))).containsExactly("diverged-1");
  }
}
