package dev.regent.node.instance.roles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.values.Health;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.roles.Passwords;
import dev.regent.node.postgres.roles.RewindRights;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes to roles and passwords lock out neither the node nor the other members. */
@NeedsPostgres
@Area("postgres")
class RolesIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The shortest timeout ends a session before its first statement. */
  private static final List<String> SINCE_17 =
      List.of(
          "alter role regent set transaction_timeout = 1",
          "alter role regent reset all",
          "create function refuse() returns event_trigger language plpgsql"
              + " as $$ begin raise exception 'not now'; end $$",
          "create event trigger work on login execute function refuse()");

  @TempDir private Path folder;

  @Test
  void nodeIsNeverLockedOut() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Statement boss = administrator(one)) {
      one.ask(
          "probe", one.postgres.diagnostics().probe()); // This opens a session before the change.
      one.ask("keep", one.postgres.runMaintenance());
      List<String> acts =
          new ArrayList<>(
              List.of(
                  "alter role postgres password 'x' valid until '2001-01-01'",
                  "alter role postgres nologin",
                  "alter role postgres rename to former",
                  "alter role regent nologin",
                  "alter role regent nosuperuser",
                  "alter role regent rename to somebody",
                  "alter role regent set default_transaction_read_only = on",
                  "alter database postgres set default_transaction_isolation = serializable",
                  "alter database postgres set session_preload_libraries = 'missing'"));
      if (isAtLeast17(one)) {
        acts.addAll(SINCE_17);
      }
      for (String act : acts) {
        boss.execute(act);
        assertThat(one.ask("probe", one.postgres.diagnostics().probe()))
            .as(act)
            .isNotInstanceOf(Health.Unresponsive.class);
        one.ask("keep", one.postgres.runMaintenance());
        try (Session fresh = one.superuser()) {
          assertThat(fresh.text("select session_user")).as(act).isEqualTo("regent");
          fresh.run("create temporary table writes()");
          // The exiting backend would otherwise drop it while "drop role" lists the role's objects.
          fresh.run("drop table writes");
        }
      }
      assertThatThrownBy(() -> boss.execute("drop role regent"))
          .hasMessageContaining("some objects depend on it");
    }
  }

  /** For example, collecting statistics for thousands of tables after an upgrade. */
  @Test
  void longWorkInAUsersDatabaseIsNotTerminated() throws Exception {
    String isOld =
        "select backend_start < now() - interval '3 s' from pg_stat_get_activity(pg_backend_pid())";
    Duration timeout = Duration.ofSeconds(30);
    try (TestMember one = TestMember.primary("one", folder);
        Session work = one.sessions().open("app", timeout)) {
      new Await(Duration.ofMillis(100)).until(timeout, () -> work.isTrue(isOld));

      one.ask("keep", one.postgres.runMaintenance());

      assertThat(work.text("select current_database()")).isEqualTo("app");
    }
  }

  private static boolean isAtLeast17(TestMember one) {
    String version = one.ask("version", one.postgres.directory().version());
    return Integer.parseInt(version.replaceFirst("\\D.*", "")) >= 17;
  }

  /** Such a role gets the same error as a client that finds no free connection. */
  @Test
  void theNodeLogsInAfterItsRoleLosesSuperuserAndAllConnections() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Statement boss = administrator(one)) {
      one.ask("keep", one.postgres.runMaintenance());
      boss.execute("alter role regent nosuperuser connection limit 0");
      boss.execute(
          "select pg_terminate_backend(pid, 10000) from pg_stat_activity where usename = 'regent'");
      one.ask("keep", one.postgres.runMaintenance());
      try (Session fresh = one.superuser()) {
        assertThat(fresh.text("select session_user")).isEqualTo("regent");
      }
    }
  }

  @Test
  void maintenanceRepairsTheReplicationRole() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Statement boss = administrator(one)) {
      for (String act :
          List.of(
              "alter role replicator password 'x'",
              "alter role replicator nologin noreplication connection limit 0",
              "drop owned by replicator; revoke rewind from replicator; drop role replicator")) {
        boss.execute(act);
        assertThatThrownBy(() -> one.sessions().position(one.upstream(), TIMEOUT))
            .as(act)
            .isInstanceOf(SQLException.class);
        one.ask("keep", one.postgres.runMaintenance());
        assertThat(one.sessions().position(one.upstream(), TIMEOUT).timeline()).isPositive();
      }
    }
  }

  /** A database of an older release has none of these privileges. */
  @Test
  void maintenanceRestoresRevokedPrivilegesOfMembers() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Statement boss = administrator(one)) {
      for (String act :
          List.of(
              "drop owned by rewind; drop owned by replicator",
              "revoke connect on database regent_members from rewind",
              "alter database regent_members connection limit 0",
              "revoke pg_checkpoint from rewind; revoke rewind from replicator",
              "alter role rewind reset all",
              "alter database regent_members is_template false; drop database regent_members")) {
        for (String statement : act.split(";", -1)) {
          boss.execute(statement);
        }
        one.ask("keep", one.postgres.runMaintenance());
        try (Session session = one.sessions().rewind(one.upstream(), "test", TIMEOUT)) {
          assertThat(session.text("select current_database()")).isEqualTo("regent_members");
          RewindRights.check(session, one.upstream());
        }
      }
    }
  }

  @Test
  @Area(Area.VERIFY)
  void everyPasswordIsChangedWhileTheServerServes() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Connection client = one.app()) {
      Passwords passwords = new Passwords(one.settings);
      assertThat(passwords.apply(false).changed()).isEmpty();
      for (String secret : List.of("superuser", "replicator", "rewind", "app")) {
        Files.writeString(one.settings.secrets().resolve(secret), "new " + secret);
      }
      assertThat(passwords.apply(false).changed())
          .containsExactly("postgres", "replicator", "rewind", "app");
      assertThat(client.isValid(1)).isTrue();
      assertThatThrownBy(one::app).isInstanceOf(SQLException.class);
      one.session("app", "app", "new app").close();
      one.session("postgres", "postgres", "new superuser").close();
      assertThat(one.sessions().position(one.upstream(), TIMEOUT).timeline()).isPositive();
      assertThat(passwordProblems(one)).isEmpty();

      withdrawnPasswordsStayWithdrawn(one, passwords);
    }
  }

  /** Outdated files on the primary are what a failover to a member that missed a change leaves. */
  private static void withdrawnPasswordsStayWithdrawn(TestMember one, Passwords passwords)
      throws Exception {
    Path secrets = one.settings.secrets();
    Files.writeString(secrets.resolve("app"), "third app");
    assertThat(passwords.apply(false).changed()).containsExactly("app");
    Files.writeString(secrets.resolve("replicator"), "third replicator");
    one.ask("keep", one.postgres.runMaintenance()); // The node changes this password on its own.

    Files.writeString(secrets.resolve("app"), "new app");
    Files.writeString(secrets.resolve("replicator"), "new replicator");
    try (Session session = one.superuser()) {
      session.run("alter role replicator nologin");
    }
    one.ask("keep", one.postgres.runMaintenance());
    assertThatThrownBy(() -> passwords.apply(false))
        .hasMessageContaining("withdrawn: replicator, app");
    assertThat(passwordProblems(one)).endsWith("passwords: app, replicator");
    one.session("app", "app", "third app").close();

    // A member whose own server cannot tell asks the primary.
    PasswordCheck newMember =
        new PasswordCheck(new Secrets(secrets, one.settings.dataDirectory()), one.sessions());
    new Await(Duration.ofMillis(100))
        .until(
            TIMEOUT,
            () -> !newMember.findings(query -> List.of(), Optional.of(one.upstream())).isEmpty());

    Files.writeString(secrets.resolve("replicator"), "third replicator");
    assertThat(one.sessions().position(one.upstream(), TIMEOUT).timeline()).isPositive();
    assertThat(passwords.apply(true).changed()).containsExactly("app");
    one.session("app", "app", "new app").close();

    aPasswordThatIsAllowedAgainIsRestored(one, passwords);
  }

  /** A wrong file on the primary withdraws the password that all other members have. */
  private static void aPasswordThatIsAllowedAgainIsRestored(TestMember one, Passwords passwords)
      throws Exception {
    Path file = one.settings.secrets().resolve("replicator");
    Files.writeString(file, "mistyped");
    one.ask("keep", one.postgres.runMaintenance());
    Files.writeString(file, "third replicator");
    assertThat(one.ask("passwords", one.postgres.diagnostics().passwordProblems(Optional.empty())))
        .singleElement()
        .asString()
        .contains("run regent passwords --allow-withdrawn on the primary");
    assertThat(passwords.apply(true).changed()).containsExactly("replicator");

    try (Session session = one.superuser()) {
      session.run("alter role replicator password 'x'");
    }
    one.ask("keep", one.postgres.runMaintenance());

    assertThat(passwords.matching()).contains("replicator");
    Files.writeString(file, "mistyped");
    assertThatThrownBy(() -> passwords.apply(false)).hasMessageContaining("withdrawn: replicator.");
  }

  private static String passwordProblems(TestMember one) {
    return one
        .ask("passwords", one.postgres.diagnostics().passwordProblems(Optional.empty()))
        .stream()
        .map(Finding::problem)
        .collect(Collectors.joining());
  }

  @Test
  void aPasswordChangeIsConfirmedOnlyWhenAFailoverWouldKeepIt() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      Copy absent = CopyFile.fresh(new MemberId("two"));
      one.ask("list", one.postgres.replication().setSyncStandbys(InSyncSet.of(List.of(absent), 1)));
      Files.writeString(one.settings.secrets().resolve("app"), "new app");
      Passwords passwords = new Passwords(one.settings);

      assertThat(passwords.apply(false).changed()).containsExactly("app");
      assertThatThrownBy(() -> passwords.awaitStandbys(Duration.ofSeconds(1)))
          .hasMessageContaining("a failover may undo the change");

      one.ask("list", one.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
      passwords.awaitStandbys(TIMEOUT);
    }
  }

  @Test
  void aPasswordChangeThatCannotReachTheServerSaysToRepeatIt() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.ask("stop", one.postgres.server().stop());
      assertThatThrownBy(() -> new Passwords(one.settings).apply(false))
          .hasMessageContaining("run this command again on the current primary");
    }
  }

  @Test
  void aFileThatClientsReadAsAnotherPasswordIsRefusedBeforeAnythingChanges() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      Passwords passwords = new Passwords(one.settings);
      Path secrets = one.settings.secrets();
      Files.writeString(secrets.resolve("superuser"), "new superuser\r\n");
      Files.writeString(secrets.resolve("app"), "new app \n");
      assertThatThrownBy(() -> passwords.apply(false))
          .hasMessageContaining(secrets.resolve("app") + " has a space");
      one.app().close();

      Files.writeString(secrets.resolve("app"), "\uFEFFnew app\r\n");
      try (Statement boss = administrator(one)) {
        boss.execute("alter role replicator rename to copier");
      }
      Passwords.Outcome outcome = passwords.apply(false);
      assertThat(outcome.changed()).containsExactly("postgres", "app");
      assertThat(outcome.missing()).containsExactly("replicator");
      one.session("app", "app", "new app").close();
    }
  }

  /** The passwords that members need for each other are kept next to the data. */
  @Test
  void lostSecretsStopNoStandby() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.ask("keep", one.postgres.runMaintenance());
      for (String secret : List.of("superuser", "replicator", "rewind", "app")) {
        Files.delete(one.settings.secrets().resolve(secret));
      }
      one.ask("keep", one.postgres.runMaintenance());
      assertThat(one.sessions().position(one.upstream(), TIMEOUT).timeline()).isPositive();
      assertThat(one.ask("probe", one.postgres.diagnostics().probe()))
          .isInstanceOf(Health.Well.class);
    }
  }

  private static Statement administrator(TestMember one) throws Exception {
    try (Session session = one.superuser()) {
      session.run("create role boss superuser login password 'boss'");
    }
    return one.session("postgres", "boss", "boss").createStatement();
  }
}
