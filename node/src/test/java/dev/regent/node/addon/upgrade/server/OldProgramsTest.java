package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.postgres.api.PostgresException;
import dev.regent.node.postgres.process.Commands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OldProgramsTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  @TempDir Path folder;

  @Test
  void nobodyCanStartTheOldServerBesideTheNode() throws Exception {
    Path real = Files.createDirectory(folder.resolve("it's real"));
    Path started = folder.resolve("started");
    for (String program : List.of("postgres", "pg_controldata", "pg_ctl", "pg_resetwal")) {
      Path script = real.resolve(program);
      Files.writeString(
          script,
          "#!/bin/sh\n[ \"$1\" = --version ] || touch '%s'\necho '%s (PostgreSQL) 17.12'\n"
              .formatted(started, program));
      assertThat(script.toFile().setExecutable(true)).isTrue();
    }
    Commands shown = new Commands(new OldPrograms(new Commands(real)).in(folder.resolve("shown")));

    assertThat(shown.run(LIMIT, List.of("pg_ctl", "--version")))
        .isEqualTo("pg_ctl (PostgreSQL) 17.12");
    assertThat(shown.run(LIMIT, List.of("postgres", "--version")))
        .isEqualTo("postgres (PostgreSQL) 17.12");
    for (List<String> command :
        List.of(List.of("pg_ctl", "-w", "-D", "data", "start"), List.of("pg_resetwal", "data"))) {
      assertThatThrownBy(() -> shown.run(LIMIT, command)).isInstanceOf(PostgresException.class);
    }
    assertThat(started).doesNotExist();
  }
}
