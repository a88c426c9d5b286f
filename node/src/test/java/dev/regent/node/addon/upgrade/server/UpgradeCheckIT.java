package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.node.instance.Binaries;
import dev.regent.node.instance.FormerServer;
import dev.regent.node.instance.TestMember;
import dev.regent.node.instance.adopt.AdoptionRequest;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.ServerVersion;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the upgrade check on a real database, with the next major version installed. */
@NeedsPostgres
@Area("upgrade")
class UpgradeCheckIT {
  private static final int OLD = 17;
  private static final int NEXT = 18;

  @TempDir Path folder;

  @BeforeEach
  void hasBothVersions() throws Exception {
    assertThat(Binaries.of(OLD)).isNotEqualTo(Binaries.of(NEXT));
  }

  @Test
  void aStandbyFindsNothingAndIsLeftAsItWas() throws Exception {
    try (TestMember one = TestMember.ofVersion(OLD, "one", folder).asFirstPrimary()) {
      // On a slow machine, autovacuum would add a visibility map to the standby's files meanwhile.
      one.app(
          """
          create table t (a serial primary key, b text) with (autovacuum_enabled = false);
          insert into t select n, md5(n::text) from generate_series(2, 5000) n""");
      try (Session session = one.sessions().open("app", Upgrades.TIMEOUT)) {
        session.run("vacuum full pg_proc"); // The catalog gets a file number like a user's table.
      }
      try (TestMember two = TestMember.ofVersion(OLD, "two", folder).asStandbyOf(one)) {
        one.app("update t set b = 'WAL for pages that the rehearsal does not copy'");
        List<String> steps = new ArrayList<>();
        Upgrades.await("the update is replayed", () -> isUpdated(two));
        List<Path> before = files(two.settings.dataDirectory());

        UpgradeCheck.Result result = check(two).run(NEXT, true, steps::add);

        if (knowsMarks()) {
          assertThat(obstacles(result)).isEmpty();
          assertThat(result.outage().orElseThrow()).isLessThan(Duration.ofMinutes(2));
        } else {
          assertThat(obstacles(result)).singleElement().asString().contains("pg_attver");
        }
        assertThat(files(two.settings.dataDirectory())).isEqualTo(before);
        one.app("insert into t values (1, 'a')");
        one.awaitStreaming(two);
      }
    }
  }

  @Test
  void theCheckNamesEveryObstacleToAnUpgrade() throws Exception {
    try (TestMember one = TestMember.ofVersion(OLD, "one", folder).asFirstPrimary()) {
      assumeTrue(knowsMarks(), "SKIPPED: the newer version is not new enough");
      one.app("create table t (a regproc)");
      UpgradeCheck check =
          new UpgradeCheck(
              () ->
                  PostgresSettingsBuilder.from(one.settings)
                      .own(Map.of("no_such_setting", "a secret", "work_mem", "much"))
                      .build(),
              one.postgres.context().sessions());

      UpgradeCheck.Result result = check.run(NEXT, true, step -> {});

      assertThat(obstacles(result))
          .anyMatch(problem -> problem.endsWith("does not recognize the setting no_such_setting"))
          .anyMatch(problem -> problem.endsWith("rejects the value of the setting work_mem"))
          .anyMatch(problem -> problem.startsWith("pg_upgrade:") && problem.contains("t.a"))
          .noneMatch(problem -> problem.contains("secret"))
          .hasSize(3);
    }
  }

  @Test
  void aRemovedSettingInAnAdoptedConfigurationFileIsNamed() throws Exception {
    try (TestMember one = TestMember.ofVersion(15, "one", folder)) {
      FormerServer.make(one, "promote_trigger_file = 'promote.now'").start().stop();
      new AdoptionRequest(one.me, one.settings, true).mark();
      one.ask("adopt", one.postgres.directory().initialize());
      one.ask("start", one.postgres.server().start());
      one.promote(new Epoch(1));

      assertThat(check(one).run(NEXT, false, step -> {}).findings())
          .filteredOn(finding -> finding.code() == ProblemCode.UPGRADE_SETTING_REJECTED)
          .extracting(Finding::problem)
          .containsExactly("PostgreSQL 18 does not recognize the setting promote_trigger_file");
    }
  }

  private static boolean isUpdated(TestMember standby) throws Exception {
    try (Session session = standby.sessions().open("app", Upgrades.TIMEOUT)) {
      return session.isTrue("select bool_and(b like 'WAL%') from public.t");
    }
  }

  private static UpgradeCheck check(TestMember member) {
    return new UpgradeCheck(() -> member.settings, member.postgres.context().sessions());
  }

  private static List<String> obstacles(UpgradeCheck.Result result) {
    return result.findings().stream()
        .filter(finding -> finding.tone() == Tone.BAD)
        .map(Finding::problem)
        .toList();
  }

  private static boolean knowsMarks() throws Exception {
    return MinorReleases.between(version(OLD), version(NEXT)).isEmpty();
  }

  private static ServerVersion version(int major) throws Exception {
    return ServerVersion.of(new Commands(Binaries.of(major)));
  }

  /**
   * Lists all files except WAL and the files that PostgreSQL writes at the first login to a
   * database.
   */
  private static List<Path> files(Path data) throws Exception {
    try (Stream<Path> all = Files.walk(data)) {
      return all.filter(file -> !file.toString().matches(".*(pg_wal|pg_internal.init).*"))
          .sorted()
          .toList();
    }
  }
}
