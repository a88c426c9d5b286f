package dev.regent.playground;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.testing.Area;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Every application of the manual's compatibility table, on every address recommended for it. */
@OnPlayground(older = true, started = false)
@Area("applications")
final class AllApplicationsIT {
  /** Debezium needs logical decoding. */
  private static final String SETTINGS =
      """
      regent.postgres.settings.wal_level = logical
      """;

  @Test
  void allApplicationsSurviveASwitchoverAKillAndAPasswordChange(ProcessCluster cluster)
      throws Exception {
    Software.install("all");
    Cluster processes = cluster.processes();
    Files.writeString(processes.configuration(), SETTINGS, APPEND);
    processes.start();
    cluster.awaitRedundant();
    try (ApplicationServer server = new ApplicationServer(cluster);
        ApplicationSuite suite = new ApplicationSuite(cluster)) {
      Address direct = server.direct();
      Address proxy = server.startProxy();
      Address pooler = server.startPooler("");
      suite.asSuperuser(List.of("alter role app replication"));
      suite.add(Software.DJANGO, direct, proxy, pooler);
      suite.add(Software.PG_DUMP, direct, proxy);
      suite.add(Software.FLYWAY, direct, proxy);
      suite.add(Software.GITEA, proxy);
      suite.add(Software.GRAPHILE_WORKER, proxy);
      suite.add(Software.POSTGRES_JS, direct, proxy);
      suite.add(Software.ASYNCPG, pooler);
      suite.add(Software.DEBEZIUM, proxy);

      suite.worksWithoutErrors("healthy");
      for (Software each : List.of(Software.PG_DUMP, Software.FLYWAY, Software.GRAPHILE_WORKER)) {
        assertThat(suite.errorOf(each, pooler)).contains("needs a session");
      }
      assertThat(suite.errorOf(Software.GITEA, pooler)).contains("prepared statement");
      checkPatroniAccepts(cluster);
      suite.switchOver();
      suite.killPrimary();
      suite.changePassword(pooler, server.poolerFolder(pooler.port()).resolve("passwords/app"));
      suite.worksWithoutErrors("new password");
      suite.hasLostNothing();
      assertThat(doctor(processes)).doesNotContain("POOLER_", "SLOT_LOST");
    }
  }

  private static String doctor(Cluster processes) throws Exception {
    return new Operator(processes, "arbiter").exec("doctor", "--json").out();
  }

  private static void checkPatroniAccepts(ProcessCluster cluster) throws IOException {
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    for (String check :
        List.of(
            "cluster_has_leader",
            "cluster_has_replica --warning 1: --sync-warning 1:",
            "cluster_node_count --warning 2:2",
            "cluster_is_in_maintenance",
            "node_is_alive",
            "node_is_leader",
            "node_is_primary")) {
      assertThat(checkPatroni(primary, check)).contains(" OK");
    }
    assertThat(checkPatroni(standby, "node_is_replica --is-sync")).contains(" OK");
    assertThat(checkPatroni(standby, "node_is_primary")).contains(" CRITICAL");
  }

  private static String checkPatroni(Member member, String check) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "PYTHONPATH=" + Software.INSTALLED.resolve("patroni/usr/lib/python3/dist-packages"),
                "no_proxy=127.0.0.1",
                Software.PYTHON,
                Software.INSTALLED.resolve("patroni/usr/bin/check_patroni").toString(),
                "--timeout=30",
                "--endpoints=http://" + member.managementAddress()));
    command.addAll(List.of(check.split(" ", -1)));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
