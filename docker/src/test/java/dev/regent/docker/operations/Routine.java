package dev.regent.docker.operations;

import static dev.regent.docker.Member.ARBITER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.docker.Client;
import dev.regent.docker.ConfigurationFile;
import dev.regent.docker.Member;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Everyday administration. */
final class Routine {
  static final String BULK_WRITE =
      """
      insert into stock select id, repeat(md5(random()::text), 8) from generate_series(1, 20000) id
      on conflict (id) do update set label = excluded.label""";

  private Routine() {}

  static void inspect(Operator operator) {
    Member member = operator.anyMember();
    for (String command :
        List.of("status", "history", "events", "url", "explain SLOT_LOST", "config show")) {
      assertThat(operator.regent(member, command)).isNotBlank().doesNotContain("Exception");
    }
  }

  static void switchOver(Operator operator) {
    Member next = operator.anyStandby();
    operator.task(
        operator.anyMember(),
        "switchover --to " + next,
        Duration.ofSeconds(2),
        () -> operator.deployment.primary() == next);
  }

  static void restart(Operator operator) {
    operator.task(operator.anyMember(), "restart", Duration.ofSeconds(5));
  }

  static void pause(Operator operator) {
    operator.regent(operator.anyMember(), "pause");
    operator.rejected(operator.anyMember(), "switchover");
    if (operator.random.nextBoolean()) {
      Fault.KILL.during(
          operator, operator.anyStandby(), operator.deployment.application::awaitWrite);
    }
    operator.regent(ARBITER, "resume");
  }

  static void writeInBulk(Operator operator) {
    operator.deployment.sql(
        operator.deployment.primary(),
        BULK_WRITE,
        "delete from stock where id > 5000",
        operator.anyOf(
            List.of("vacuum stock", "vacuum full stock", "reindex table concurrently stock")));
  }

  /** Caches are warmed only while the databases are larger than 64 MB. */
  static void createOrDropLargeTable(Operator operator) {
    Deployment deployment = operator.deployment;
    Member primary = deployment.primary();
    if (!deployment.sql(primary, "select to_regnamespace('large')").isEmpty()) {
      deployment.sql(primary, "drop schema large cascade");
      return;
    }
    operator.regent(ARBITER, "config set cache.warming false");
    deployment.sql(
        primary,
        "create schema large",
        "create table large.padded with (fillfactor = 10) as select repeat('x', 500) from generate_series(1, 8000)");
    operator.regent(ARBITER, "config set cache.warming true");
    String warm = "cache of %s: warm,".formatted(operator.anyStandby());
    Deployment.eventually(
        () -> assertThat(deployment.exec(ARBITER, "regent", "status").output()).contains(warm));
  }

  static void makeMistakes(Operator operator) {
    Member primary = operator.deployment.primary();
    List<String> mistakes =
        List.of(
            "switchover --to arbiter",
            "switchover --site nowhere",
            "remove " + primary,
            "reinit %s --yes --force".formatted(primary),
            "config set work_mem plenty",
            "config set fsync off",
            "config set shared_preload_libraries missing",
            "upgrade --to 16",
            "restore --time 2001-01-01T00:00:00Z --yes",
            "move-data /var/lib/regent/elsewhere",
            "adopt",
            "promote --accept-data-loss --off arbiter " + primary);
    for (int i = 0; i < 3; i++) {
      operator.rejected(operator.anyDataMember(), operator.anyOf(mistakes));
    }
  }

  static void setParameter(Operator operator) {
    int megabytes = operator.random.nextInt(4, 8);
    operator.task(
        operator.anyMember(),
        megabytes == 4 ? "config unset work_mem" : "config set work_mem %dMB".formatted(megabytes),
        Duration.ofSeconds(1));
    operator.deployment.parameters.put("work_mem", megabytes + "MB");
  }

  static void changeSetting(Operator operator) {
    String setting =
        operator.anyOf(
            List.of(
                "replication.synchronous-commit on",
                "replication.synchronous-commit remote_apply",
                "replication.synchronous-commit remote_write",
                "timing.lease 3s",
                "timing.lease 4s",
                "timing.hold 5s",
                "replication.drop-after 4s",
                "replication.max-standby-delay 30s",
                "cache.warming false"));
    assertThat(operator.regent(operator.anyMember(), "config set " + setting))
        .doesNotContain("restart");
  }

  /** In strict mode, a primary without a standby acknowledges nothing. */
  static void loseStandbysInStrictMode(Operator operator) {
    Deployment deployment = operator.deployment;
    operator.regent(operator.anyMember(), "config set replication.strict true");
    Member primary = deployment.primary();
    Member[] standbys =
        deployment.localMembers().stream().filter(each -> each != primary).toArray(Member[]::new);
    operator.cluster.kill(standbys);
    deployment.application.assertNoWrite(Duration.ofSeconds(8));
    operator.cluster.start(standbys);
    deployment.application.awaitWrite();
    new Doctor(operator).awaitMembers();
    operator.regent(operator.anyMember(), "config unset replication.strict");
  }

  /** A limit cannot be lowered while a logical slot exists, so only the memory goes both ways. */
  static void editFileAndRestart(Operator operator) {
    Deployment deployment = operator.deployment;
    int connections =
        Integer.parseInt(deployment.sql(deployment.primary(), "show max_connections"));
    Map<String, String> next =
        Map.of(
            "max_connections",
            String.valueOf(connections + operator.random.nextInt(3)),
            "shared_buffers",
            operator.random.nextInt(64, 160) + "MB");
    next.forEach(
        (key, value) ->
            ConfigurationFile.add("regent.postgres.settings.%s = %s%n".formatted(key, value)));
    operator.regent(operator.anyMember(), "reload");
    operator.task(operator.anyMember(), "restart --pending", Duration.ofSeconds(5));
    deployment.parameters.putAll(next);
  }

  static void rotatePasswords(Operator operator) {
    Deployment deployment = operator.deployment;
    Runnable rotation =
        () -> {
          Member primary = deployment.primary();
          operator.cluster.oneOff().run("secrets", "renew").orFail();
          if (!operator.runWithFault(primary, "passwords", Duration.ofSeconds(1))) {
            Deployment.eventually(() -> operator.regent(operator.cluster.primary(), "passwords"));
          }
          deployment.formerPassword = deployment.application.password();
          deployment.application.setPassword(deployment.passwordOn(primary));
        };
    if (operator.isFaultDue() || operator.random.nextBoolean()) {
      rotation.run();
    } else {
      Fault.STOP.during(operator, operator.anyStandby(), rotation);
    }
  }

  static void renewCertificates(Operator operator) {
    operator.cluster.oneOff().run("certificates", "renew").orFail();
  }

  static void configurePooler(Operator operator) {
    ConfigurationFile.writePooler(
        "[pgbouncer]\ndefault_pool_size = %d\n".formatted(operator.random.nextInt(5, 30)));
    if (operator.random.nextBoolean()) {
      operator.cluster.compose("restart", "--no-deps", "pooler", "proxy");
    }
  }

  /** The pooler may reject the statement, but its effect must not reach the next client. */
  static void leaveSessionState(Operator operator) {
    try (Client client =
        new Client(
            Application.POOLER_PORT,
            operator.deployment.application::password,
            Deployment.PATIENCE)) {
      Optional<String> answer = client.answer("select set_config('search_path', '', false)");
      operator.note(
          "the pooler %s the setting".formatted(answer.isPresent() ? "accepts" : "rejects"));
    }
  }
}
