package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An operator's commands, under load. */
@OnPlayground(shared = true)
@Order(1)
@Area("reconfiguration")
final class ProcessCommandsIT {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessCommandsIT.class);

  /** The command rejects a time in the past, and a busy machine takes seconds to start it. */
  private static final Duration SCHEDULE_LEAD = Duration.ofSeconds(15);

  @Test
  void aPlannedStopASwitchoverAndASwitchbackLoseNoCommit(ProcessCluster cluster) throws Exception {
    Operator operator = new Operator(cluster.processes(), "arbiter");
    Status first = cluster.awaitRedundant();
    try (RunningWriter writer = cluster.write()) {
      Member stopped = cluster.primary();
      stopped.stop();
      cluster.await("another serves", now -> now.servedAfter(first));
      stopped.start();
      Status before = cluster.awaitRedundant();

      String old = before.primary().orElseThrow();
      Outcome there = operator.exec("switchover", "--json");
      LOG.info("{}", there);
      assertThat(there.status()).as("%s", there).isZero();
      assertThat(there.json().path("to").asText()).isEqualTo(stopped.name());
      assertThat(there.json().path("outageMillis").isNumber()).isTrue();
      Status after = cluster.awaitRedundant();
      assertThat(after.inSync()).as("the old primary is the standby").containsExactly(old);
      writer.awaitWrites();

      Instant at = Instant.now().plus(SCHEDULE_LEAD).truncatedTo(ChronoUnit.SECONDS);
      Outcome back = operator.exec("switchover", "--to", old, "--at", at.toString());
      LOG.info("{}", back);
      assertThat(back.status()).as("%s", back).isZero();
      assertThat(Instant.now()).isAfter(at);
      assertThat(back.out())
          .startsWith("waiting until " + at)
          .contains(old + " is now primary (epoch", "clients were blocked for");
      assertThat(cluster.awaitRedundant().primary()).contains(old);
      writer.finish().assertNothingLost();
    }
  }

  @Test
  void thePrintedUrlReachesThePrimaryOverVerifiedTls(ProcessCluster cluster) throws Exception {
    cluster.awaitRedundant();
    String authority =
        cluster.processes().folder().resolve("certificates").resolve("authority.crt").toString();
    Outcome url =
        new Operator(cluster.processes(), "arbiter")
            .exec("url", "--json", "--verify-full", authority);
    try (SqlSession client =
        SqlSession.by(url.json().path("jdbc").asText(), cluster.processes().passwordFile())) {
      assertThat(client.text("select version from pg_stat_ssl where pid = pg_backend_pid()"))
          .isEqualTo("TLSv1.3");
      assertThat(client.text("select pg_is_in_recovery()")).isEqualTo("f");
    }
  }

  /** A limit must be raised on the standby before it is raised on the primary. */
  @Test
  void settingsChangeUnderLoadByReloadOrRestartWithoutLosingACommit(ProcessCluster cluster)
      throws Exception {
    cluster.awaitRedundant();
    Operator operator = new Operator(cluster.processes(), "arbiter");
    Path file = cluster.processes().configuration();
    String before = Files.readString(file);
    try (RunningWriter writer = cluster.write()) {
      Files.writeString(
          file,
          before
              + """
              regent.replication.synchronous-commit = on
              regent.postgres.settings {work_mem = 7MB, max_worker_processes = 9}
              """);
      Outcome read = operator.exec("reload");
      LOG.info("{}", read);
      assertThat(read)
          .isEqualTo(
              new Outcome(
                  0,
                  """
                  pg-1, pg-2: postgres.settings.max_worker_processes = 9 needs a restart of PostgreSQL; now 8
                  pg-1, pg-2: postgres.settings.work_mem = 7MB is in force
                  pg-1, pg-2: replication.synchronous-commit = on is in force
                  """,
                  ""));

      Outcome restarted = operator.exec("restart", "--pending");
      LOG.info("{}", restarted);
      assertThat(restarted.status()).as("%s", restarted).isZero();
      assertThat(operator.exec("restart", "--pending").out())
          .isEqualTo("no setting requires a restart\n");
      writer.finish().assertNothingLost();

      Files.writeString(file, before + "regent.timing.leese = 1s\n");
      Outcome refused = operator.exec("reload");
      LOG.info("{}", refused);
      assertThat(refused.status()).isEqualTo(78);
      assertThat(refused.err()).contains("leese");
    } finally {
      Files.writeString(file, before);
      assertThat(operator.exec("reload").status()).isZero();
    }
    cluster.awaitRedundant();
  }

  /** S4: a standby must first record that it confirms from memory. */
  @Test
  void remoteWriteTakesEffectOnlyOnceTheStandbyIsBack(ProcessCluster cluster) throws Exception {
    Operator operator = new Operator(cluster.processes(), "arbiter");
    Path file = cluster.processes().configuration();
    String before = Files.readString(file);
    Member standby = cluster.standby();
    Member primary = cluster.primary();
    try (RunningWriter writer = cluster.write()) {
      standby.stop();
      Files.writeString(file, before + "regent.replication.synchronous-commit = remote_write\n");
      Outcome waits = operator.exec("reload");
      LOG.info("{}", waits);
      assertThat(waits.out())
          .contains(
              "%s: replication.synchronous-commit = remote_write waits until these standbys are ready for it: %s"
                  .formatted(primary.name(), standby.name()));
      assertThat(level(cluster, primary)).isEqualTo("on");

      standby.start();
      cluster.await("it is in force", now -> level(cluster, primary).equals("remote_write"));
      cluster.awaitRedundant();
      writer.finish().assertNothingLost();
    } finally {
      Files.writeString(file, before);
    }
    assertThat(operator.exec("reload").status()).isZero();
    assertThat(level(cluster, primary)).isEqualTo("remote_apply");
  }

  private static String level(ProcessCluster cluster, Member member) {
    Path passwordFile = cluster.processes().passwordFile();
    // The superuser is never blocked.
    try (SqlSession client = SqlSession.superuser(member, "postgres", passwordFile)) {
      return client.text("show synchronous_commit");
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The pause is in the cluster state: no restart ends it. */
  @Test
  void aPauseSurvivesARestartOfEveryNodeAndPreventsFailoverUntilResumed(ProcessCluster cluster)
      throws Exception {
    cluster.awaitRedundant();
    Operator operator = new Operator(cluster.processes(), "arbiter");
    assertThat(operator.exec("pause").status()).isZero();
    Member old = cluster.primary();
    cluster.processes().members().forEach(Member::stop);
    cluster.processes().start();
    Status before = cluster.awaitRedundant();
    assertThat(before.primary()).as("nobody else was elected").contains(old.name());
    assertThat(operator.exec("status").out()).contains("paused: automatic failover is off");

    try (RunningWriter writer = cluster.write()) {
      old.kill();
      cluster.await("the standby has missed it", now -> notices(now, before));
      assertThat(operator.exec("status").out()).contains("the cluster is paused");
      assertThat(cluster.status().epoch()).isEqualTo(before.epoch());

      Outcome resumed = operator.exec("resume");
      assertThat(resumed.status()).as("%s", resumed).isZero();
      cluster.await("the standby serves", now -> now.servedAfter(before));
      // The status may also explain a longer lease by a node that "was paused".
      assertThat(operator.exec("status").out())
          .doesNotContain("paused: automatic", "the cluster is paused", "FAILOVER_PAUSED");
      old.start();
      cluster.awaitRedundant();
      writer.finish().assertNothingLost();
    }
  }

  /** Without the pause it would have been elected long before. */
  private static boolean notices(Status now, Status before) {
    return now.row(before.inSync().iterator().next()).filter(row -> !row.ready()).isPresent();
  }
}
