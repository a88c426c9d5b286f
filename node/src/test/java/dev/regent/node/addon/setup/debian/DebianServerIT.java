package dev.regent.node.addon.setup.debian;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.setup.FakeMachine;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.instance.Binaries;
import dev.regent.testing.NeedsPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Examines a real server whose configuration is outside its data directory, as on Debian. The
 * server listens only on a socket in the temporary directory.
 */
@NeedsPostgres
class DebianServerIT {
  private static final String HOSTS = "local all postgres trust\nlocal all all peer\n";

  @TempDir Path root;
  private FakeMachine machine;
  private DebianCluster cluster;

  @BeforeEach
  void createCluster() throws Exception {
    Path programs = Binaries.of(17).toAbsolutePath();
    machine = new FakeMachine(root, "192.0.2.1");
    machine.environment.putAll(
        Map.of(
            "PATH", programs + ":/usr/bin:/bin", "PGHOST", root.toString(), "PGUSER", "postgres"));
    Files.createSymbolicLink(
        Files.createDirectories(root.resolve("usr/lib/postgresql/17")).resolve("bin"), programs);
    cluster = new DebianCluster("17", "main", 5432, root.resolve("data"));
    run("initdb", "--no-sync", "--username=postgres", "--no-locale", cluster.data());
    writeConfiguration();
  }

  @Test
  void settingsLockoutsAndSlotsAreReadFromARealServer() throws IOException {
    run("pg_ctl", "start", "-t", 300, "-D", root.resolve("etc"), "-l", root.resolve("log"));
    try {
      theCopyHasTheSettingsOfTheRunningServer();
      lockoutsAreFound();
      noFunctionOfAClientRuns();
      sql("select pg_create_physical_replication_slot('regent_pg_2', true)");
      sql("select pg_create_physical_replication_slot('barman', true)");
      sql("select pg_create_logical_replication_slot('regent_feed', 'pgoutput')");
      assertThat(new Lockouts(machine.host(), cluster).find(Map.of(), Optional.empty()))
          .anyMatch(lockout -> lockout.startsWith("the replication slot barman would be lost"));
      assertThat(new MemberSlots(machine.host(), cluster.data()).drop()).isEmpty();
    } finally {
      run("pg_ctl", "stop", "-t", 300, "-D", cluster.data());
      Files.delete(root.resolve("usr/lib/postgresql/17/bin")); // JUnit would warn about the link.
    }
    // After a power loss, another program may have the process ID in the lock file.
    machine.write("data/postmaster.pid", ProcessHandle.current().pid() + "\n");
    assertThat(new MemberSlots(machine.host(), cluster.data()).drop())
        .containsExactly("regent_pg_2");
    assertThat(cluster.data().resolve("pg_replslot").toFile().list())
        .containsExactlyInAnyOrder("barman", "regent_feed");
  }

  private void writeConfiguration() throws IOException {
    machine.write(
        "etc/postgresql.conf",
        """
        data_directory = '%s'
        unix_socket_directories = '%s'
        listen_addresses = ''
        fsync = off
        wal_level = logical
        wal_buffers = -1
        log_file_mode = 0640
        datestyle = 'iso, dmy'
        include_dir = 'conf.d'
        work_mem = 64MB
        include_dir = 'tuning.d'
        log_line_prefix = 'it''s ü\\\\ '
        """
            .formatted(cluster.data(), root));
    machine.write("etc/conf.d/base.conf", "work_mem = 8MB\n# This file has no final line break.");
    machine.write("etc/conf.d/old/timeout.conf", "statement_timeout = 1s\n");
    machine.write("etc/tuning.d/ssd.conf", "random_page_cost = 1.1\n");
    machine.write("etc/pg_hba.conf", HOSTS + "host replication all 127.0.0.1/32 md5\n");
    machine.write("etc/pg_ident.conf", "");
    machine.write("data/postgresql.auto.conf", "seq_page_cost = 0.5\n");
  }

  private void theCopyHasTheSettingsOfTheRunningServer() throws IOException {
    ServerFiles files = new ServerFiles(machine.host(), cluster);
    files.copy();
    assertThat(files.changedSettings()).isEmpty();
    assertThat(machine.read("data/postgresql.conf"))
        .contains("random_page_cost = '1.1'", "'it''s ü\\\\ '")
        .doesNotContain("statement_timeout", "seq_page_cost", "data_directory");

    machine.write("etc/conf.d/new.conf", "lock_timeout = 2s\n");
    files.copy();
    assertThat(files.changedSettings())
        .singleElement()
        .asString()
        .startsWith("lock_timeout would change from '0' to '2000'");

    machine.write("etc/pg_hba.conf", HOSTS + "host all @admins all md5\n");
    assertThatThrownBy(files::copy).hasMessageContaining("refers to another file");
    machine.write("etc/conf.d/new.conf", "a syntax error\n");
    assertThatThrownBy(files::copy).hasMessageContaining("new.conf:1: syntax error");
    machine.write("etc/pg_hba.conf", HOSTS + "host replication all 127.0.0.1/32 md5\n");
    Files.delete(root.resolve("etc/conf.d/new.conf"));
  }

  private void lockoutsAreFound() throws IOException {
    Lockouts lockouts = new Lockouts(machine.host(), cluster);
    assertThat(cluster.hasData()).isFalse();
    assertThat(lockouts.find(Map.of(), Optional.empty())).isEmpty();

    sql("create table public.kept (); create role app login password 'one'");
    sql("set password_encryption = md5; alter role postgres password 'two'");
    assertThat(cluster.hasData()).isTrue();
    assertThat(lockouts.find(Map.of("app", "one\n", "superuser", "two"), Optional.empty()))
        .isEmpty();

    sql("create role www login; create role replicator login; create role rewind");
    machine.write(
        "etc/pg_hba.conf",
        HOSTS
            + """
            local shop shop md5
            host all postgres 192.0.2.0/24 md5
            host replication barman 192.0.2.0/24 md5
            host all all all md5
            """);
    assertThat(lockouts.find(Map.of("app", "other"), Optional.empty()))
        .extracting(lockout -> lockout.replaceFirst("[,:].*", ""))
        .containsExactly(
            "the role app would get a new password",
            "the role postgres would get a new password",
            "the role replicator is reserved for members",
            "the role rewind cannot log in",
            "the role www has no password",
            "line 3 of pg_hba.conf admits the Unix-domain socket",
            "line 4 of pg_hba.conf admits TCP as postgres",
            "line 5 of pg_hba.conf admits physical replication");
  }

  private void noFunctionOfAClientRuns() throws IOException {
    sql(
        """
        create function public.lower(text) returns text language sql as $$select 'shadowed'$$;
        alter database postgres set search_path = public, pg_catalog""");
    assertThat(
            new PostgresUser(machine.host())
                .psql(cluster, "\\connect postgres\nselect lower('A')")
                .text())
        .isEqualTo("a");
  }

  private void run(Object... command) throws IOException {
    command[0] = cluster.program(machine.host(), command[0].toString());
    new PostgresUser(machine.host()).run(command).orFail();
  }

  private void sql(String statement) throws IOException {
    new PostgresUser(machine.host()).psql(cluster, statement).orFail();
  }
}
