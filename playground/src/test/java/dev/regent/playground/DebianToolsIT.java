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
  void barmanRestoresAndPgBadgerReportsWhatHappenedOnBothPrimariesWhilePgCronRuns(
      ProcessCluster cluster) throws Exception {
    Cluster processes = cluster.processes();
    Path binaries = processes.plan().postgres().folder();
    assumeTrue(
        Files.isExecutable(Path.of("/usr/bin/barman"))
            && Files.isExecutable(Path.of("/usr/bin/pgbadger"))
            && Files.exists(binaries.resolveSibling("lib").resolve("pg_cron.so")),
        "SKIPPED: needs Debian's barman, pgbadger and postgresql-VERSION-cron");
    Files.writeString(processes.configuration(), SETTINGS, StandardOpenOption.APPEND);
    processes.start();
    Member first = cluster.primary();
    Member second = cluster.standby();
    try (SqlSession admin = superuser(cluster, first)) {
      admin.run("create role barman login superuser replication password 'secret'");
      admin.run(
          "create extension pg_cron; create table tick (port int); create table sale (name text)");
      admin.run(
          "select cron.schedule('* * * * *', $$insert into tick select"
              + " current_setting('port')::int$$)");
      admin.run("select pg_sleep(0.2) as slow_before");
    }
    configureBarman(processes, binaries);

    Process receiver = receiveWal(cluster, first);
    archiveWal(processes);
    barman(processes, "backup", "regent");
    archiveWal(processes);
    assertThat(barman(processes, "check", "regent")).doesNotContain("FAILED");
    Status before = cluster.awaitRedundant();
    try (SqlSession admin = superuser(cluster, first)) {
      assertThat(admin.text("select sync_state from pg_stat_replication where usename = 'barman'"))
          .isEqualTo("async");
      admin.run("insert into sale values ('before')");
    }
    first.kill();

    cluster.await("the standby serves", now -> now.servedAfter(before));
    assertThat(receiver.waitFor(1, TimeUnit.MINUTES)).isTrue();
    receiveWal(cluster, second); // In production, barman cron restarts it within a minute.
    try (SqlSession admin = superuser(cluster, second)) {
      admin.run("insert into sale select 'after' as slow_after from pg_sleep(0.2)");
    }
    await(
        cluster,
        second,
        "select exists(select from tick where port = current_setting('port')::int)");
    archiveWal(processes);

    assertThat(restoredRows(processes, binaries)).isEqualTo("after,before");
    assertThat(
            run(
                processes,
                "pgbadger",
                "--quiet",
                "--pid-dir",
                home(processes).toString(),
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
  private static void configureBarman(Cluster processes, Path binaries) throws IOException {
    String hosts =
        "host=127.0.0.1,127.0.0.1 port=%s user=barman password=secret target_session_attrs=primary"
            .formatted(
                processes.dataMembers().stream()
                    .map(member -> member.postgresAddress().split(":", -1)[1])
                    .collect(Collectors.joining(",")));
    processes.plan().account().makeFolder(home(processes));
    Files.writeString(
        home(processes).resolve("barman.conf"),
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
            .formatted(processes.plan().account().name(), home(processes), binaries, hosts));
  }

  private Process receiveWal(ProcessCluster cluster, Member primary) throws IOException {
    Process receiver =
        start(
            cluster.processes(),
            home(cluster.processes()).resolve("receive-wal.log"),
            barmanCommand(cluster.processes(), "receive-wal", "regent"));
    await(
        cluster,
        primary,
        "select exists(select from pg_stat_replication where usename = 'barman' and state"
            + " = 'streaming')");
    return receiver;
  }

  private void archiveWal(Cluster processes) throws Exception {
    barman(processes, "switch-wal", "--force", "--archive", "--archive-timeout", "60", "regent");
  }

  /** Restores the backup, replays all archived WAL in single-user mode, and reads the table. */
  private String restoredRows(Cluster processes, Path binaries) throws Exception {
    Path restored = home(processes).resolve("restored");
    barman(processes, "recover", "--target-tli", "latest", "regent", "latest", restored.toString());
    String output =
        run(
            processes,
            "sh",
            "-c",
            "echo \"select string_agg(name, ',' order by name) as sales from sale\" |"
                + " \"$0\" --single -D \"$1\" -c shared_preload_libraries= app",
            binaries.resolve("postgres").toString(),
            restored.toString());
    return output.replaceFirst("(?s).*sales = \"(.*?)\".*", "$1");
  }

  private static void await(ProcessCluster cluster, Member member, String condition) {
    cluster.await(
        condition,
        now -> {
          try (SqlSession admin = superuser(cluster, member)) {
            return admin.text(condition).equals("t");
          } catch (SQLException e) {
            throw new IllegalStateException(e);
          }
        });
  }

  private static SqlSession superuser(ProcessCluster cluster, Member member) throws SQLException {
    return SqlSession.superuser(member, "app", cluster.processes().passwordFile());
  }

  private static Path home(Cluster processes) {
    return processes.folder().resolve("barman");
  }

  private String barman(Cluster processes, String... arguments) throws Exception {
    return run(processes, barmanCommand(processes, arguments));
  }

  private static String[] barmanCommand(Cluster processes, String... arguments) {
    return Stream.concat(
            Stream.of("barman", "--config", home(processes).resolve("barman.conf").toString()),
            Stream.of(arguments))
        .toArray(String[]::new);
  }

  private String run(Cluster processes, String... command) throws Exception {
    Path output = home(processes).resolve("output-%d.log".formatted(started.size()));
    Process process = start(processes, output, command);
    assertThat(process.waitFor(3, TimeUnit.MINUTES)).as("%s ends", List.of(command)).isTrue();
    String text = Files.readString(output);
    assertThat(process.exitValue()).as("%s: %s", List.of(command), text).isZero();
    return text;
  }

  private Process start(Cluster processes, Path output, String... command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(processes.plan().account().command(List.of(command)))
            .directory(home(processes).toFile())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(output.toFile()));
    builder.environment().put("HOME", home(processes).toString());
    Process process = builder.start();
    started.add(process);
    return process;
  }
}
