package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Barman, pgBadger and pg_cron, as Debian packages them, keep working across a failover. */
@OnPlayground(started = false)
@Area("applications")
final class DebianToolsIT {
  private static final String SETTINGS =
      """
      regent.postgres.hba = ["hostssl replication barman 127.0.0.1/32 scram-sha-256"]
      regent.postgres.settings {
        shared_preload_libraries = pg_cron
        cron.database_name = app
        log_min_duration_statement = 100ms
      }
      """;

  private final List<Process> started = new ArrayList<>();

  @AfterEach
  void stopPrograms() {
    for (Process process : started) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  @Test
  void barmanRestoresAndPgBadgerReportsWhatHappenedOnBothPrimariesWhilePgCronRuns(TestCluster trial)
      throws Exception {
    Cluster cluster = trial.cluster();
    Path binaries = cluster.plan().postgres().folder();
    assumeTrue(
        Files.isExecutable(Path.of("/usr/bin/barman"))
            && Files.isExecutable(Path.of("/usr/bin/pgbadger"))
            && Files.exists(binaries.resolveSibling("lib").resolve("pg_cron.so")),
        "SKIPPED: needs Debian's barman, pgbadger and postgresql-VERSION-cron");
    Files.writeString(cluster.configuration(), SETTINGS, StandardOpenOption.APPEND);
    cluster.start();
    Member first = trial.primary();
    Member second = trial.standby();
    try (Client admin = superuser(trial, first)) {
      admin.run("create role barman login superuser replication password 'secret'");
      admin.run(
          "create extension pg_cron; create table tick (port int); create table sale (name text)");
      admin.run(
          "select cron.schedule('* * * * *', $$insert into tick select"
              + " current_setting('port')::int$$)");
      admin.run("select pg_sleep(0.2) as slow_before");
    }
    configureBarman(cluster, binaries);

    Process receiver = receiveWal(trial, first);
    archiveWal(cluster);
    barman(cluster, "backup", "regent");
    archiveWal(cluster);
    assertThat(barman(cluster, "check", "regent")).doesNotContain("FAILED");
    Status before = trial.redundant();
    try (Client admin = superuser(trial, first)) {
      assertThat(admin.text("select sync_state from pg_stat_replication where usename = 'barman'"))
          .isEqualTo("async");
      admin.run("insert into sale values ('before')");
    }
    first.kill();

    trial.await("the standby serves", now -> now.servedAfter(before));
    assertThat(receiver.waitFor(1, TimeUnit.MINUTES)).isTrue();
    receiveWal(trial, second); // In production, barman cron restarts it within a minute.
    try (Client admin = superuser(trial, second)) {
      admin.run("insert into sale select 'after' as slow_after from pg_sleep(0.2)");
    }
    await(
        trial, second, "select exists(select from tick where port = current_setting('port')::int)");
    archiveWal(cluster);

    assertThat(restoredRows(cluster, binaries)).isEqualTo("after,before");
    assertThat(
            run(
                cluster,
                "pgbadger",
                "--quiet",
                "--pid-dir",
                home(cluster).toString(),
                "--format",
                "stderr",
                "--extension",
                "text",
                "--outfile",
                "-",
                first.postgresLog().toString(),
                second.postgresLog().toString()))
        .contains("slow_before", "slow_after");
  }

  /** Writes the configuration that the manual shows. */
  private static void configureBarman(Cluster cluster, Path binaries) throws IOException {
    String hosts =
        "host=127.0.0.1,127.0.0.1 port=%s user=barman password=secret target_session_attrs=primary"
            .formatted(
                cluster.dataMembers().stream()
                    .map(member -> member.postgresAddress().split(":", -1)[1])
                    .collect(Collectors.joining(",")));
    cluster.plan().account().makeFolder(home(cluster));
    Files.writeString(
        home(cluster).resolve("barman.conf"),
        """
        [barman]
        barman_user = %s
        barman_home = %s
        log_file = %2$s/barman.log
        path_prefix = %s
        immediate_checkpoint = true
        [regent]
        conninfo = %s dbname=postgres
        streaming_conninfo = %4$s
        backup_method = postgres
        streaming_archiver = on
        slot_name = barman
        create_slot = auto
        """
            .formatted(cluster.plan().account().name(), home(cluster), binaries, hosts));
  }

  private Process receiveWal(TestCluster trial, Member primary) throws IOException {
    Process receiver =
        start(
            trial.cluster(),
            home(trial.cluster()).resolve("receive-wal.log"),
            barmanCommand(trial.cluster(), "receive-wal", "regent"));
    await(
        trial,
        primary,
        "select exists(select from pg_stat_replication where usename = 'barman' and state"
            + " = 'streaming')");
    return receiver;
  }

  private void archiveWal(Cluster cluster) throws Exception {
    barman(cluster, "switch-wal", "--force", "--archive", "--archive-timeout", "60", "regent");
  }

  /** Restores the backup, replays all archived WAL in single-user mode, and reads the table. */
  private String restoredRows(Cluster cluster, Path binaries) throws Exception {
    Path restored = home(cluster).resolve("restored");
    barman(cluster, "recover", "--target-tli", "latest", "regent", "latest", restored.toString());
    String output =
        run(
            cluster,
            "sh",
            "-c",
            "echo \"select string_agg(name, ',' order by name) as sales from sale\" |"
                + " \"$0\" --single -D \"$1\" -c shared_preload_libraries= app",
            binaries.resolve("postgres").toString(),
            restored.toString());
    return output.replaceFirst("(?s).*sales = \"(.*?)\".*", "$1");
  }

  private static void await(TestCluster trial, Member member, String condition) {
    trial.await(
        condition,
        now -> {
          try (Client admin = superuser(trial, member)) {
            return admin.text(condition).equals("t");
          } catch (SQLException e) {
            throw new IllegalStateException(e);
          }
        });
  }

  private static Client superuser(TestCluster trial, Member member) throws SQLException {
    return Client.superuser(member, "app", trial.cluster().passwordFile());
  }

  private static Path home(Cluster cluster) {
    return cluster.folder().resolve("barman");
  }

  private String barman(Cluster cluster, String... arguments) throws Exception {
    return run(cluster, barmanCommand(cluster, arguments));
  }

  private static String[] barmanCommand(Cluster cluster, String... arguments) {
    return Stream.concat(
            Stream.of("barman", "--config", home(cluster).resolve("barman.conf").toString()),
            Stream.of(arguments))
        .toArray(String[]::new);
  }

  private String run(Cluster cluster, String... command) throws Exception {
    Path output = home(cluster).resolve("output-%d.log".formatted(started.size()));
    Process process = start(cluster, output, command);
    assertThat(process.waitFor(3, TimeUnit.MINUTES)).as("%s ends", List.of(command)).isTrue();
    String text = Files.readString(output);
    assertThat(process.exitValue()).as("%s: %s", List.of(command), text).isZero();
    return text;
  }

  private Process start(Cluster cluster, Path output, String... command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(cluster.plan().account().command(List.of(command)))
            .directory(home(cluster).toFile())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(output.toFile()));
    builder.environment().put("HOME", home(cluster).toString());
    Process process = builder.start();
    started.add(process);
    return process;
  }
}
