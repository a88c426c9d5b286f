package dev.regent.node.postgres.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MainFileTest {
  @TempDir Path folder;

  @Test
  void appendedLinesAreOverriddenAndReportedUntilTheyAreDeleted() throws IOException {
    Path main = Files.writeString(folder.resolve("postgresql.conf"), "max_wal_size = 1GB\n");
    MainFile file = new MainFile(folder);
    file.restorePrecedence();
    assertThat(file.restorePrecedence()).isFalse();
    assertThat(file.caveats()).isEmpty();

    Files.writeString(main, "# why\nfsync = off", StandardOpenOption.APPEND);

    assertThat(file.restorePrecedence()).isTrue();
    assertThat(main)
        .content()
        .endsWith("fsync = off\n" + MainFile.INCLUDES)
        .containsOnlyOnce(MainFile.INCLUDES);
    assertThat(file.caveats())
        .singleElement()
        .asString()
        .contains("override them: fsync")
        .doesNotContain("max_wal_size");
    Files.writeString(main, Files.readString(main).replace("fsync = off", ""));
    assertThat(file.caveats()).isEmpty();
  }

  @Test
  void theLinesOfAnAdoptionAreNoEdit() throws IOException {
    Files.writeString(
        folder.resolve("postgresql.conf"),
        MainFile.INCLUDES + FormerConfiguration.FROM_AUTO + "work_mem = 7MB\n");
    MainFile file = new MainFile(folder);
    file.restorePrecedence();

    assertThat(file.caveats()).isEmpty();
  }

  /** An upgrade blocks writers with settings in that file. */
  @Test
  void onlyRegentsOwnSettingsStayInTheAutoFile() throws IOException {
    MainFile file = new MainFile(folder);
    file.writeAuto(MainFile.OWN_SETTINGS + "autovacuum = off\n");
    file.restorePrecedence();
    assertThat(folder.resolve("postgresql.auto.conf")).content().contains("autovacuum");

    file.writeAuto("autovacuum = off\n");
    assertThat(file.restorePrecedence()).isTrue();
    assertThat(folder.resolve("postgresql.auto.conf")).hasContent(MainFile.EMPTY_AUTO);
  }
}
