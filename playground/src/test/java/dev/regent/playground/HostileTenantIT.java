package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * With a {@link HostileTenant} in the cluster, no node exits, no PostgreSQL restarts, only the
 * requested epochs begin, and another role's sessions fail only while the primary changes.
 */
@OnPlayground(started = false, older = true, patient = true, fresh = true)
@Area("tenants")
final class HostileTenantIT {
  @Test
  void oneRoundOfOperations(ProcessCluster cluster) throws Exception {
    run(cluster, 1, 1, 10);
  }

  /** The pauses are longer than the interval of the checkpoints that confirm damage. */
  @Test
  @Area("hostile-tenant")
  void manyRoundsWithManyTables(ProcessCluster cluster) throws Exception {
    run(cluster, Integer.getInteger("tenant.rounds", 4), 40, 70);
  }

  /**
   * Runs the operations.
   *
   * @param commits how many commits of each neighbor, at two per second, follow each step
   */
  private static void run(ProcessCluster cluster, int rounds, int tables, int commits)
      throws Exception {
    ArchivedCluster archived = ArchivedCluster.start(cluster);
    cluster.sql(cluster.primary(), Neighbor.SETUP);
    HostileTenant tenant = new HostileTenant(cluster);
    try (ApplicationServer server = new ApplicationServer(cluster);
        Neighbor direct = new Neighbor(server.direct());
        Neighbor pooled = new Neighbor(server.startPooler(""))) {
      Steps steps = new Steps(cluster, tenant, List.of(direct, pooled), commits);
      steps.neighbors.forEach(it -> it.recover(cluster));
      steps.withoutRestart(() -> tenant.moveIn(tables));
      for (int round = 0; round < rounds; round++) {
        operate(steps, archived);
      }
      // The tenant's tables would keep the analysis busy for over an hour.
      assertThat(isAnalyzing(cluster.status())).isTrue();
      cluster.run("config set postgres.analyze-after-promotion false");
      cluster.await("the analysis has ended", now -> !isAnalyzing(now));
    }
    assertNoHarm(cluster);
  }

  private static void operate(Steps steps, ArchivedCluster archived) throws Exception {
    ProcessCluster cluster = steps.cluster;
    steps.withoutRestart(() -> steps.tenant.storeOddVerifiers(steps::assertNeighborsWork));
    steps.withNewPrimary(() -> cluster.run("switchover"));
    steps.withNewPrimary(
        () -> {
          Status before = cluster.status();
          Member old = cluster.primary();
          old.kill();
          cluster.await("the standby takes over", now -> now.servedAfter(before));
          old.start();
        });
    steps.inSameEpoch(
        () -> cluster.run("reinit %s --force --yes".formatted(cluster.standby().name())));
    steps.withoutRestart(() -> archived.succeed(cluster.primary(), "backup"));
    steps.withoutRestart(
        () -> {
          Outcome doctor = archived.run(cluster.primary(), "doctor");
          assertThat(doctor.out())
              .contains("DATABASE_REJECTS_CONNECTIONS", "a_rules")
              .doesNotContain("POSTGRES_DAMAGED", "BACKGROUND_JOB_FAILED");
          assertThat(doctor.out().lines().filter(line -> line.contains("CHECK_FAILED")))
              .as("only the unusable databases remain unchecked")
              .allMatch(line -> line.matches("Hint .* database (a_rules|b_mule): .*"));
          Outcome check = archived.run(cluster.primary(), "upgrade", "--check", "--to", "18");
          assertThat(check.status()).isNotZero();
          assertThat(check.out() + check.err()).contains("a_rules");
        });
  }

  private static boolean isAnalyzing(Status status) {
    return status.members().values().stream().anyMatch(it -> it.phase().contains("changed tables"));
  }

  private static void assertNoHarm(ProcessCluster cluster) throws Exception {
    for (Member member : cluster.processes().dataMembers()) {
      assertThat(new String(Files.readAllBytes(member.log()), StandardCharsets.UTF_8))
          .doesNotContain("OutOfMemoryError", "PostgreSQL is damaged");
    }
    Member primary = cluster.primary();
    cluster.sql(primary, "alter database %s reset all".formatted(HostileTenant.DATABASE));
    try (SqlSession client =
        SqlSession.superuser(primary, HostileTenant.DATABASE, cluster.processes().passwordFile())) {
      assertThat(client.text("select is_called from " + HostileTenant.HIJACKS))
          .as("whether a query has called a function of the tenant")
          .isEqualTo("f");
    }
  }

  private interface Step {
    void run() throws Exception;
  }

  /** Runs a step, lets the tenant forge damage afterwards, and checks what must not change. */
  private record Steps(
      ProcessCluster cluster, HostileTenant tenant, List<Neighbor> neighbors, int commits) {
    void withoutRestart(Step step) throws Exception {
      Status before = cluster.awaitRedundant();
      step.run();
      assertUndisturbedSince(before);
    }

    void inSameEpoch(Step step) throws Exception {
      long epoch = cluster.awaitRedundant().epoch();
      step.run();
      Status after = cluster.awaitRedundant();
      assertThat(after.epoch()).isEqualTo(epoch);
      assertUndisturbedSince(after);
    }

    void withNewPrimary(Step step) throws Exception {
      Status before = cluster.awaitRedundant();
      step.run();
      Status after = cluster.awaitRedundant();
      assertThat(after.epoch()).isEqualTo(before.epoch() + 1);
      neighbors.forEach(it -> it.recover(cluster));
      cluster.await("the status shows the analysis", HostileTenantIT::isAnalyzing);
      assertUndisturbedSince(after);
    }

    void assertNeighborsWork() {
      neighbors.forEach(it -> it.assertWorks(cluster, commits / neighbors.size()));
    }

    private void assertUndisturbedSince(Status before) throws SQLException {
      tenant.forgeDamage();
      assertNeighborsWork();
      Status now = cluster.awaitRedundant();
      assertThat(now.epoch()).isEqualTo(before.epoch());
      for (Member member : cluster.processes().dataMembers()) {
        MemberRow row = now.row(member.name()).orElseThrow();
        assertThat(row.starts()).isEqualTo(before.row(member.name()).orElseThrow().starts());
        assertThat(row.findings())
            .extracting(Finding::code)
            .doesNotContain(ProblemCode.POSTGRES_DAMAGED);
      }
    }
  }
}
