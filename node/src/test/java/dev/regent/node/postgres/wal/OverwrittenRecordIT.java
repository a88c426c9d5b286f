package dev.regent.node.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.KnownVersions;
import dev.regent.protocol.values.Lsn;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Crash recovery outside Regent marks the page on which an incomplete record would continue. */
@NeedsPostgres
@Area("postgres")
class OverwrittenRecordIT {
  @TempDir Path folder;

  @ParameterizedTest(name = "PostgreSQL {0}")
  @ValueSource(ints = {18, KnownVersions.NEWEST})
  void s4TheWalContinuesAfterAnOverwrittenRecord(int major) throws Exception {
    try (TestMember one = TestMember.ofVersion(major, "one", folder).asFirstPrimary()) {
      Path data = one.settings.dataDirectory();
      ControlFile before;
      String lastSegment;
      try (Session session = one.superuser()) {
        session.run("checkpoint");
        before = ControlFile.of(data);
        lastSegment =
            session.text(
                "select pg_walfile_name(pg_logical_emit_message(true, 'test', repeat('x', %d)))"
                    .formatted(before.segmentSize()));
      }
      one.ask("kill", one.postgres.server().kill());
      Files.delete(data.resolve("pg_wal").resolve(lastSegment));

      var unused =
          new Commands(one.settings.binaries())
              .run(
                  Duration.ofMinutes(2),
                  List.of(
                      "postgres", "--single", "-D", data.toString(), "--wal_keep_size=1GB", "app"),
                  "create table after_recovery ()\n");

      Lsn shutdown = ControlFile.of(data).checkpoint().lsn();
      assertThat(new WalTail(data, before).end().lsn()).isGreaterThan(shutdown);
    }
  }
}
