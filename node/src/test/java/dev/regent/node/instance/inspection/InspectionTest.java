package dev.regent.node.instance.inspection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InspectionTest {
  @TempDir Path parent;

  @Test
  void aNonEmptyDirectoryWithoutPgVersionIsForeign() throws Exception {
    Path data = Files.createDirectories(parent.resolve("data"));
    Inspection inspection =
        new Inspection(
            new DataFolder(new MemberId("me"), data, new InstalledVersions(parent, data)));
    assertThat(inspection.inspect()).isInstanceOf(DataDirectory.Absent.class);
    Files.writeString(data.resolve("holiday.jpg"), "");
    assertThat(inspection.inspect()).isInstanceOf(DataDirectory.Alien.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "regent.copy",
        "regent.promoting",
        "regent.started",
        "regent.damaged",
        "regent.lost",
        "regent.missing",
        "regent.adopted/settings"
      })
  void aFileOfALaterVersionIsRefusedAndKept(String file) throws Exception {
    Path data = Files.createDirectories(parent.resolve("data"));
    Files.createDirectories(data.resolve("regent.adopted"));
    Inspection inspection =
        new Inspection(
            new DataFolder(new MemberId("me"), data, new InstalledVersions(parent, data)));
    Path later = Files.writeString(data.resolve(file), "regent-format 2 0.3\nnew\n");
    assertThatThrownBy(inspection::refuseForeignServer)
        .hasMessageContainingAll(
            later.toString(), "has format 2", "run Regent 0.3 or later here. Nothing was changed");
    assertThat(later).hasContent("regent-format 2 0.3\nnew\n");
  }
}
