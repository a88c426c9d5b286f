package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Upgrades an awkward database to PostgreSQL 18 under load, rolls the upgrade back, and upgrades
 * again.
 */
@OnPlayground(started = false)
@Area("upgrade")
final class UpgradeRoundTripIT {
  private static final Logger LOG = LoggerFactory.getLogger(UpgradeRoundTripIT.class);
  private static final Path VERSIONS =
      Path.of("../target/postgresql-extensions").toAbsolutePath().normalize();

  private static final String SETTINGS =
      """
      regent.postgres.hba = ["host app legacy 127.0.0.1/32 md5"]
      regent.postgres.settings {
        wal_level = logical
        shared_preload_libraries = pg_cron
        "cron.database_name" = app
        max_worker_processes = 16
      }
      """;

  @Test
  void anUpgradeFromVersion15SurvivesARoundTrip() throws Exception {
    roundTrip(15);
  }

  @Test
  void anUpgradeFromVersion17SurvivesARoundTrip() throws Exception {
    roundTrip(17);
  }

  private static void roundTrip(int from) throws Exception {
    assumeTrue(
        Files.exists(VERSIONS.resolve("18/lib/pg_cron.so")),
        "SKIPPED: needs pgvector and pg_cron, which ./regent test upgrade installs");
    OnPlayground wanted = UpgradeRoundTripIT.class.getAnnotation(OnPlayground.class);
    ProcessCluster cluster = ProcessCluster.open(wanted, VERSIONS.resolve(from + "/bin"));
    try {
      Files.writeString(cluster.processes().configuration(), SETTINGS, StandardOpenOption.APPEND);
      cluster.processes().start();
      createTablespace(cluster);
      try (PartnerServer partner =
              new PartnerServer(cluster.processes(), VERSIONS.resolve("18/bin"));
          TwoWayReplication replication = new TwoWayReplication(cluster, partner)) {
        roundTrip(from, cluster, partner, replication);
      }
      for (Member member : cluster.processes().dataMembers()) {
        assertThat(member.log()).content().doesNotContain("was edited");
      }
    } catch (Exception | AssertionError e) {
      cluster.keepEvidence();
      throw e;
    }
    cluster.close();
  }

  private static void roundTrip(
      int from, ProcessCluster cluster, PartnerServer partner, TwoWayReplication replication)
      throws Exception {
    boolean failoverSlot = from >= 17;
    Path script = cluster.processes().folder().resolve("awkward.sql");
    Files.copy(Path.of("src/test/resources/awkward.sql"), script);
    partner.run("psql", "-X", "--set=ON_ERROR_STOP=1", "--file=" + script, asSuperuser(cluster));
    replication.start(failoverSlot);
    List<String> original = dump(cluster, partner);
    List<List<String>> dumps = new ArrayList<>();

    upgrade(cluster, replication);
    dumps.add(dump(cluster, partner));

    Operator operator = new Operator(cluster.processes(), "arbiter");
    assertThat(operator.exec("upgrade", "--back").err())
        .contains("slots from_cluster", "subscriptions from_partner", "--accept-data-loss");
    Outcome back = operator.exec("upgrade", "--back", "--accept-data-loss");
    assertThat(back.out()).as("%s", back).contains("serves clients with PostgreSQL " + from);
    replication.awaitSubscriberError();
    cluster.await("the status lists it", now -> lists(now, ProblemCode.UPGRADE_SUBSCRIPTIONS));
    replication.resynchronize(failoverSlot);
    dumps.add(dump(cluster, partner));

    upgrade(cluster, replication);
    dumps.add(dump(cluster, partner));
    assertThat(dumps).allSatisfy(dump -> assertSameLines(dump, original));
    assertThat(operator.exec("doctor").out()).doesNotContain("version differs");
    try (SqlSession legacy = SqlSession.of(cluster.primary(), "app", "legacy", "legacy");
        SqlSession client = replication.superuser()) {
      assertThat(legacy.text("show statement_timeout")).isEqualTo("2s");
      client.run("set enable_seqscan = off");
      assertThat(
              client.text(
                  "select id from awkward.embeddings order by embedding <-> '[9,2,9]' limit 1"))
          .isEqualTo("9");
    }
  }

