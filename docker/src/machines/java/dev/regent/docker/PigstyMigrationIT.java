package dev.regent.docker;

import static dev.regent.docker.MachineCluster.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import java.io.IOException;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * Pigsty's layout reaches its files through the link {@code /pg}. It has TLS for PostgreSQL and the
 * REST API, a CSV log, preloaded libraries, callbacks and tags. A permanent slot is added here.
 */
@Area("patroni-layouts")
final class PigstyMigrationIT extends LayoutCases {
  private static final String PATRONI =
      """
      mkdir -p /disk/postgres/shop-17/{bin,cert,conf,log/postgres} /shared/authority
      ln -s /disk/postgres/shop-17 /pg
      cd /pg/cert
      new='openssl req -x509 -newkey rsa:2048 -nodes -days 90'
      [ -f /shared/authority/ca.key ] || $new -subj /CN=shop-ca -keyout /shared/authority/ca.key -out /shared/authority/ca.crt
      cp /shared/authority/ca.crt .
      $new -subj /CN=NAME -addext subjectAltName=IP:ADDRESS,DNS:NAME -addext basicConstraints=CA:false \\
        -CA ca.crt -CAkey /shared/authority/ca.key -keyout server.key -out server.crt
      ln -s /bin/true /pg/bin/callback
      cat >/pg/conf/NAME.yml <<END
      namespace: /pg/
      scope: shop
      name: NAME
      etcd3: {hosts: '10.0.7.3:2379'}
      restapi:
        listen: ADDRESS:8008
        connect_address: ADDRESS:8008
        cacert: /pg/cert/ca.crt
        certfile: /pg/cert/server.crt
        keyfile: /pg/cert/server.key
        authentication: {username: postgres, password: three}
        allowlist: [10.0.7.1, 10.0.7.2]
      ctl: {cacert: /pg/cert/ca.crt}
      tags: {nofailover: false, clonefrom: true, noloadbalance: false, nosync: false, version: '17', conf: tiny.yml}
      watchdog: {mode: 'off'}
      bootstrap:
        initdb: [data-checksums, encoding: UTF8, locale: C]
        dcs:
          loop_wait: 2
          maximum_lag_on_failover: 1048576
          failsafe_mode: true
          slots: {feed: {type: logical, database: postgres, plugin: pgoutput}}
          postgresql:
            use_slots: true
            use_pg_rewind: true
            parameters: {max_connections: 250, superuser_reserved_connections: 10, track_commit_timestamp: 'on',
              wal_level: logical, wal_log_hints: 'on', max_wal_senders: 50, max_replication_slots: 50, max_worker_processes: 20,
              ssl: 'on', ssl_cert_file: /pg/cert/server.crt, ssl_key_file: /pg/cert/server.key, ssl_ca_file: /pg/cert/ca.crt,
              max_slot_wal_keep_size: 6GB, commit_delay: 20, checkpoint_timeout: 15min, wal_writer_delay: 20ms,
              archive_mode: 'on', archive_timeout: 300, archive_command: 'pgbackrest --stanza=shop archive-push %p',
              max_standby_archive_delay: 10min, max_standby_streaming_delay: 3min, wal_receiver_status_interval: 1s,
              hot_standby_feedback: 'on', wal_receiver_timeout: 60s, log_destination: csvlog, logging_collector: 'on',
              log_directory: /pg/log/postgres, log_filename: 'postgresql-%a.log', log_file_mode: '0640', log_statement: ddl,
              log_truncate_on_rotation: 'on', log_replication_commands: 'on', autovacuum_freeze_max_age: 1000000000,
              deadlock_timeout: 50ms, idle_in_transaction_session_timeout: 10min, auto_explain.log_min_duration: 1s,
              shared_preload_libraries: 'pg_stat_statements, auto_explain', pg_stat_statements.track: all}
      postgresql:
        bin_dir: /usr/lib/postgresql/17/bin
        data_dir: /pg/data
        config_dir: /pg/data
        pgpass: /var/lib/postgresql/.pgpass
        listen: 0.0.0.0:5432
        connect_address: ADDRESS:5432
        use_unix_socket: true
        parameters: {unix_socket_directories: '/var/run/postgresql, /tmp'}
        authentication:
          superuser: {username: postgres}
          replication: {username: replicator, password: one}
          rewind: {username: replicator, password: one}
        callbacks: {on_start: /pg/bin/callback, on_role_change: /pg/bin/callback}
        basebackup: [checkpoint: fast]
        pg_hba: [local all postgres ident, local replication replicator scram-sha-256, host postgres replicator 10.0.7.0/24 scram-sha-256,
          host replication replicator 10.0.7.0/24 scram-sha-256, host all all 10.0.7.0/24 scram-sha-256]
      END
      chown -R postgres: /disk/postgres
      ln -s /pg/conf/NAME.yml /etc/patroni/patroni.yml
      sed 's|/[a-z]*.yml|/patroni.yml|' /usr/lib/systemd/system/patroni.service >/etc/systemd/system/patroni.service
      systemctl daemon-reload
      systemctl enable --now patroni""";

  @Override
  void startPatroni() throws IOException {
    PatroniMachines.beginWith(
        each -> PATRONI.replace("NAME", each.name()).replace("ADDRESS", each.address()));
  }

  @Test
  @Order(1)
  void theCallbacksAndTheCertificateOfTheApiMustBeAccepted() {
    assertThat(FIRST.tryToType(SETUP + " --dry-run 2>&1").output())
        .contains(
            "callbacks would no longer run",
            "would present the member's certificate",
            "have not been accepted");
  }
}
