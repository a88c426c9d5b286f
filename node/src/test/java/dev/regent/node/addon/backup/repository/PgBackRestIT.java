package dev.regent.node.addon.backup.repository;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.restore.Dump;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the real pgBackRest with unusual options and passphrase files. */
@NeedsPostgres
@Area("backup")
class PgBackRestIT {
  @TempDir Path folder;

  private BackedUp member(String options) throws Exception {
    return new BackedUp(
        "one",
        folder,
        "backup { repository = \"%s/repository\", options { %s } }".formatted(folder, options));
  }

  @Test
  void anUnknownOptionIsNamedAndPreventsNeitherABackupNorARestore() throws Exception {
    try (BackedUp one = member("proces-max = 4, set = x")) {
      one.asFirstPrimary().backUp();
      Instant time = one.commit("create table sale as select 4711 as id");
      one.commit("drop table sale");
      one.archiveNow();
      ByteArrayOutputStream dump = new ByteArrayOutputStream();
      new Dump("app", List.of("sale"))
          .write(one.repository, one.repository.catalog().plan(time), dump, line -> {});

      assertThat(dump.toString(UTF_8)).contains("4711").doesNotContain("WARN");
      assertThat(one.repository.pgBackRest().warnings())
          .satisfiesExactly(
              first -> assertThat(first).endsWith("'proces-max'"),
              second -> assertThat(second).endsWith("'set'"));
    }
  }

  @Test
  void anErrorInTheOptionsIsShownInsteadOfTheExitStatus() throws Exception {
    try (BackedUp one = member("pg-path = /x")) {
      assertThatThrownBy(one.repository::stanza)
          .hasMessageContainingAll("'pg-path' requires an index", "HINT");
    }
  }

  @Test
  void aPassphraseFileOfVersion040StillOpensItsRepository() throws Exception {
    String content = "first\rsecond \r\n\n# Keep a copy in the safe.\n";
    Path file = Files.createDirectories(folder.resolve("one/secrets")).resolve("backup-passphrase");
    Files.writeString(file, "placeholder-1");
    try (BackedUp one = member("")) {
      // That version copied the whole file.
      Path generated = one.repository.settings().configurationFile();
      Files.writeString(
          generated, Files.readString(generated).replace("placeholder-1", content.strip()));
      one.asFirstPrimary();

      Files.writeString(file, content);
      assertThat(Repository.of(one.repository.settings()).stanza().exists()).isTrue();
      Files.writeString(file, "first");
      assertThatThrownBy(() -> Repository.of(one.repository.settings()).stanza())
          .hasMessageContaining("cannot be read");
      Files.writeString(file, "first\nsecond==\n");
      assertThatThrownBy(() -> Repository.of(one.repository.settings()))
          .hasMessageStartingWith(file + " must hold exactly one line");
    }
  }
}
