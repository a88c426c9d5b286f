package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.WalUsage;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsPostgres
@Area("postgres")
class VacuumHorizonIT {
  @Test
  void namesEveryKindOfHolderAndOldDatabases(@TempDir Path folder) throws Exception {
    Map<String, String> settings = Map.of("wal_level", "logical", "max_prepared_transactions", "1");
    try (TestMember one = TestMember.member("one", folder, settings).asFirstPrimary();
        Session admin = one.superuser();
        Connection client = one.app();
        Statement report = client.createStatement()) {
      admin.run("select pg_create_logical_replication_slot('forgotten', 'pgoutput')");
      admin.run("begin; select pg_current_xact_id(); prepare transaction 'order 7'");
      report.execute("begin isolation level repeatable read; select 1");
      for (int i = 0; i < 10; i++) {
        admin.run("select pg_current_xact_id()");
      }
      assertThat(new VacuumHorizon(one.postgres.diagnostics()::ask).findings())
          .as("all are recent")
          .isEmpty();

      Queries afterACorrection =
          query ->
              one.postgres
                  .diagnostics()
                  .ask(
                      query
                          .replaceAll("> 1000\\b", "> 5")
                          .replaceAll("(now|clock_timestamp)\\(\\)", "($0 - interval '30 days')"));
      assertThat(new VacuumHorizon(afterACorrection).findings())
          .as("all have begun while the clock was ahead")
          .singleElement()
          .asString()
          .contains("of role app", "order 7");

      VacuumHorizon check =
          new VacuumHorizon(
              query ->
                  one.postgres
                      .diagnostics()
                      .ask(
                          query
                              .replaceAll("> 1(000000|200000000)\\b", "> 5")
                              .replace("1 minute", "0 s")));
      List<Finding> later = check.findings();

      assertThat(later)
          .extracting(Finding::code)
          .containsExactly(ProblemCode.VACUUM_HELD_BACK, ProblemCode.WRAPAROUND_APPROACHING);
      assertThat(later.getFirst().problem())
          .contains("of role app", "prepared transaction 'order 7'", "replication slot forgotten")
          .doesNotContain("of role regent");

      WalUsage usage = one.ask("metrics", one.postgres.diagnostics().walUsage());
      assertThat(usage.holders())
          .filteredOn(holder -> holder.age() >= 10)
          .extracting(holder -> holder.kind() + " " + holder.name())
          .contains("session app", "prepared_transaction regent", "slot forgotten");
      assertThat(usage.databases())
          .anyMatch(it -> it.name().equals("app") && it.transactions() >= 10);

      one.pasteIntoPsql(later.getLast().remedy());
      admin.run("rollback prepared 'order 7'");
      report.execute("rollback");
      one.pasteIntoPsql(check.findings().getFirst().remedy());
      assertThat(check.findings()).noneMatch(it -> it.problem().contains("forgotten"));
    }
  }
}
