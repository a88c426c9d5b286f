package dev.regent.node.postgres.roles;

import static dev.regent.node.postgres.config.HostAuthentication.MEMBERS_DATABASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code regent passwords} undoes nothing that an operator has done to a role with SQL. */
@NeedsPostgres
@Area("postgres")
class OperatorPasswordsIT {
  @TempDir Path folder;
  private TestMember one;
  private Passwords passwords;

  @BeforeEach
  void start() throws Exception {
    one = TestMember.primary("one", folder);
    passwords = new Passwords(one.settings);
  }

  @AfterEach
  void stop() {
    one.close();
  }

  @Test
  void aPasswordSetWithSqlIsKeptUnlessItsRoleIsNamed() throws Exception {
    sql("alter role app password 'rotated'; alter role postgres password null");
    write("replicator", "another");

    assertThat(passwords.apply(false))
        .isEqualTo(
            new Passwords.Outcome(List.of("replicator"), List.of(), List.of("postgres", "app")));
    assertThat(passwords.apply(true).changed()).isEmpty();
    one.session("app", "app", "rotated").close();

    assertThat(passwords.apply(List.of("app"), false).changed()).containsExactly("app");
    one.app().close();
    assertThat(passwords.matching()).doesNotContain("postgres");
  }

  @Test
  void aChangedFileIsAppliedOnceAndItsFormerPasswordIsWithdrawn() throws Exception {
    String first = Files.readString(one.settings.secrets().resolve("app"));
    sql("alter role app password 'rotated'");
    write("app", "second");
    maintain();
    assertThat(passwords.apply(false).changed()).containsExactly("app");

    sql("alter role app password 'rotated again'");
    assertThat(passwords.apply(false).kept()).containsExactly("app");
    assertThat(one.ask("check", one.postgres.diagnostics().passwordProblems(Optional.empty())))
        .isEmpty();

    write("app", first);
    assertThatThrownBy(() -> passwords.apply(false)).hasMessageContaining("withdrawn: app");
  }

  @Test
  void aFileThatTheOperatorHasAlignedWithTheDatabaseCountsAsApplied() throws Exception {
    sql("alter role app password 'both'");
    write("app", "both");
    maintain();
    sql("alter role app password 'rotated'");

    assertThat(passwords.apply(false).kept()).containsExactly("app");
  }

  @Test
  void aDatabaseOfAnEarlierReleaseBeginsWithItsPresentFiles() throws Exception {
    try (Session members = one.sessions().open(MEMBERS_DATABASE, Duration.ofMinutes(1))) {
      members.run("drop table public.applied_passwords");
    }
    sql("alter role app password 'rotated'");
    maintain();
    write("superuser", "another");

    assertThat(passwords.apply(false))
        .isEqualTo(new Passwords.Outcome(List.of("postgres"), List.of(), List.of("app")));
  }

  @Test
  void aLockedRoleStaysLockedWithItsNewPassword() throws Exception {
    sql("alter role app nologin; alter role postgres connection limit 1 valid until '2020-01-01'");
    write("app", "another");
    write("superuser", "another");

    assertThat(passwords.apply(false).changed()).containsExactly("postgres", "app");

    try (Session session = one.superuser()) {
      assertThat(
              session.column(
                  "select rolname from pg_roles where rolname = 'app' and not rolcanlogin"
                      + " or rolconnlimit = 1 and rolvaliduntil < now()"))
          .containsExactlyInAnyOrder("postgres", "app");
    }
  }

  private void sql(String statements) throws Exception {
    try (Session session = one.superuser()) {
      session.run(statements);
    }
  }

  private void write(String file, String password) throws Exception {
    Files.writeString(one.settings.secrets().resolve(file), password);
  }

  private void maintain() {
    one.ask("maintain", one.postgres.runMaintenance());
  }
}
