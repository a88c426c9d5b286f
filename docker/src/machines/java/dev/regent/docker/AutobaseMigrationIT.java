package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.SECOND;
import static dev.regent.docker.MachineCluster.TIMEOUT;
import static dev.regent.docker.MachineCluster.sql;
import static dev.regent.docker.PatroniMachines.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Migrates a Patroni that has Autobase's layout, and compares what clients, scripts and backups see
 * with the dry run. It has its own unit, pgBackRest, the log collector, and a data directory that
 * must move.
 */
@Area("migration")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class AutobaseMigrationIT {
  private static final String PATRONI =
      """
      install -d -m 700 -o postgres -g postgres /pgdata /backup
      printf '[global]\\nrepo1-path=/backup\\nstart-fast=y\\n[shop]\\npg1-path=/pgdata\\n' >/etc/pgbackrest.conf
      sed 's|/[a-z]*.yml|/patroni.yml|' /usr/lib/systemd/system/patroni.service >/etc/systemd/system/patroni.service
      cat >/etc/patroni/patroni.yml <<END
      scope: shop
      name: NAME
      restapi: {listen: '0.0.0.0:8008', connect_address: 'ADDRESS:8008'}
      etcd3: {hosts: '10.0.7.3:2379'}
      bootstrap:
        dcs:
          loop_wait: 2
          postgresql:
            parameters: {wal_level: logical, max_slot_wal_keep_size: 10GB, hot_standby_feedback: 'on',
              logging_collector: 'on', log_line_prefix: '%t [%p] ', log_checkpoints: 'on', tcp_keepalives_idle: 300,
              archive_mode: 'on', archive_command: 'pgbackrest --stanza=shop archive-push %p'}
      postgresql:
        listen: 0.0.0.0:5432
        connect_address: ADDRESS:5432
        data_dir: /pgdata
        bin_dir: /usr/lib/postgresql/17/bin
        use_unix_socket: true
        basebackup: {checkpoint: fast}
        parameters: {unix_socket_directories: /var/run/postgresql}
        recovery_conf: {restore_command: 'pgbackrest --stanza=shop archive-get %f %p'}
        pg_hba: [local all postgres peer, local all all scram-sha-256, host replication replicator all scram-sha-256,
          host app app all scram-sha-256]
        authentication: {replication: {username: replicator, password: one}, superuser: {username: postgres, password: two}}
      END
      systemctl daemon-reload
      systemctl enable --now patroni""";

  private static final String SETUP = "regent setup --from-patroni --arbiter arbiter=10.0.7.3";
  private static final String BACKREST = "runuser -u postgres -- pgbackrest --stanza=shop ";
  private static final String SETTINGS =
      "select name || '=' || coalesce(reset_val, '') from pg_settings where context <> 'internal'";
  private static final String SLOTS =
      "select string_agg(slot_name, ' ' order by slot_name) from pg_replication_slots";

  private static final MachineCluster CLUSTER = new MachineCluster();
  private static final Map<Machine, List<String>> ORIGINAL = new HashMap<>();
  private static RemoteWriter everywhere;

  @BeforeAll
  static void begin() throws IOException {
    PatroniMachines.beginWith(
        each -> PATRONI.replace("NAME", each.name()).replace("ADDRESS", each.address()));
    FIRST.type(BACKREST + "stanza-create");
    PatroniMachines.keepPassword();
    DATA.forEach(each -> ORIGINAL.put(each, sql(each, SETTINGS).lines().toList()));
    everywhere = PatroniMachines.onEveryServer();
  }

  @AfterAll
  static void end() {
    Machine.removeAll();
  }

  /** Returns the names of the parameters that differ from those before the migration. */
  private static List<String> changedParameters() {
    return DATA.stream()
        .flatMap(
            each ->
                sql(each, SETTINGS)
                    .lines()
                    .filter(it -> !ORIGINAL.getOrDefault(each, List.of()).contains(it)))
        .map(it -> it.split("=", 2)[0])
        .distinct()
        .toList();
  }

  /** Follows the advice about the path. A backup succeeds only if its WAL is archived. */
  private static void backUpAt(String path) {
    FIRST.type("sed -i 's|^pg1-path=.*|pg1-path=%s|' /etc/pgbackrest.conf".formatted(path));
    String size = "cat %s/log/* | wc --bytes".formatted(path);
    long before = Long.parseLong(FIRST.type(size).strip());
    FIRST.type(BACKREST + "--archive-timeout=120 backup");
    assertThat(Long.parseLong(FIRST.type(size).strip())).as("the log").isGreaterThan(before);
  }

  @Test
  @Order(1)
  void theMigrationChangesOnlyWhatTheDryRunHasNamed() {
    assertThat(FIRST.tryToType(SETUP + " --dry-run 2>&1").output())
        .contains("from /pgdata to /pgdata/pgdata", "have not been accepted")
        .doesNotContain("outside maintenance mode");
    String dryRun = FIRST.type(SETUP + " --dry-run --accept-changes");

    String steps = FIRST.type(SETUP + " --accept-changes");
    FIRST.type("scp regent/pg-2.bundle pg-2:; scp regent/arbiter.bundle arbiter:");
    Matcher step = Pattern.compile("(?m)^  (?:here|on (\\S+),).*?: (.*)").matcher(steps);
    while (step.find()) {
      (step.group(1) == null ? FIRST : step.group(1).equals("pg-2") ? SECOND : ARBITER)
          .type(step.group(2));
    }

    CLUSTER.awaitRedundant(FIRST, SECOND);
    assertThat(changedParameters())
        .doesNotContain("logging_collector", "max_standby_streaming_delay", "synchronous_commit")
        .filteredOn(name -> !dryRun.matches("(?s).*\\b%s\\b.*".formatted(name)))
        .as("the changes that the dry run did not name")
        .isEmpty();
    backUpAt("/pgdata/pgdata");
    assertThat(FIRST.tryToType("regent doctor").output()).doesNotContain("ARCHIV");
  }

  @Test
  @Order(2)
  void anUpdateOfThePackageObeysPolicyRcD() {
    String process = "systemctl show --property=MainPID regent";
    String before = FIRST.type(process);

    FIRST.type(
        "printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d");
    String output = FIRST.type("dpkg --install regent.deb 2>&1; rm /usr/sbin/policy-rc.d");

    assertThat(output).contains("policy-rc.d forbids a restart");
    assertThat(FIRST.type(process)).isEqualTo(before);
  }

  @Test
  @Order(3)
  void theReturnKeepsTheSlotsAndLeavesNothingOfRegent() {
    sql(FIRST, "select pg_create_logical_replication_slot('cdc', 'pgoutput', false, false, true)");
    sql(FIRST, "select pg_create_physical_replication_slot('walbox', true)");
    String isCopied = "select count(*) from pg_replication_slots where synced and not temporary";
    CLUSTER.await.until(
        "the standby has a copy of the slot",
        TIMEOUT,
        () -> {
          sql(
              FIRST,
              "select pg_log_standby_snapshot(), pg_replication_slot_advance('cdc', pg_current_wal_lsn())");
          return sql(SECOND, isCopied).equals("1");
        });
    ARBITER.type("regent setup --to-patroni");

    String rejection = FIRST.tryToType("regent setup --to-patroni 2>&1").output();
    assertThat(rejection).contains("from /pgdata/pgdata to /pgdata", "would drop the slots");
    FIRST.type(rejection.replaceFirst("(?s).*keep them with ([^\n]*).*", "$1"));
    PatroniMachines.returnAcceptingChanges(FIRST, SECOND);

    PatroniMachines.awaitReplica(FIRST, SECOND);
    backUpAt("/pgdata");
    assertThat(sql(FIRST, SLOTS)).isEqualTo("cdc pg_2 walbox");
    assertThat(sql(SECOND, SLOTS)).doesNotContain("cdc");
    // The replica follows the leader's former limits until its next restart.
    assertThat(changedParameters()).isSubsetOf("max_wal_senders", "max_replication_slots");
    DATA.forEach(
        each -> assertThat(each.type("ls /pgdata")).doesNotContain("regent", "passfile", "socket"));
    everywhere.finish().assertNothingLost();
  }
}
