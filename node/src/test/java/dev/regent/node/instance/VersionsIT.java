package dev.regent.node.instance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.KnownVersions;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests what a cluster needs from each supported major version. */
@NeedsPostgres
@Area("postgres")
class VersionsIT {
  @TempDir Path folder;

  static IntStream known() {
    return IntStream.rangeClosed(KnownVersions.OLDEST, KnownVersions.NEWEST);
  }

  @ParameterizedTest(name = "PostgreSQL {0}")
  @MethodSource("known")
  void everyMajorVersionSupportsCloneSwitchoverFailoverAndRejoin(int major) throws Exception {
    try (TestMember one = TestMember.ofVersion(major, "one", folder).asFirstPrimary();
        TestMember two = TestMember.ofVersion(major, "two", folder).asStandbyOf(one)) {
      one.app("create table t as select 1 as n");

      one.ask("stop", one.postgres.server().stop());
      two.ask("detach", two.postgres.replication().detach());
      two.promote(new Epoch(2));
      one.ask("start", one.postgres.server().start());
      one.ask("follow", one.postgres.replication().follow(two.upstream()));
      two.awaitStreaming(one);
      two.ask(
          "list", two.postgres.replication().setSyncStandbys(InSyncSet.of(List.of(one.copy()), 1)));
      two.app("insert into t values (2)");

      one.ask("detach", one.postgres.replication().detach());
      two.ask("kill", two.postgres.server().kill());
      one.promote(new Epoch(3));
      one.app("insert into t values (3)");
      assertThat(FormerServer.text(one.app(), "select sum(n) from t")).isEqualTo("6");

      two.asStandbyOf(one);
      assertThat(FormerServer.text(two.app(), "select sum(n) from t")).isEqualTo("6");
    }
  }

  @Test
  void aDatabaseRunsWithItsOwnVersionEvenIfAnotherIsConfigured() throws Exception {
    try (TestMember one = TestMember.ofVersion(17, "one", folder).asFirstPrimary()) {
      one.ask("stop", one.postgres.server().stop());
      one.postgres = one.with(Binaries.of(18));
      one.ask("start", one.postgres.server().start());
      assertThat(one.postgres.server().running().version()).startsWith("17.");
    }
  }
}
