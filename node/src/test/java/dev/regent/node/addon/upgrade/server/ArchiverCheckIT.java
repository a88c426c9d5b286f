package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.Binaries;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Debian 13's pgBackRest supports PostgreSQL up to version 18. */
@NeedsPostgres
@Area("backup")
class ArchiverCheckIT {
  private static final String COMMAND = "pgbackrest --config=/x --stanza=regent archive-push %p";

  @TempDir Path folder;

  @Test
  void anUpgradeNeedsAPgBackRestThatKnowsTheNewVersion() throws Exception {
    Path data = Files.createDirectory(folder.resolve("data"));
    NewPrograms known = new NewPrograms(18, new Commands(Binaries.of(18)), data);
    NewPrograms unknown = new NewPrograms(19, new Commands(Binaries.newest(folder)), data);

    assertThat(ArchiverCheck.obstacles(COMMAND, known)).isEmpty();
    assertThat(ArchiverCheck.obstacles("cp %p /archive", unknown)).isEmpty();
    assertThat(ArchiverCheck.obstacles(COMMAND, unknown))
        .singleElement()
        .asString()
        .contains("pgBackRest does not support PostgreSQL 19");
  }
}
