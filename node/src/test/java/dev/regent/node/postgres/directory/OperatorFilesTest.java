package dev.regent.node.postgres.directory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.postgres.config.KeptFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OperatorFilesTest {
  @TempDir Path folder;
  private Path data;
  private OperatorFiles files;

  @BeforeEach
  void create() throws IOException {
    data = Files.createDirectory(folder.resolve("data"));
    files = new OperatorFiles(data, new KeptFiles(data));
    write("17", "PG_VERSION");
    write("own", "postgresql.conf", "server.key", "root.crt", "regent.copy", "pg_hba.conf");
  }

  @Test
  void onlyReplacedFilesAreKeptAlsoAfterAnInterruptedAttempt() throws IOException {
    Files.write(data.resolve("dump.sql"), new byte[17 << 20]);
    files.save();
    write("source", "postgresql.conf", "server.key", "regent.copy", "pg_hba.conf");
    Files.delete(data.resolve("dump.sql"));
    files.save();

    files.keepReplaced();

    Path kept = folder.resolve("data.kept/files");
    assertThat(kept.toFile().list())
        .containsExactlyInAnyOrder("postgresql.conf.1", "server.key.1", "dump.sql.1");
    assertThat(kept.resolve("server.key.1")).hasContent("own");
    assertThat(folder.toFile().list()).containsExactlyInAnyOrder("data", "data.kept");
  }

  @Test
  void aFileThatChangesDuringACloneIsKeptInItsLastVersion() throws IOException {
    files.save();
    write("renewed", "server.key");
    files.save();
    write("source", "server.key", "regent.copy");

    files.keepReplaced();

    assertThat(folder.resolve("data.kept/files").toFile().list()).containsExactly("server.key.1");
    assertThat(folder.resolve("data.kept/files/server.key.1")).hasContent("renewed");
  }

  @Test
  void aCloneOfAnotherMajorVersionLeavesNothingBehind() throws IOException {
    files.save();
    write("18", "PG_VERSION", "postgresql.conf");

    files.keepReplaced();

    assertThat(folder.toFile().list()).containsExactly("data");
  }

  private void write(String text, String... names) throws IOException {
    for (String name : List.of(names)) {
      Files.writeString(data.resolve(name), text);
    }
  }
}
