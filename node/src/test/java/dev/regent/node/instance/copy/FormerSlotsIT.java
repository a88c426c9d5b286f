package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.KnownVersions;
import dev.regent.protocol.values.Lsn;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Reads the state files that each version with failover slots writes. */
@NeedsPostgres
@Area("postgres")
class FormerSlotsIT {
  @TempDir Path folder;

  static IntStream versions() {
    return IntStream.rangeClosed(17, KnownVersions.NEWEST);
  }

  @ParameterizedTest(name = "PostgreSQL {0}")
  @MethodSource("versions")
  void onlyAFailoverSlotBeforeTheDivergenceIsRestored(int major) throws Exception {
    try (TestMember one =
            TestMember.ofVersion(major, "one", folder, Map.of("wal_level", "logical"))
                .asFirstPrimary();
        Session session = one.superuser()) {
      String create =
          "select lsn from pg_create_logical_replication_slot('%s', 'pgoutput', failover => %b)";
      Lsn plain = session.lsn(create.formatted("plain", false));
      Lsn confirmed = session.lsn(create.formatted("kept", true));
      session.run("checkpoint");
      Path slots = one.settings.dataDirectory().resolve("pg_replslot");
      byte[] kept = Files.readAllBytes(slots.resolve("kept/state"));

      assertThat(FormerSlots.survives(kept, confirmed)).isTrue();
      assertThat(FormerSlots.survives(kept, new Lsn(confirmed.value() - 1))).isFalse();
      assertThat(FormerSlots.survives(Files.readAllBytes(slots.resolve("plain/state")), plain))
          .isFalse();
      assertThat(session.isTrue("select " + PageChecksums.HAS_USUAL_SIZES)).isTrue();
    }
  }
}
