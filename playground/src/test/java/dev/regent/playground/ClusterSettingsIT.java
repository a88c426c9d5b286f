package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code regent config} on a real cluster. */
@OnPlayground(fresh = true)
@Area("reconfiguration")
final class ClusterSettingsIT {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterSettingsIT.class);

  @Test
  void aSettingReachesAMemberThatWasDownAndSurvivesAFailoverAndARestart(ProcessCluster cluster)
      throws Exception {
    cluster.awaitRedundant();
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    Path file = cluster.processes().configuration();
    Files.writeString(file, "regent.postgres.settings.work_mem = 5MB\n", StandardOpenOption.APPEND);
    assertThat(exec(cluster, 0, "reload").out()).contains("work_mem = 5MB is in force");
    assertThat(exec(cluster, 1, "config", "set", "work_mem", "much").err())
        .contains("nothing was changed: pg-1, pg-2: PostgreSQL reports: invalid value");

    standby.stop();
    Files.writeString(file, "regent.postgres.settings.jit = off\n", StandardOpenOption.APPEND);
    assertThat(exec(cluster, 0, "config", "set", "work_mem", "7MB").out())
        .contains("= 7MB (cluster setting); it overrides 5MB", standby.name() + ": it does not");
    assertThat(shown(cluster, primary, "select current_setting('work_mem')")).isEqualTo("7MB");
    assertThat(shown(cluster, primary, "select source from pg_settings where name = 'jit'"))
        .as("an edit of the file waits for regent reload")
        .isEqualTo("default");

    standby.start();
    Status before = cluster.awaitRedundant();
    cluster.await(
        "the standby has it", now -> shown(cluster, standby, "show work_mem").equals("7MB"));
    Member killed = cluster.primary();
    killed.kill();
    cluster.await("the standby serves", now -> now.servedAfter(before));
    killed.start();
    cluster.awaitRedundant();

    assertThat(exec(cluster, 0, "config", "set", "max_worker_processes", "9").out())
        .contains("needs a restart of PostgreSQL; now 8");
    assertThat(exec(cluster, 0, "config", "set", "timing.lease", "9s").out())
        .contains("arbiter, pg-1, pg-2: timing.lease = 9s (cluster setting)")
        .doesNotContain("needs");
    assertThat(exec(cluster, 0, "config", "show").out())
        .contains(
            "pg-1, pg-2: postgres.settings.work_mem = 7MB (cluster setting); it overrides 5MB",
            "pg-1, pg-2: postgres.settings.max_worker_processes = 9 (cluster setting) needs a");
    String history = exec(cluster, 0, "history").out();
    assertThat(history).contains("command: config set postgres.settings.work_mem");
    assertThat(history.lines())
        .filteredOn(line -> line.contains("postgres.settings.work_mem is stored as \"7MB\""))
        .map(line -> line.split(" +", -1)[2])
        .containsExactlyInAnyOrder("pg-1", "pg-2", "arbiter");
    assertThat(exec(cluster, 0, "reload").out()).contains("7MB is set by regent config set");

    assertThat(new Operator(cluster.processes(), "arbiter").exec("doctor", "--json").out())
        .contains("findings")
        .doesNotContain("CLUSTER_SETTING_NOT_APPLIED", "PASSWORDS_DIFFER", "SETTINGS_DIFFER");

    exec(cluster, 0, "config", "unset", "work_mem");
    assertThat(shown(cluster, cluster.primary(), "show work_mem")).isEqualTo("5MB");
  }

  private static Outcome exec(ProcessCluster cluster, int status, String... words)
      throws Exception {
    Outcome outcome = new Operator(cluster.processes(), "arbiter").exec(words);
    LOG.info("regent {}:\n{}{}", String.join(" ", words), outcome.out(), outcome.err());
    assertThat(outcome.status()).as("%s", outcome).isEqualTo(status);
    return outcome;
  }

  /** Returns the query's result, or the error if the member accepts no connections yet. */
  private static String shown(ProcessCluster cluster, Member member, String query) {
    try (SqlSession client =
        SqlSession.superuser(member, "postgres", cluster.processes().passwordFile())) {
      return client.text(query);
    } catch (SQLException e) {
      return e.toString();
    }
  }
}
