package dev.regent.docker;

import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.SECOND;
import static dev.regent.docker.MachineCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import java.io.IOException;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * Autobase's layout has its own unit beside Debian's, the log collector, a {@code restore_command},
 * and a data directory that is a mount point.
 */
@Area("migration")
final class AutobaseMigrationIT extends LayoutCases {
  private static final String PATRONI =
      """
      install -d -m 700 -o postgres -g postgres /disk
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
        data_dir: /disk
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

  @Override
  void startPatroni() throws IOException {
    PatroniMachines.beginWith(
        each -> PATRONI.replace("NAME", each.name()).replace("ADDRESS", each.address()));
  }

  @Test
  @Order(1)
  void theMoveOfTheDataDirectoryMustBeAccepted() {
    assertThat(FIRST.tryToType(SETUP + " --dry-run 2>&1").output())
        .contains("from /disk to /disk/pgdata", "have not been accepted")
        .doesNotContain("outside maintenance mode");
  }

  @Test
  @Order(2)
  void theCheckWarnsThatARunningConfdWouldRemoveAllServers() {
    FIRST.type("systemd-run --unit=confd sleep 600");
    String output = FIRST.tryToType(SETUP + " --dry-run 2>&1; systemctl stop confd").output();

    assertThat(output).contains("confd would remove all servers");
  }

  @Test
  @Order(21)
  void anUpdateOfThePackageObeysPolicyRcD() {
    String process = "systemctl show --property=MainPID regent";
    String before = FIRST.type(process);

    FIRST.type(
        "printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d");
    String output = FIRST.type("dpkg --install regent.deb 2>&1; rm /usr/sbin/policy-rc.d");

    assertThat(output).contains("policy-rc.d forbids a restart");
    assertThat(FIRST.type(process)).isEqualTo(before);
  }

  /** The return must remove that copy, because Patroni could not drop it. */
  @Test
  @Order(22)
  void aFailoverSlotIsCopiedToTheStandby() {
    FIRST.sql("select pg_create_logical_replication_slot('cdc', 'pgoutput', false, false, true)");
    String isCopied = "select count(*) from pg_replication_slots where synced and not temporary";
    cluster.await.until(
        "the standby has a copy of the slot",
        TIMEOUT,
        () -> {
          FIRST.sql(
              "select pg_log_standby_snapshot(), pg_replication_slot_advance('cdc', pg_current_wal_lsn())");
          return SECOND.sql(isCopied).equals("1");
        });
  }
}