  /**
   * Members on one machine can share a tablespace path only if the standby is cloned afterwards.
   */
  private static void createTablespace(ProcessCluster cluster) throws Exception {
    Cluster processes = cluster.processes();
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    standby.stop();
    new UnmanagedServer(processes, standby).remove();
    Path location = processes.folder().resolve("far");
    processes.plan().account().makeFolder(location);
    try (SqlSession client = SqlSession.superuser(primary, "app", processes.passwordFile())) {
      client.run("create tablespace far location '%s'".formatted(location));
    }
    standby.start();
  }

  private static void upgrade(ProcessCluster cluster, TwoWayReplication replication)
      throws Exception {
    replication.awaitEveryRow();
    cluster.await("the standby has copied the slot", UpgradeRoundTripIT::listsSlotAsReady);
    try (RunningWriter writer = cluster.write()) {
      Outcome outcome = new Operator(cluster.processes(), "arbiter").exec("upgrade", "--to", "18");
      LOG.info("{}", outcome);
      assertThat(outcome.out()).as("%s", outcome).contains("serves clients with PostgreSQL 18");
      writer.finish().assertNothingLost();
    }
    replication.awaitEveryRow();
    cluster.await(
        "the statistics are complete", now -> !lists(now, ProblemCode.UPGRADE_NEEDS_ANALYZE));
  }

  /** The status lists a new slot only after some seconds, so its absence proves nothing. */
  private static boolean listsSlotAsReady(Status status) {
    return status.primary().flatMap(status::row).stream()
        .flatMap(row -> row.slots().orElse(List.of()).stream())
        .anyMatch(
            slot -> slot.slot().equals("from_cluster") && !slot.state().equals("not-copied-yet"));
  }

  private static boolean lists(Status status, ProblemCode code) {
    return status.primary().flatMap(status::row).stream()
        .flatMap(row -> row.findings().stream())
        .anyMatch(finding -> finding.code() == code);
  }

  /** Reports the differing lines first, because the dumps are long. */
  private static void assertSameLines(List<String> dump, List<String> original) {
    assertThat(dump.stream().filter(line -> !original.contains(line))).as("new lines").isEmpty();
    assertThat(original.stream().filter(line -> !dump.contains(line))).as("lost lines").isEmpty();
    assertThat(dump).isEqualTo(original);
  }

  /** Dumps roles, tablespaces and the database, without the rows that the load changes. */
  private static List<String> dump(ProcessCluster cluster, PartnerServer partner)
      throws IOException {
    String uri = asSuperuser(cluster);
    String globals = partner.run("pg_dumpall", "--globals-only", uri);
    String database =
        partner.run(
            "pg_dump",
            "--create",
            "--exclude-table=regent_writes",
            "--exclude-table-data=public.*",
            "--exclude-table-data=cron.(job_run_details|runid_seq)",
            uri);
    return (globals + database)
        .lines()
        .filter(line -> !line.isEmpty() && !line.matches("--.*|\\\\(un)?restrict .*"))
        // Regent maintains its own roles.
        .filter(
            line ->
                !line.matches(
                    "(ALTER ROLE|GRANT .* TO) (regent|regent_pooler|replicator|rewind)\\b.*"))
        // From version 16 on, grants have more options, and views omit needless table names.
        .map(line -> line.replace(" WITH INHERIT TRUE GRANTED BY postgres", ""))
        .map(line -> line.replaceAll("\\b(kinds|measurements)\\.", ""))
        // Each clone has its own subdirectory in a tablespace.
        .map(line -> line.replaceFirst("/far/regent\\.\\w+", "/far"))
        .toList();
  }

  private static String asSuperuser(ProcessCluster cluster) throws IOException {
    String password =
        Files.readString(cluster.processes().passwordFile().resolveSibling("superuser"));
    return "--dbname=postgresql://%s/app?user=postgres&password=%s"
        .formatted(cluster.primary().postgresAddress(), password.strip());
  }
}
