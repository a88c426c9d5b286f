package dev.regent.node.postgres.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InstalledVersionsTest {
  @TempDir Path parent;

  @ParameterizedTest(name = "configured: {0}, database: {1} => runs from {2}")
  @CsvSource({
    "postgresql/97/bin, 97, postgresql/97/bin",
    "postgresql/97/bin, 98, postgresql/98/bin",
    "postgresql/98/bin, 97, postgresql/97/bin",
    "pgsql-97/bin, 98, pgsql-98/bin",
    "postgresql/97/bin, '', postgresql/97/bin",
    "postgresql/97/bin, 96, postgresql/97/bin",
    "own, 98, own",
    "own, 97, own",
  })
  void aDatabaseRunsWithTheProgramsOfItsOwnVersion(String configured, String data, String expected)
      throws IOException {
    for (String folder : new String[] {"postgresql/%d/bin", "pgsql-%d/bin"}) {
      install(folder.formatted(97), "97.12");
      install(folder.formatted(98), "98.7");
    }
    install("own", "97.12");
    InstalledVersions versions =
        new InstalledVersions(parent.resolve(configured), directoryOf(data));
    assertThat(versions.commands().folder()).isEqualTo(parent.resolve(expected));
  }

  @Test
  void whileTheDirectoryIsElsewhereItsVersionIsNotForgotten() throws IOException {
    install("postgresql/97/bin", "97.12");
    install("postgresql/98/bin", "98.7");
    Path data = directoryOf("97");
    Commands commands = new InstalledVersions(parent.resolve("postgresql/98/bin"), data).commands();
    assertThat(commands.has("postgres")).isTrue();
    Files.move(data, parent.resolve("rewind"));
    assertThat(commands.folder()).isEqualTo(parent.resolve("postgresql/97/bin"));
  }

  @Test
  void aFolderThatClaimsAnotherVersionIsNotTaken() throws IOException {
    install("postgresql/97/bin", "97.12");
    install("postgresql/98/bin", "19rc1");
    InstalledVersions versions =
        new InstalledVersions(parent.resolve("postgresql/97/bin"), parent.resolve("data"));
    assertThat(versions.folder(98)).isNotEqualTo(parent.resolve("postgresql/98/bin"));
    assertThat(versions.searchPath(98)).startsWith(parent.resolve("postgresql/98/bin"));
  }

  @ParameterizedTest
  @CsvSource({"17.12, 17, 12", "19rc1, 19, -1", "19.0, 19, 0", "20devel, 20, -1"})
  void versionsAreRead(String text, int major, int minor) {
    ServerVersion version = new ServerVersion(text);
    assertThat(version.major()).isEqualTo(major);
    assertThat(version.minor()).isEqualTo(minor);
  }

  private Path directoryOf(String version) throws IOException {
    Path data = Files.createDirectories(parent.resolve("data"));
    if (!version.isEmpty()) {
      Files.writeString(data.resolve("PG_VERSION"), version + "\n");
    }
    return data;
  }

  private void install(String folder, String version) throws IOException {
    Path program = Files.createDirectories(parent.resolve(folder)).resolve("postgres");
    Files.writeString(program, "#!/bin/sh\necho 'postgres (PostgreSQL) %s'\n".formatted(version));
    assertThat(program.toFile().setExecutable(true)).isTrue();
  }
}
