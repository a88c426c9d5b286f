package dev.regent.node.addon.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.catalog.Catalog;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores from a PostgreSQL whose clock libfaketime has moved 30 days ahead for a while. */
@NeedsPostgres
@Area("backup")
class CorrectedClockIT {
  @TempDir Path folder;

  @Test
  void aRestoreHasTheCommitsAfterTheClockWasCorrected() throws Exception {
    Path clock = folder.resolve("clock");
    Durable.write(clock, "+0");
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      one.commit("create table sale as select 1 as id");
      one.backUp();
      one.member.ask("stop", one.member.postgres.server().stop());
      one.member.postgres = one.member.with(withClock(one.member.settings.binaries(), clock));
      Durable.write(clock, "+30d");
      promote(one, 2);
      Instant whileWrong = one.commit("insert into sale values (2)");
      assertThat(one.backUp().stop()).isAfter(Instant.now().plusSeconds(29 * 86_400));
      Durable.write(clock, "+0");
      Instant corrected = one.commit("insert into sale values (3)");
      one.commit("insert into sale values (4)");
      one.member.ask("stop", one.member.postgres.server().stop());
      promote(one, 3);
      one.commit("insert into sale values (5)");
      one.archiveNow();
      Catalog catalog = one.repository.catalog();

      assertThat(catalog.ranges().getLast().until()).isBefore(Instant.now());
      assertThat(one.numbers(corrected, "app")).containsExactly("1", "2", "3");
      assertThatThrownBy(() -> catalog.plan(whileWrong))
          .hasMessageContainingAll("a clock was wrong", "--lsn");
      ByteArrayOutputStream latest = new ByteArrayOutputStream();
      new Dump("app", List.of()).write(one.repository, catalog.planLatest(), latest, line -> {});
      assertThat(latest.toString(StandardCharsets.UTF_8)).contains("\n1\n2\n3\n4\n5\n");
    }
  }

  private static void promote(BackedUp on, int epoch) {
    on.member.ask("start", on.member.postgres.server().start());
    on.member.promote(new Epoch(epoch));
  }

  /** Returns a folder of the same programs, whose server reads its clock's offset from a file. */
  private Path withClock(Path binaries, Path clock) throws Exception {
    List<Path> libraries =
        Folders.list(Path.of("/usr/lib"), "*-linux-gnu").stream()
            .map(it -> it.resolve("faketime/libfaketime.so.1"))
            .filter(Files::exists)
            .toList();
    assumeTrue(!libraries.isEmpty(), "SKIPPED: libfaketime is not installed");
    Path wrapped = Files.createDirectory(folder.resolve("bin"));
    String variables =
        """
        export LD_PRELOAD=%s FAKETIME_TIMESTAMP_FILE=%s FAKETIME_NO_CACHE=1
        export FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_DISABLE_SHM=1 NO_FAKE_STAT=1
        """
            .formatted(libraries.getFirst(), clock);
    for (Path program : Folders.list(binaries)) {
      Path script =
          Files.writeString(
              wrapped.resolve(program.getFileName()),
              "#!/bin/sh\n%sexec %s \"$@\"\n"
                  .formatted(program.endsWith("postgres") ? variables : "", program));
      assertThat(script.toFile().setExecutable(true)).isTrue();
    }
    return wrapped;
  }
}
