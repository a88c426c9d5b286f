package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.core.values.ProcessFailure;
import dev.regent.node.disk.Durable;
import dev.regent.node.instance.TestMember;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.status.Finding;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member can be cloned regardless of what clients do or lock. */
@NeedsPostgres
@Area("postgres")
class CloneIT {
  private static final int CONNECTIONS = 14;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  @TempDir Path folder;

  @Test
  void privilegesLimitsAndLocksOfClientDatabasesDoNotPreventAClone() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder)) {
      try (Session session = one.superuser()) {
        session.run("revoke connect on database postgres, app, template1 from public");
        session.run("alter database postgres connection limit 0");
        session.run("revoke select on pg_database, pg_tablespace, pg_roles from public");
        session.run("revoke execute on all functions in schema pg_catalog from public");
      }
      try (Connection client = one.session("app", "postgres", "superuser:it's \\secret");
          Statement statement = client.createStatement()) {
        statement.execute(
            "begin; lock table pg_class, pg_attribute, pg_proc, pg_type in access exclusive mode");
        assertThat(argumentsDuring(() -> two.asStandbyOf(one)))
            .as("any user of the machine can list them")
            .isNotEmpty()
            .noneMatch(arguments -> arguments.contains("\\secret"));
      }
      Path passwords = two.settings.dataDirectory().resolveSibling("data.passfile");
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(passwords)))
          .isEqualTo("rw-------");
    }
  }

  private static Set<String> argumentsDuring(Calls.Action work) throws InterruptedException {
    CompletableFuture<Void> done = Calls.run("cloning", TIMEOUT, work);
    Set<String> all = new HashSet<>();
    do {
      ProcessHandle.allProcesses()
          .flatMap(each -> Processes.title(each).stream())
          .forEach(all::add);
      Thread.sleep(POLL_INTERVAL);
    } while (!done.isDone());
    done.join();
    return all;
  }

  /** All readable data is copied, and the damaged table is reported until it has been rewritten. */
  @Test
  void aDamagedPageIsReportedAndDoesNotPreventAClone() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder)) {
      assumeTrue(Files.exists(one.settings.binaries().resolve(ProgramBaseBackup.PROGRAM)));
      one.app("create table whole as select 1 as n");
      one.createDamagedTable(1000, 12_000);
      two.asStandbyOf(one);
      assertThat(two.ask("caveats", two.postgres.diagnostics().caveats()))
          .extracting(Finding::problem)
          .containsExactly(
              "public.damaged in the database app has damaged pages, both here and on one");
      one.app("truncate damaged");
      new Await(POLL_INTERVAL)
          .until(TIMEOUT, () -> two.ask("caveats", two.postgres.diagnostics().caveats()).isEmpty());
    }
  }

  /** The server replays all WAL from the time of the clone before it starts to stream. */
  @Test
  @Area(Area.VERIFY)
  void walWrittenAfterACloneIsRetainedUntilTheCloneStreams() throws Exception {
    Map<String, String> sparing = Map.of("wal_keep_size", "0", "max_connections", "20");
    try (TestMember one = TestMember.member("one", folder, sparing).asFirstPrimary();
        TestMember two = TestMember.member("two", folder, sparing)) {
      assumeTrue(Files.exists(one.settings.binaries().resolve(ProgramBaseBackup.PROGRAM)));
      two.cloneFrom(one);
      for (int i = 0; i < 5; i++) {
        try (Session session = one.superuser()) {
          session.run("select pg_logical_emit_message(false, 'x', repeat('x', 12 << 20))");
          session.run("select pg_switch_wal()");
        }
        one.checkpoint();
      }
      two.ask("start", two.postgres.server().start());
      two.ask("follow", two.postgres.replication().follow(one.upstream()));
      one.awaitStreaming(two);
    }
  }

  @Test
  void walStaysOnTheDiskThatItWasGiven() throws Exception {
    Path disk = Files.createDirectories(folder.resolve("disk"));
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      two.ask("stop", two.postgres.server().stop());
      Path wal = two.settings.dataDirectory().resolve("pg_wal");
      Files.move(wal, disk.resolve("wal"));
      Files.createSymbolicLink(wal, disk.resolve("wal"));
      for (int clone = 1; clone <= 2; clone++) {
        two.asStandbyOf(one);
        assertThat(wal.toRealPath().getParent()).isEqualTo(disk.resolve("wal").toRealPath());
        assertThat(disk.resolve("wal")).isDirectoryNotContaining("glob:**/0*");
        assertThat(disk.resolve("wal").toFile().list()).as("the old copy's is gone").hasSize(1);
        two.ask("stop", two.postgres.server().stop());
      }
    }
  }

  /** An older primary has no database for members, and no pg_hba.conf line for it. */
  @Test
  void primaryOfAnOlderReleaseIsCopied() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder)) {
      Path hosts = one.settings.dataDirectory().resolve("pg_hba.conf");
      Files.write(
          hosts,
          Files.readAllLines(hosts).stream()
              .filter(line -> !line.contains(HostAuthentication.MEMBERS_DATABASE))
              .toList());
      try (Session session = one.superuser()) {
        session.run("select pg_reload_conf()");
      }
      new Await(POLL_INTERVAL)
          .until(
              TIMEOUT,
              () -> {
                try (Session session = one.sessions().rewind(one.upstream(), "test", TIMEOUT)) {
                  return session.text("select current_database()").equals("postgres");
                }
              });
      two.asStandbyOf(one);
    }
  }

  /** This happens when the standby's WAL disk was replaced. */
  @ParameterizedTest(name = "its log goes to {0}")
  @ValueSource(strings = {"syslog", "csvlog"})
  void aStartThatFailsForMissingWalIsBlamedOnTheData(String log) throws Exception {
    Map<String, String> own =
        Map.of("log_destination", log, "logging_collector", log.equals("csvlog") ? "on" : "off");
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder, own).asStandbyOf(one)) {
      List<ProcessFailure> output = new CopyOnWriteArrayList<>();
      two.postgres.replication().onComplaint(output::add);
      two.ask("stop", two.postgres.server().stop());
      Durable.deleteTree(two.settings.dataDirectory().resolve("pg_wal"));
      Files.createDirectory(two.settings.dataDirectory().resolve("pg_wal"));
      assertThatThrownBy(() -> two.ask("start", two.postgres.server().start()))
          .hasMessageContaining("could not locate required checkpoint record");
      assertThat(output.getLast()).matches(ProcessFailure::ofData);
    }
  }

  /**
   * PostgreSQL cannot reserve WAL senders, so Regent disconnects clients that exceed their share.
   */
  @Test
  void aCloneSucceedsEvenIfClientsUseAllWalSenders() throws Exception {
    List<Connection> readers = new ArrayList<>();
    try (TestMember one =
            TestMember.member("one", folder, Map.of("max_wal_senders", "2")).asFirstPrimary();
        TestMember two = TestMember.member("two", folder)) {
      try (Session session = one.superuser()) {
        session.run("create role decoder login replication password 'decoder'");
      }
      assertThatThrownBy(
              () -> {
                while (readers.size() < CONNECTIONS) {
                  readers.add(one.decoder());
                }
              })
          .hasMessageContaining("max_wal_senders");
      assertThat(readers).hasSizeGreaterThan(2);
      one.ask("keep slots", one.postgres.runMaintenance());
      two.asStandbyOf(one);
      assertThat(readers.getFirst().isValid(1)).isTrue();
      assertThat(readers.getLast().isValid(1)).isFalse();
    } finally {
      for (Connection reader : readers) {
        reader.close();
      }
    }
  }

  @Test
  void aCloneSucceedsEvenIfClientsUseAllConnectionsAndSlots() throws Exception {
    Map<String, String> small =
        Map.of(
            "max_connections", Integer.toString(CONNECTIONS),
            "max_wal_senders", "2",
            "max_replication_slots", "2");
    List<Connection> clients = new ArrayList<>();
    try (TestMember one = TestMember.member("one", folder, small).asFirstPrimary();
        TestMember two = TestMember.member("two", folder, small)) {
      try (Session session = one.superuser()) {
        session.run(
            "select pg_create_physical_replication_slot('client_' || n) from generate_series(1, 2)"
                + " n");
      }
      assertThatThrownBy(
              () -> {
                while (clients.size() <= CONNECTIONS) {
                  clients.add(one.app());
                }
              })
          .isInstanceOf(SQLException.class);
      assertThat(clients).hasSizeGreaterThan(5);
      two.asStandbyOf(one);
    } finally {
      for (Connection client : clients) {
        client.close();
      }
    }
  }
}
