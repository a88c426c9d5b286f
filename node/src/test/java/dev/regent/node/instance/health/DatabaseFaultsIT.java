package dev.regent.node.instance.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.Health;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Suspect;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nothing that a client does with its databases is evidence for a repair (S20). */
@NeedsPostgres
@Area("tenants")
class DatabaseFaultsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private static final String INVALID_RULES =
      "create database %s template template0 locale_provider icu icu_locale 'und' icu_rules 'a < b'";

  @TempDir Path folder;

  private TestMember primary() throws Exception {
    TestMember one = TestMember.ofVersion(17, "one", folder).asFirstPrimary();
    try (Session session = one.superuser()) {
      session.run("alter role app createdb");
    }
    return one;
  }

  private static Health.Faulty awaitFault(TestMember member) throws Exception {
    return Deadline.after(TIMEOUT)
        .poll(
            POLL_INTERVAL,
            () ->
                member.postgres.diagnostics().probe().toCompletableFuture().join()
                        instanceof Health.Faulty fault
                    ? Optional.of(fault)
                    : Optional.<Health.Faulty>empty())
        .orElseThrow();
  }

  private static void damage(TestMember member, String database) throws Exception {
    member.checkpoint();
    String oid =
        member.superuserText(
            "select oid from pg_database where datname = '%s'".formatted(database));
    Files.write(
        member.settings.dataDirectory().resolve("base/" + oid + "/pg_filenode.map"), new byte[0]);
  }

  @Test
  void unusableDatabasesAreReportedAndDoNotHideTheDamageOfAnother() throws Exception {
    try (TestMember one = primary()) {
      one.app(INVALID_RULES.formatted("a_rules"));
      one.app(
          "create database b_mule template template0 encoding mule_internal locale 'C' locale_provider libc");
      one.app(
          "create database c_latin template template0 encoding latin1 locale 'C' locale_provider libc");
      try (Session latin = one.sessions().open("c_latin", TIMEOUT)) {
        latin.run("create database \"cö\""); // The name is not valid UTF-8.
      }
      one.app("create database d_damaged");
      damage(one, "d_damaged");

      assertThat(awaitFault(one).suspect().database()).isEqualTo("d_damaged");
      assertThat(one.ask("caveats", one.postgres.diagnostics().caveats()))
          .filteredOn(it -> it.code() == ProblemCode.DATABASE_REJECTS_CONNECTIONS)
          .extracting(Finding::problem)
          .singleElement()
          .asString()
          .contains("a_rules", "a < b");
    }
  }

  @Test
  void aClientsUnusableDatabaseNamedPostgresDoesNotLockTheNodeOut() throws Exception {
    try (TestMember one = primary()) {
      try (Session session = one.sessions().open("app", TIMEOUT)) {
        session.run("drop database postgres with (force)");
      }
      one.app(INVALID_RULES.formatted("postgres"));

      assertThat(one.superuserText("select current_database()")).isNotEqualTo("postgres");
    }
  }

  @Test
  void anotherDatabaseWithTheSameNameIsNoIntactCopy() throws Exception {
    try (TestMember one = primary()) {
      one.app("create database shop");
      one.app("create database spare");
      damage(one, "shop");
      Suspect damaged = awaitFault(one).suspect();
      one.app("alter database shop rename to old; alter database spare rename to shop");
      long version =
          Long.parseLong(one.superuserText("select xmin from pg_database where datname = 'shop'"));

      // The result for the damaged version would appear while the others are awaited.
      for (long other : List.of(version, DatabaseVersion.UNKNOWN)) {
        Suspect current = Suspect.ofDatabase("shop", other);
        assertThat(one.postgres.diagnostics().examine(damaged)).isEmpty();
        assertThat(
                Deadline.after(TIMEOUT)
                    .poll(POLL_INTERVAL, () -> one.postgres.diagnostics().examine(current)))
            .contains(new Suspect.Examined(current, true));
      }
      assertThat(one.postgres.diagnostics().examine(damaged)).isEmpty();
    }
  }

  @Test
  void s20TheZerosOfTwoNewDatabasesWithTheSameOidAreNoDamage() throws Exception {
    try (TestMember one = primary()) {
      DamagedRelations relations =
          new DamagedRelations(one.settings.dataDirectory(), one.sessions(), Optional::empty);
      for (int i = 0; i < 2; i++) {
        one.app("create database scratch oid 50000");
        try (Session session = one.sessions().open("scratch", TIMEOUT)) {
          assertThat(relations.examine(Suspect.ofFile("base/50000/2662", 0), false, session))
              .isInstanceOf(DamagedRelations.Undecided.class);
        }
        one.app("drop database scratch");
      }
    }
  }

  @Test
  void theLocalesOfOneOwnerDoNotHideAnOlderDatabaseOfAnother() throws Exception {
    try (TestMember one = primary();
        Session session = one.superuser()) {
      session.run("create database older");
      session.run("update pg_database set datcollate = 'xx_XX.UTF-8' where datname = 'older'");
      for (int i = 0; i < 10; i++) {
        one.app(INVALID_RULES.formatted("newer" + i).replace("< b", "< b" + i));
      }

      assertThat(one.ask("caveats", one.postgres.diagnostics().caveats()))
          .extracting(Finding::code)
          .contains(ProblemCode.LOCALE_MISSING);
    }
  }
}
