package dev.regent.node.instance.adopt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.FormerServer;
import dev.regent.node.instance.TestMember;
import dev.regent.node.instance.copy.ProgramBaseBackup;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.KnownVersions;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Adopts data directories that images, distributions and other tools have created. */
@NeedsPostgres
@Area("postgres")
class OriginsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /**
   * The first version of the official image that keeps the database in a subdirectory of its
   * volume.
   */
  private static final int WITH_A_FOLDER = 18;

  @TempDir Path folder;

  static IntStream known() {
    return IntStream.rangeClosed(KnownVersions.OLDEST, KnownVersions.NEWEST);
  }

  /** Creates a table with a thousand sales, and a role that logs in with a password. */
  private static FormerServer open(FormerServer former) throws Exception {
    former.start();
    former.run(
        "template1",
        "create role clerk login password 'secret'",
        "create database shop owner clerk");
    former.run(
        "shop",
        "create table sale as select generate_series(1, 1000) as n",
        "grant select on sale to clerk");
    return former;
  }

  private static AdoptionRequest.Assessment look(TestMember member) throws Exception {
    return new AdoptionRequest(member.me, member.settings, true).assess();
  }

  /** Adopts the database as a cluster's first member does, and counts the sales as a client. */
  private static void serves(TestMember member, int sales) throws Exception {
    assertThat(look(member).obstacles()).isEmpty();
    new AdoptionRequest(member.me, member.settings, true).mark();
    member.ask("adopt", member.postgres.directory().initialize());
    member.ask("start", member.postgres.server().start());
    member.promote(new Epoch(1));
    assertThat(
            FormerServer.text(
                member.session("shop", "clerk", "secret"), "select count(*) from sale"))
        .isEqualTo(Integer.toString(sales));
    member.app("create table written (n int)");
  }

  private static String setting(TestMember member, String name) throws Exception {
    try (Session session = member.superuser()) {
      return session.text("show " + name);
    }
  }

  /** The superuser comes from {@code POSTGRES_USER}, so there is no role postgres. */
  @ParameterizedTest(name = "PostgreSQL {0}")
  @MethodSource("known")
  void aVolumeOfTheOfficialImageIsAdopted(int major) throws Exception {
    try (TestMember one = TestMember.ofVersion(major, "one", folder)) {
      FormerServer former = FormerServer.make(one, "listen_addresses = '*'", "work_mem = 7MB");
      former.append("pg_hba.conf", "", "host all all all scram-sha-256");
      open(former).stop();
      if (major >= WITH_A_FOLDER) {
        isFoundInItsFolder(one, "%d/docker".formatted(major));
      }

      serves(one, 1000);

      assertThat(setting(one, "work_mem")).isEqualTo("7MB");
    }
  }

  private static void isFoundInItsFolder(TestMember member, String place) throws Exception {
    Path data = member.settings.dataDirectory();
    Path volume = data.resolveSibling("volume");
    Files.createDirectories(volume.resolve(place).resolveSibling(""));
    Files.move(data, volume.resolve(place));
    Files.move(volume, data);
    assertThat(look(member).obstacles())
        .containsExactly(
            "the database is in the subdirectory %s: move or mount that directory to %s"
                .formatted(data.resolve(place), data));
    Files.move(data.resolve(place), volume);
    Files.delete(data.resolve(place).resolveSibling(""));
    Files.delete(data);
    Files.move(volume, data);
  }

  /** The configuration is in {@code /etc/postgresql}, and includes a directory. */
  @Test
  void aDebianClusterIsAdopted() throws Exception {
    try (TestMember one = TestMember.member("one", folder)) {
      open(FormerServer.make(one)).stop();
      Path data = one.settings.dataDirectory();
      Path etc = Files.createDirectories(folder.resolve("etc/conf.d")).resolveSibling("");
      for (String file : List.of("postgresql.conf", "pg_hba.conf", "pg_ident.conf")) {
        Files.move(data.resolve(file), etc.resolve(file));
      }
      Files.writeString(
          etc.resolve("postgresql.conf"),
          """
          data_directory = '%1$s'
          hba_file = '%2$s/pg_hba.conf'
          ident_file = '%2$s/pg_ident.conf'
          external_pid_file = '/var/run/postgresql/main.pid'
          port = 5432
          unix_socket_directories = '/var/run/postgresql'
          ssl = on
          ssl_cert_file = '/etc/ssl/certs/ssl-cert-snakeoil.pem'
          ssl_key_file = '/etc/ssl/private/ssl-cert-snakeoil.key'
          cluster_name = 'main'
          include_dir = 'conf.d'
          """
              .formatted(data, etc));
      Files.writeString(etc.resolve("conf.d/own.conf"), "work_mem = 7MB\n");
      assertThat(look(one).obstacles())
          .singleElement()
          .asString()
          .startsWith("the directory has no postgresql.conf and no pg_hba.conf")
          .endsWith("/main/. " + data);

      copy(etc, data);
      serves(one, 1000);

      assertThat(setting(one, "work_mem")).isEqualTo("7MB");
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.filter(each -> !each.equals(from)).toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  /** Patroni's main configuration file includes the original one, and has recovery settings. */
  @Test
  void aServerThatPatroniRanIsAdopted() throws Exception {
    try (TestMember one = TestMember.member("one", folder, Map.of())) {
      FormerServer former = open(FormerServer.make(one, "work_mem = 7MB"));
      former.run(
          "postgres",
          "select pg_create_physical_replication_slot('pg_2')",
          "alter system set maintenance_work_mem = '77MB'");
      former.stop();
      Path data = one.settings.dataDirectory();
      Files.move(data.resolve("postgresql.conf"), data.resolve("postgresql.base.conf"));
      Files.writeString(data.resolve("patroni.dynamic.json"), "{\"ttl\": 30}");
      Files.writeString(
          data.resolve("postgresql.conf"),
          """
          # Do not edit this file manually!
          # It will be overwritten by Patroni!
          include 'postgresql.base.conf'

          cluster_name = 'shop'
          hot_standby = 'on'
          listen_addresses = '127.0.0.1'
          max_connections = '177'
          max_replication_slots = '10'
          port = '5432'
          synchronous_standby_names = 'pg_2'
          wal_level = 'replica'
          hba_file = '%1$s/pg_hba.conf'
          ident_file = '%1$s/pg_ident.conf'

          # recovery.conf
          primary_conninfo = 'user=replicator passfile=/tmp/pgpass0 host=127.0.0.1 port=5432'
          primary_slot_name = 'pg_1'
          recovery_target = ''
          recovery_target_timeline = 'latest'
          """
              .formatted(data));
      assertThat(look(one).remarks())
          .anyMatch(each -> each.startsWith("the replication slot pg_2 is kept"))
          .contains("these ALTER SYSTEM settings are kept: maintenance_work_mem = '77MB'")
          .noneMatch(each -> each.contains("passfile"));

      serves(one, 1000);

      assertThat(setting(one, "work_mem")).isEqualTo("7MB");
      assertThat(setting(one, "maintenance_work_mem")).isEqualTo("77MB");
      assertThat(setting(one, "max_connections")).isEqualTo("177");
      assertThat(setting(one, "primary_conninfo")).isEmpty();
    }
  }

  /** The server was once a standby. The repmgr library and extension are not installed here. */
  @Test
  void aServerThatRepmgrRanIsAdopted() throws Exception {
    try (TestMember one = TestMember.member("one", folder)) {
      FormerServer former = open(FormerServer.make(one, "archive_mode = on"));
      former.run("template1", "create role repmgr superuser login", "create database repmgr");
      former.run("repmgr", "update pg_extension set extname = 'repmgr'");
      former.stop();
      former.append(
          "postgresql.conf",
          "shared_preload_libraries = 'repmgr'",
          "archive_command = '/bin/true'");
      former.append(
          "postgresql.auto.conf",
          "primary_conninfo = 'host=127.0.0.1 user=repmgr password=hidden application_name=node2'",
          "primary_slot_name = 'repmgr_slot_2'");
      former.append("pg_hba.conf", "host repmgr repmgr 127.0.0.1/32 trust");
      assertThat(look(one).remarks())
          .anyMatch(
              each -> each.contains("the extension repmgr, used in repmgr, is not installed here"))
          .anyMatch(each -> each.contains("shared_preload_libraries = ''"))
          .noneMatch(each -> each.contains("hidden"));

      serves(one, 1000);

      assertThat(setting(one, "shared_preload_libraries")).isEmpty();
    }
  }

  /** The backup first recovers to the end of the archive. */
  @Test
  void aRestoredPgBackRestBackupIsAdopted() throws Exception {
    Path archive = Files.createDirectory(folder.resolve("archive"));
    try (TestMember old = TestMember.member("old", folder);
        TestMember one = TestMember.member("one", folder)) {
      FormerServer former =
          open(
              FormerServer.make(
                  old,
                  "archive_mode = on",
                  "archive_command = 'cp %%p %s/%%f'".formatted(archive)));
      Path data = one.settings.dataDirectory();
      new Commands(old.settings.binaries())
          .run(
              TIMEOUT,
              List.of(
                  ProgramBaseBackup.PROGRAM,
                  "--dbname=host=127.0.0.1 port=%d user=%s"
                      .formatted(old.settings.port(), FormerServer.OWNER),
                  "--pgdata=" + data,
                  "--checkpoint=fast",
                  "--wal-method=none"));
      former.run("shop", "insert into sale select generate_series(1001, 2000)");
      former.stop();
      Files.createFile(data.resolve("recovery.signal"));
      Files.writeString(
          data.resolve("postgresql.auto.conf"),
          """
          # Recovery settings generated by pgBackRest restore on 2026-01-02 03:04:05
          restore_command = 'cp %s/%%f "%%p"'
          """
              .formatted(archive));

      AdoptionRequest request = new AdoptionRequest(one.me, one.settings, true);
      assertThat(request.assess().title()).contains("a backup, which will first be recovered");
      assertThat(request.needsRecovery()).isTrue();
      request.recover();

      serves(one, 2000);
    }
  }
}
