package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.load.Load;
import dev.regent.testing.Area;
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
@Area("administration")
final class CommandsIT {
  private static final Logger LOG = LoggerFactory.getLogger(CommandsIT.class);

  /** The command rejects a time in the past, and a busy machine takes seconds to start it. */
  private static final Duration SCHEDULE_LEAD = Duration.ofSeconds(15);

  @Test
  void aPlannedStopASwitchoverAndASwitchbackLoseNoCommit(TestCluster trial) throws Exception {
    Operator operator = new Operator(trial.cluster(), "arbiter");
    Status first = trial.redundant();
    try (Load load = trial.write()) {
      Member stopped = trial.primary();
      stopped.stop();
      trial.await("another serves", now -> now.servedAfter(first));
      stopped.start();
      Status before = trial.redundant();

      String old = before.primary().orElseThrow();
      Outcome there = operator.types("switchover", "--json");
      LOG.info("{}", there);
      assertThat(there.status()).as("%s", there).isZero();
      assertThat(there.json().path("to").asText()).isEqualTo(stopped.name());
      assertThat(there.json().path("outageMillis").isNumber()).isTrue();
      Status after = trial.redundant();
      assertThat(after.inSync()).as("the old primary is the standby").containsExactly(old);
      trial.goesOn(load);

      Instant at = Instant.now().plus(SCHEDULE_LEAD).truncatedTo(ChronoUnit.SECONDS);
      Outcome back = operator.types("switchover", "--to", old, "--at", at.toString());
      LOG.info("{}", back);
      assertThat(back.status()).as("%s", back).isZero();
      assertThat(Instant.now()).isAfter(at);
      assertThat(back.out())
          .startsWith("waiting until " + at)
          .contains(old + " is now primary (epoch", "clients were blocked for");
      assertThat(trial.redundant().primary()).contains(old);
      trial.nothingLost(load);
    }
  }

  @Test
  void thePrintedUrlReachesThePrimaryOverVerifiedTls(TestCluster trial) throws Exception {
    trial.redundant();
    String authority =
        trial.cluster().folder().resolve("certificates").resolve("authority.crt").toString();
    Outcome url =
        new Operator(trial.cluster(), "arbiter").types("url", "--json", "--verify-full", authority);
    try (Client client =
        Client.by(url.json().path("jdbc").asText(), trial.cluster().passwordFile())) {
      assertThat(client.text("select version from pg_stat_ssl where pid = pg_backend_pid()"))
          .isEqualTo("TLSv1.3");
      assertThat(client.text("select pg_is_in_recovery()")).isEqualTo("f");
    }
  }

  /** A limit must be raised on the standby before it is raised on the primary. */
  @Test
  void settingsChangeUnderLoadByReloadOrRestartWithoutLosingACommit(TestCluster trial)
      throws Exception {
    trial.redundant();
    Operator operator = new Operator(trial.cluster(), "arbiter");
    Path file = trial.cluster().configuration();
    String before = Files.readString(file);
    try (Load load = trial.write()) {
      Files.writeString(
          file,
          before
              + """
              regent.replication.synchronous-commit = on
              regent.postgres.settings {work_mem = 7MB, max_worker_processes = 9}
              """);
      Outcome read = operator.types("reload");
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

      Outcome restarted = operator.types("restart", "--pending");
      LOG.info("{}", restarted);
      assertThat(restarted.status()).as("%s", restarted).isZero();
      assertThat(operator.types("restart", "--pending").out())
          .isEqualTo("no setting requires a restart\n");
      trial.nothingLost(load);

      Files.writeString(file, before + "regent.timing.leese = 1s\n");
      Outcome refused = operator.types("reload");
      LOG.info("{}", refused);
      assertThat(refused.status()).isEqualTo(78);
      assertThat(refused.err()).contains("leese");
    } finally {
      Files.writeString(file, before);
      assertThat(operator.types("reload").status()).isZero();
    }
    trial.redundant();
  }

  /** S4: a standby must first record that it confirms from memory. */
  @Test
  void remoteWriteTakesEffectOnlyOnceTheStandbyIsBack(TestCluster trial) throws Exception {
    Operator operator = new Operator(trial.cluster(), "arbiter");
    Path file = trial.cluster().configuration();
    String before = Files.readString(file);
    Member standby = trial.standby();
    Member primary = trial.primary();
    try (Load load = trial.write()) {
      standby.stop();
      Files.writeString(file, before + "regent.replication.synchronous-commit = remote_write\n");
      Outcome waits = operator.types("reload");
      LOG.info("{}", waits);
      assertThat(waits.out())
          .contains(
              "%s: replication.synchronous-commit = remote_write waits until these standbys are ready for it: %s"
                  .formatted(primary.name(), standby.name()));
      assertThat(level(trial, primary)).isEqualTo("on");

      standby.start();
      trial.await("it is in force", now -> level(trial, primary).equals("remote_write"));
      trial.redundant();
      trial.nothingLost(load);
    } finally {
      Files.writeString(file, before);
    }
    assertThat(operator.types("reload").status()).isZero();
    assertThat(level(trial, primary)).isEqualTo("remote_apply");
  }

  private static String level(TestCluster trial, Member member) {
    Path passwordFile = trial.cluster().passwordFile();
    // The superuser is never blocked.
    try (Client client = Client.superuser(member, "postgres", passwordFile)) {
      return client.text("show synchronous_commit");
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The pause is in the cluster state: no restart ends it. */
  @Test
  void aPauseSurvivesARestartOfEveryNodeAndPreventsFailoverUntilResumed(TestCluster trial)
      throws Exception {
    trial.redundant();
    Operator operator = new Operator(trial.cluster(), "arbiter");
    assertThat(operator.types("pause").status()).isZero();
    Member old = trial.primary();
    trial.cluster().members().forEach(Member::stop);
    trial.cluster().start();
    Status before = trial.redundant();
    assertThat(before.primary()).as("nobody else was elected").contains(old.name());
    assertThat(operator.types("status").out()).contains("paused: automatic failover is off");

    try (Load load = trial.write()) {
      old.kill();
      trial.await("the standby has missed it", now -> notices(now, before));
      assertThat(operator.types("status").out()).contains("the cluster is paused");
      assertThat(trial.cluster().status().epoch()).isEqualTo(before.epoch());

      Outcome resumed = operator.types("resume");
      assertThat(resumed.status()).as("%s", resumed).isZero();
      trial.await("the standby serves", now -> now.servedAfter(before));
      // The status may also explain a longer lease by a node that "was paused".
      assertThat(operator.types("status").out())
          .doesNotContain("paused: automatic", "the cluster is paused", "FAILOVER_PAUSED");
      old.start();
      trial.redundant();
      trial.nothingLost(load);
    }
  }

  /** Without the pause it would have been elected long before. */
  private static boolean notices(Status now, Status before) {
    return now.row(before.inSync().iterator().next()).filter(row -> !row.ready()).isPresent();
  }
}
