package dev.regent.node.addon.pooler.pgbouncer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.pooler.polling.FakeMember;
import dev.regent.node.addon.pooler.polling.MemberSource;
import dev.regent.node.instance.TestMember;
import dev.regent.node.instance.roles.PoolerRole;
import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.roles.ScramVerifier;
import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.FreePorts;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares the logins through a real PgBouncer with those of the PostgreSQL server behind it. */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@NeedsPostgres
@Area("clients")
class PoolerLoginsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String DATABASE = "postgres";
  private static final String KEY = "B".repeat(42) + "A=";

  /** The password of every role before its change, another one, and the empty one. */
  private static final List<String> PASSWORDS = List.of("first", "second", "");

  /** A change of a role that has a pool, and the passwords that PostgreSQL accepts afterwards. */
  private record Change(String name, String statement, List<String> accepted) {
    Change(String name, String statement, String... accepted) {
      this(name, statement, List.of(accepted));
    }
  }

  private static final List<Change> CHANGES =
      List.of(
          new Change("unchanged", "comment on role %s is ''", "first"),
          new Change("locked", "alter role %s nologin"),
          new Change("dropped", "drop role %s"),
          new Change("renamed", "alter role %1$s rename to %1$s_renamed"),
          new Change("expired", "alter role %s valid until '2000-01-01'"),
          new Change("limited", "alter role %s nosuperuser connection limit 0"),
          new Change("no_password", "alter role %s password null"),
          new Change("md5", "alter role %s password 'md5" + "0".repeat(32) + "'"),
          new Change("salted", "alter role %s password 'first'", "first"),
          new Change("no_rounds", verifier("0:AAAA")),
          new Change("slow", verifier("200000:AAAA")),
          new Change("long", verifier("4096:" + "A".repeat(400))));

  @TempDir Path folder;
  private final BlockingQueue<String> log = new LinkedBlockingQueue<>();
  private Path program;
  private TestMember database;
  private FakeMember member;
  private PoolerSettings settings;
  private @Nullable Follower follower;
  private Thread thread = Thread.ofPlatform().unstarted(() -> {});

  private static String verifier(String iterationsAndSalt) {
    return "alter role %s password 'SCRAM-SHA-256$"
        + iterationsAndSalt
        + "$"
        + KEY
        + ":"
        + KEY
        + "'";
  }

  @BeforeEach
  void startDatabase() throws Exception {
    program = InstalledPgBouncer.orSkip();
    database = TestMember.member("db", folder, Map.of("max_connections", "200"));
    Files.writeString(database.settings.secrets().resolve("regent_pooler"), "pooler-secret");
    database.asFirstPrimary();
    keepPoolerRole();
    member = new FakeMember("primary", database.settings.port());
    settings =
        new PoolerSettings(
            folder,
            Optional.empty(),
            folder,
            "127.0.0.1",
            FreePorts.choose(),
            Redirect.appendTo(new File("target/pgbouncer.log")));
    Files.createDirectory(settings.passwords());
    writeFile("regent_pooler", "pooler-secret");
  }

  @AfterEach
  void stop() throws Exception {
    if (follower != null) {
      crashPooler();
      follower.stop();
    }
    if (member != null) {
      member.close();
      database.close();
    }
  }

  @Test
  void thePoolerAdmitsARoleExactlyWhenPostgresqlDoes() throws Exception {
    Map<String, List<String>> accepted = new LinkedHashMap<>();
    List<String> statements = new ArrayList<>();
    for (Change change : CHANGES) {
      for (String kind : List.of("plain", "file", "super")) {
        String role = change.name() + "_" + kind;
        create(role, kind.equals("super") ? "superuser" : "", !kind.equals("plain"));
        accepted.put(role, change.accepted());
        statements.add(change.statement().replace("%1$s", role).replace("%s", role));
      }
    }
    for (String role : List.of("new_plain", "new_file", "deleted_file", "empty_file", "\"ü\\;")) {
      create(role, "", role.endsWith("_file"));
      accepted.put(role, List.of(role.startsWith("new") ? "second" : "first"));
    }
    writeFile("empty_file", "");
    Files.writeString(folder.resolve("pgbouncer.ini"), "[users]\nno_role = pool_size=1\n");
    startPooler();
    for (String role : accepted.keySet()) {
      assertThat(viaPooler(role)).as("%s right after the start", role).containsExactly("first");
    }
    accepted.put("no_role", List.of());
    accepted.put("pgbouncer", List.of());

    statements.add("alter role new_plain password 'second'");
    statements.add("alter role new_file password 'second'");
    sql(String.join(";", statements));
    Files.delete(settings.passwords().resolve("deleted_file"));

    for (String role : accepted.keySet()) {
      assertThat(direct(role)).as("%s in PostgreSQL", role).isEqualTo(accepted.get(role));
      awaitPooler(role, accepted.get(role));
    }
    assertThat(member.poolers.findings()).singleElement().asString().contains("_super");

    // The next process takes PgBouncer over with its open pools, while no primary is known.
    crashPooler();
    member.role = "down";
    startPooler();
    member.role = "primary";
    awaitLog("routing clients to");
    for (String role : accepted.keySet()) {
      if (!role.endsWith("_super")) {
        assertThat(viaPooler(role)).as("%s after a crash", role).isEqualTo(accepted.get(role));
      }
      assertThat(viaPooler(role)).doesNotContain("");
      awaitPooler(role, accepted.get(role));
    }
  }

  @Test
  void aRoleOrAFileThatPgBouncerCannotReadAffectsNoOtherRole() throws Exception {
    for (String role : List.of("batch", "shop")) {
      create(role, "", false);
    }
    create("admin", "superuser", true);
    startPooler();
    assertThat(viaPooler("admin")).containsExactly("first");

    // Newer versions of PostgreSQL reject so long a verifier, but keep it in an upgrade.
    sql(
        """
        update pg_authid set rolpassword = 'SCRAM-SHA-256$4096:%s$%s:%2$s' where rolname = 'batch'"""
            .formatted("A".repeat(3000), KEY));
    sql(
        "create database latin template template0 encoding 'LATIN1' locale 'C' locale_provider libc");
    try (Session latin = database.sessions().open("latin", TIMEOUT)) {
      latin.run("create role \"%s\" login password 'first'".formatted("ä".repeat(60)));
    }
    sql("create role \"line\nbreak\" login password 'first'");
    writeFile("a_long_file", "x".repeat(3000));
    Files.write(settings.passwords().resolve("a_binary_file"), new byte[] {(byte) 0xff});
    Files.delete(settings.passwords().resolve("admin"));
    sql("alter role shop password 'second'");

    awaitPooler("shop", List.of("second"));
    awaitPooler("admin", List.of());
    assertThat(viaPooler("batch")).isEmpty();
    assertThat(member.poolers.findings()).singleElement().asString().contains("a_binary_file");
    Files.delete(settings.passwords().resolve("a_binary_file"));
    Files.delete(settings.passwords().resolve("a_long_file"));
    assertThat(member.poolers.findings()).singleElement().asString().contains("the role batch");

    Files.writeString(settings.users(), "");
    awaitLog("edited-1");
    awaitPooler("shop", List.of("second"));
  }

  @Test
  void aRoleThatLosesAccessToADatabaseIsRejectedThere() throws Exception {
    create("shop", "", false);
    create("batch", "", false);
    startPooler();
    assertThat(viaPooler("shop")).containsExactly("first");

    sql(
        "revoke connect on database postgres from public; grant connect on database postgres to batch");

    assertThat(direct("shop")).isEmpty();
    awaitPooler("shop", List.of());
    awaitPooler("batch", List.of("first"));
  }

  @Test
  void aClientStaysConnectedIfItsNewPasswordIsInAFile() throws Exception {
    // Without a file at first, the pooler's only login is the one with the new password.
    create("shop", "", false);
    startPooler();
    String url = "jdbc:postgresql://127.0.0.1:%d/%s".formatted(settings.port(), DATABASE);
    try (Connection client = DriverManager.getConnection(url, "shop", "first");
        Statement statement = client.createStatement();
        Console console = Console.open(settings.socket(), TIMEOUT)) {
      long before = queries(console);
      sql("alter role shop password 'second'");
      writeFile("shop", "second");
      new Await().until("the pooler has logged in", TIMEOUT, () -> queries(console) > before);

      console.execute("RECONNECT", TIMEOUT);

      assertThat(statement.execute("select 1")).isTrue();
    }
  }

  @Test
  void aFileServesARoleThatPostgresAsksForThePasswordItself() throws Exception {
    create("shop", "", true);
    create("batch", "", true);
    Path rules = database.settings.dataDirectory().resolve("pg_hba.conf");
    Files.writeString(rules, "host all shop 127.0.0.1/32 password\n" + Files.readString(rules));
    sql("select pg_reload_conf()");
    startPooler();

    awaitPooler("shop", List.of("first"));
    assertThat(Files.readString(settings.users()))
        .contains("\"shop\" \"first\"", "\"batch\" \"SCRAM");
    sql("alter role shop nologin");
    awaitPooler("shop", List.of());
  }

  @Test
  void filesStillServeAFixedRoleAndUsersThatExistOnlyInPgBouncer() throws Exception {
    create("shared", "", true);
    writeFile("guest", "first");
    writeFile("monitor", "first");
    Files.writeString(
        folder.resolve("pgbouncer.ini"),
        "stats_users = monitor\n[databases]\nfixed = dbname=postgres user=shared\n");
    startPooler();

    assertThat(ScramLogin.succeeds(settings.port(), "fixed", "guest", "first")).isTrue();
    assertThat(ScramLogin.succeeds(settings.port(), "pgbouncer", "monitor", "first")).isTrue();
    assertThat(viaPooler("shared")).containsExactly("first");
    sql("alter role shared password 'second'");
    awaitPooler("shared", List.of("second"));
  }

  @Test
  void theViewsShowOnlyTheVerifiersThatThePoolerUses() throws Exception {
    create("shop", "", false);
    create("locked", "valid until '2000-01-01'", false);
    create("admin", "superuser", false);
    create("stream", "replication", false);
    sql(
        "create role operators in role postgres; create role old login password 'md5%s'"
            .formatted("0".repeat(32)));
    create("operator", "in role operators", false);
    create("runner", "in role pg_execute_server_program", false);
    // A cluster of version 0.6.0 has the role, and only the older view.
    try (Session session = database.sessions().open("regent_members", TIMEOUT)) {
      session.run(
          """
          drop view public.regent_roles cascade;
          create view public.regent_logins as
            select rolname::text, rolcanlogin as is_allowed, rolpassword from pg_authid where not rolsuper;
          grant select on public.regent_logins to regent_pooler""");
    }
    startPooler();
    assertThat(viaPooler("shop")).containsExactly("first");

    keepPoolerRole();

    try (Session session = database.sessions().open("regent_members", TIMEOUT)) {
      String names = "select string_agg(rolname, ' ' order by rolname) from ";
      assertThat(session.text(names + "public.regent_roles where verifier is not null"))
          .isEqualTo("app shop");
      assertThat(
              session.text(
                  names
                      + "pg_authid where rolpassword in (select rolpassword from public.regent_logins)"))
          .isEqualTo("app shop");
      assertThat(
              session.text(
                  "select rolpassword from public.regent_logins where rolname = 'locked' and is_allowed"))
          .matches(ScramVerifier::isUnmatchable);
    }
    awaitPooler("admin", List.of());
    writeFile(
        "admin",
        database.superuserText("select rolpassword from pg_authid where rolname = 'admin'"));
    awaitPooler("admin", List.of("first"));
    sql("alter role admin password 'second'");
    awaitPooler("admin", List.of());
  }

  private static long queries(Console console) throws IOException {
    return console.show("STATS", TIMEOUT).stream()
        .filter(row -> DATABASE.equals(row.get("database")))
        .mapToLong(row -> Long.parseLong(row.getOrDefault("total_query_count", "0")))
        .sum();
  }

  private void keepPoolerRole() throws Exception {
    Secrets secrets = new Secrets(database.settings.secrets(), database.settings.dataDirectory());
    new PoolerRole(secrets, database.sessions(), new OwnTransactions())
        .keep(new PersistentSession(database.sessions(), TIMEOUT));
  }

  private void create(String role, String options, boolean hasFile) throws Exception {
    sql(
        "create role \"%s\" login password 'first' %s"
            .formatted(role.replace("\"", "\"\""), options));
    if (hasFile) {
      writeFile(role, "first");
    }
  }

  private void writeFile(String role, String password) throws IOException {
    Files.writeString(settings.passwords().resolve(role), password);
  }

  private void sql(String statement) throws Exception {
    try (Session superuser = database.superuser()) {
      superuser.run(statement);
    }
  }

  private void startPooler() throws Exception {
    log.clear();
    Follower started =
        Follower.of(
            program, new MemberSource(List.of(member.address()), folder), settings, log::add);
    follower = started;
    thread =
        Thread.ofPlatform()
            .start(
                () -> {
                  try {
                    started.run();
                  } catch (IOException e) {
                    throw new UncheckedIOException(e);
                  } catch (InterruptedException e) {
                    // The test has ended this process.
                  }
                });
    awaitLog(member.role.equals("primary") ? "routing clients to" : "clients are waiting");
  }

  private void crashPooler() throws InterruptedException {
    thread.interrupt();
    thread.join();
  }

  private void awaitLog(String fragment) throws InterruptedException {
    while (!log.take().contains(fragment)) {
      // Skips earlier messages.
    }
  }

  /** No state on the way may admit an empty password. */
  private void awaitPooler(String role, List<String> expected) {
    assertThat(
            new Await(Duration.ofMillis(300))
                .poll(TIMEOUT, () -> viaPooler(role), it -> it.equals(expected) || it.contains("")))
        .as("%s in the pooler", role)
        .isEqualTo(expected);
  }

  private List<String> viaPooler(String role) throws Exception {
    return accepted(settings.port(), role);
  }

  private List<String> direct(String role) throws Exception {
    return accepted(database.settings.port(), role);
  }

  private static List<String> accepted(int port, String role) throws Exception {
    List<String> accepted = new ArrayList<>();
    for (String password : PASSWORDS) {
      if (ScramLogin.succeeds(port, DATABASE, role, password)) {
        accepted.add(password);
      }
    }
    return accepted;
  }
}
