package dev.regent.node.addon.pooler.pgbouncer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.pooler.polling.FakeMember;
import dev.regent.node.addon.pooler.polling.MemberSource;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.FreePorts;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** A real PgBouncer in front of a real PostgreSQL. Only the members' health checks are faked. */
@Timeout(value = 90, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@NeedsPostgres
@Area("clients")
class FollowerIT {
  private static final String PASSWORD = "app:it's \\secret";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static Path program;
  private static TestMember database;

  @TempDir Path folder;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final BlockingQueue<String> log = new LinkedBlockingQueue<>();
  private FakeMember first;
  private FakeMember second;
  private ServerSocket relay;
  private volatile boolean isRelaySilent;
  private volatile boolean hasRelayDropped;
  private PoolerSettings settings;
  private Follower follower;

  @BeforeAll
  static void startDatabase(@TempDir Path home) throws Exception {
    program = InstalledPgBouncer.orSkip();
    database = TestMember.primary("db", home);
  }

  @AfterAll
  static void stopDatabase() {
    if (database != null) {
      database.close();
    }
  }

  /** The first member reaches PostgreSQL through a relay that can go silent like a dead machine. */
  @BeforeEach
  void startPooler() throws Exception {
    relay = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    inBackground(this::acceptAtRelay);
    first = new FakeMember("primary", relay.getLocalPort());
    second = new FakeMember("standby", database.settings.port());
    Files.writeString(Files.createDirectory(folder.resolve("passwords")).resolve("app"), PASSWORD);
    Files.writeString(folder.resolve("pgbouncer.ini"), "[pgbouncer]\ndefault_pool_size = 1\n");
    Files.copy(
        database.settings.tls().folder().resolve("authority.crt"),
        Files.createDirectory(folder.resolve("tls")).resolve("authority.crt"));
    settings =
        new PoolerSettings(
            folder,
            Optional.empty(),
            folder,
            "127.0.0.1",
            FreePorts.choose(),
            Redirect.appendTo(new File("target/pgbouncer.log")));
    MemberSource members = new MemberSource(List.of(first.address(), second.address()), folder);
    follower = Follower.of(program, members, settings, log::add);
    inBackground(
        () -> {
          follower.run();
          return null;
        });
    awaitLog("routing clients to");
  }

  @AfterEach
  void stopPooler() throws Exception {
    threads.shutdownNow();
    relay.close();
    follower.stop();
    first.close();
    second.close();
    assertThat(threads.awaitTermination(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void nothingOfOneClientReachesAnother() throws Exception {
    try (Connection one = connect("app", PASSWORD);
        Connection other = connect("app", PASSWORD)) {
      // The statement filter cannot see inside a DO block.
      execute(one, "do $$ begin set search_path = tenant1; perform pg_advisory_lock(1); end $$");
      execute(one, "prepare mine as select 1");

      assertThat(value(other, "select pg_backend_pid()"))
          .isEqualTo(value(one, "select pg_backend_pid()"));
      assertThat(value(other, "show search_path")).doesNotContain("tenant1");
      assertThat(value(other, "select count(*) from pg_locks where locktype = 'advisory'"))
          .isEqualTo("0");
      assertThatThrownBy(() -> execute(other, "execute mine"))
          .hasMessageContaining("does not exist");
    }
    whatAFunctionSetsEndsWithItsTransaction();
    statementsThatNeedASessionFailAndTheConnectionStaysUsable();
    namedPreparedStatementsKeepWorking();
    aQueryCanBeCancelled();
  }

  /** The statement filter cannot see inside a function, so only the reset protects others. */
  private void whatAFunctionSetsEndsWithItsTransaction() throws Exception {
    String state =
        """
        select concat_ws(' ', pg_backend_pid(), current_user, current_setting('work_mem'),
          nullif(current_setting('app.tenant', true), ''),
          (select count(*) from pg_locks where locktype = 'advisory'),
          (select count(*) from pg_listening_channels()))""";
    try (Connection one = connect("app", PASSWORD);
        Connection other = connect("app", PASSWORD);
        Session superuser = database.superuser()) {
      superuser.run("create role tenant role app");
      execute(
          one,
          """
          create function public.enter(fails bool) returns void language plpgsql as $$ begin
            set work_mem = '77MB';
            set role tenant;
            perform set_config('app.tenant', 'one', false), pg_advisory_lock(2);
            listen jobs;
            assert not fails;
          end $$""");
      String clean = value(other, state);

      one.setAutoCommit(false);
      execute(one, "select public.enter(false)");
      assertThat(value(one, state)).contains("tenant 77MB one 1");
      one.commit();
      assertThat(value(other, state)).isEqualTo(clean);

      // A session-level lock outlasts a rollback.
      assertThatThrownBy(() -> execute(one, "select public.enter(true)"))
          .hasMessageContaining("assertion failed");
      one.rollback();
      assertThat(value(other, state)).isEqualTo(clean);
    }
  }

  private void statementsThatNeedASessionFailAndTheConnectionStaysUsable() throws Exception {
    try (Connection one = connect("app", PASSWORD);
        PreparedStatement lock = one.prepareStatement("select pg_try_advisory_lock(?)")) {
      assertThatThrownBy(() -> execute(one, "set search_path = tenant1"))
          .hasMessageContaining("SET search_path needs a session")
          .hasMessageContaining("Use SET LOCAL in a transaction, or connect through regent proxy")
          .hasMessageContaining("ignore_startup_parameters = extra_float_digits, search_path")
          .hasFieldOrPropertyWithValue("SQLState", "0A000");
      for (int i = 0; i < 7; i++) { // pgjdbc names a statement from its fifth execution on.
        assertThatThrownBy(() -> value(lock, 1))
            .hasMessageContaining("pg_try_advisory_lock() needs a session")
            .hasMessageContaining("Use pg_try_advisory_xact_lock() in a transaction");
      }
      assertThatThrownBy(() -> execute(one, "listen jobs"))
          .hasMessageContaining("LISTEN needs a session")
          .hasMessageEndingWith("Connect through regent proxy.");
      execute(one, "set datestyle = 'ISO, DMY'");
      assertThat(value(one, "show datestyle")).isEqualTo("ISO, DMY");

      String large = "select length('%s')".formatted("x".repeat(1_000_000));
      assertThat(value(one, large)).isEqualTo("1000000");
      assertThatThrownBy(() -> execute(one, large + ", pg_advisory_lock(1)"))
          .isInstanceOf(SQLException.class);
    }
  }

  private void aQueryCanBeCancelled() throws Exception {
    try (Connection one = connect("app", PASSWORD);
        Statement statement = one.createStatement();
        Session superuser = database.superuser()) {
      Future<Boolean> sleep = threads.submit(() -> statement.execute("select pg_sleep(60)"));
      await(
          () ->
              superuser.isTrue(
                  "select exists(select from pg_stat_activity where wait_event = 'PgSleep')"));
      statement.cancel();
      assertThatThrownBy(sleep::get).hasMessageContaining("canceling statement");
    }
  }

  private void namedPreparedStatementsKeepWorking() throws Exception {
    try (Connection one = connect("app", PASSWORD);
        Connection other = connect("app", PASSWORD);
        PreparedStatement plus = one.prepareStatement("select ? + 1");
        PreparedStatement minus = other.prepareStatement("select ? - 1")) {
      for (int i = 0; i < 12; i++) { // pgjdbc names a statement from its fifth execution on.
        assertThat(value(plus, i)).isEqualTo(i + 1);
        assertThat(value(minus, i)).isEqualTo(i - 1);
      }
    }
  }

  @Test
  void changedFilesTakeEffectAndAnInvalidOneIsIgnored() throws Exception {
    Path ini = folder.resolve("pgbouncer.ini");
    assertThat(setting("default_pool_size")).isEqualTo("1");
    assertThat(setting("server_tls_sslmode")).isEqualTo("verify-full");
    assertThat(setting("ignore_startup_parameters")).isEmpty();
    assertThat(setting("tcp_user_timeout")).isEqualTo("0");

    assertThat(setting("tcp_keepcnt")).isEqualTo("12");

    first.leaseMillis = 10_000;
    await(() -> setting("tcp_keepcnt").equals("21"));

    Files.writeString(ini, "default_pool_size = 7\ntcp_keepcnt = 5\n");
    await(() -> setting("default_pool_size").equals("7"));
    assertThat(setting("tcp_keepcnt")).isEqualTo("5");
    Files.writeString(ini, "default_pool_sise = 8\n");
    awaitLog("default_pool_sise");
    try (Session superuser = database.superuser()) {
      superuser.run("create role shop login password 'shop'");
    }
    Files.writeString(folder.resolve("passwords/shop"), "shop\n");

    await(() -> canLogIn("shop", "shop"));
    assertThat(setting("default_pool_size")).isEqualTo("7");
    onlySessionPoolsAreExemptFromTheFilter(ini);
    theDoctorFindsAPasswordThatOnlyPooledConnectionsSurvive();

    Files.writeString(ini, "server_reset_query_always = 0\n");
    awaitLog("are not rejected");
    assertThat(first.poolers.findings()).anyMatch(it -> it.code() == ProblemCode.POOLER_FILTER_OFF);
  }

  private void onlySessionPoolsAreExemptFromTheFilter(Path ini) throws Exception {
    Files.writeString(ini, "[databases]\napp = pool_sise=3\n");
    awaitLog("pool_sise");
    Files.writeString(
        ini,
        """
        default_pool_size = 5
        track_extra_parameters = default_transaction_read_only
        [databases]
        app = pool_size=3
        tools = dbname=app pool_mode=session
        [users]
        shop = pool_mode=session
        """);
    await(() -> setting("default_pool_size").equals("5"));
    try (Connection shared = connect("app", PASSWORD);
        Connection byUser = connect("shop", "shop");
        Connection byDatabase = connect("tools", "app", PASSWORD)) {
      assertThatThrownBy(() -> execute(shared, "set search_path = tenant1"))
          .hasMessageContaining("needs a session");
      // PgBouncer changes the parameters that it tracks only at a restart.
      assertThatThrownBy(() -> execute(shared, "set default_transaction_read_only = on"))
          .hasMessageContaining("needs a session");
      execute(shared, "set intervalstyle = iso_8601");
      assertThat(value(shared, "show intervalstyle")).isEqualTo("iso_8601");
      for (Connection session : List.of(byUser, byDatabase)) {
        execute(session, "set search_path = tenant1");
        assertThat(value(session, "show search_path")).isEqualTo("tenant1");
      }
    }
  }

  private void theDoctorFindsAPasswordThatOnlyPooledConnectionsSurvive() throws Exception {
    assertThat(first.poolers.findings()).isEmpty();
    try (Session superuser = database.superuser()) {
      superuser.run("alter role shop password 'changed'");
    }

    assertThat(canLogIn("shop", "shop")).isTrue();
    assertThat(first.poolers.findings())
        .singleElement()
        .satisfies(it -> assertThat(it.code()).isEqualTo(ProblemCode.POOLER_LOGIN_FAILED))
        .satisfies(
            it ->
                assertThat(it.problem())
                    .contains(
                        ":" + settings.port(), "role shop", "password authentication failed"));
  }

  @Test
  void aClientOfASilentPrimaryIsDisconnectedAtTheFailover() throws Exception {
    try (Connection stuck = connect("app", PASSWORD);
        Connection idle = connect("app", PASSWORD)) {
      stuck.setAutoCommit(false);
      execute(stuck, "select 1");
      isRelaySilent = true;
      Future<String> answer = threads.submit(() -> value(stuck, "select 2"));
      await(() -> hasRelayDropped);

      first.role = "down";
      second.role = "primary";

      assertThatThrownBy(answer::get).hasCauseInstanceOf(SQLException.class);
      assertThat(value(idle, "select 3")).isEqualTo("3");
    }
  }

  /** PgBouncer caches IntervalStyle together with server_version, and a test can change it. */
  @Test
  void serverParametersAreReadAgainAfterAnUpgrade() throws Exception {
    assertThat(greeting("IntervalStyle")).isEqualTo("postgres");
    first.upgrading = true;
    first.role = "down";
    awaitLog("clients are waiting");
    try (Session superuser = database.superuser()) {
      superuser.run("alter role app set IntervalStyle = iso_8601");
      try {
        Future<String> duringUpgrade = threads.submit(() -> greeting("IntervalStyle"));
        first.role = "primary";

        assertThat(duringUpgrade.get()).isEqualTo("iso_8601");
      } finally {
        superuser.run("alter role app reset IntervalStyle");
      }
    }
  }

  @Test
  void aPgBouncerOrFilterThatHasExitedIsRestarted() throws Exception {
    new StatementFilter(settings).stop();
    try (Console console = Console.open(settings.socket(), TIMEOUT)) {
      assertThatThrownBy(() -> console.execute("SHUTDOWN", TIMEOUT))
          .isInstanceOf(IOException.class);
    }

    await(() -> canLogIn("app", PASSWORD));
  }

  private String greeting(String parameter) throws SQLException {
    try (Connection connection = connect("app", PASSWORD)) {
      return connection.unwrap(PGConnection.class).getParameterStatus(parameter);
    }
  }

  private String setting(String name) throws IOException {
    try (Console console = Console.open(settings.socket(), TIMEOUT)) {
      return console.show("CONFIG", TIMEOUT).stream()
          .filter(row -> name.equals(row.get("key")))
          .map(row -> row.getOrDefault("value", ""))
          .findFirst()
          .orElseThrow();
    }
  }

  private Connection connect(String user, String password) throws SQLException {
    return connect("app", user, password);
  }

  private Connection connect(String name, String user, String password) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:%d/%s".formatted(settings.port(), name), user, password);
  }

  private boolean canLogIn(String user, String password) {
    try (Connection connection = connect(user, password)) {
      return value(connection, "select current_user").equals(user);
    } catch (SQLException e) {
      return false;
    }
  }

  private static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static String value(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      rows.next();
      return rows.getString(1);
    }
  }

  private static int value(PreparedStatement statement, int argument) throws SQLException {
    statement.setInt(1, argument);
    try (ResultSet rows = statement.executeQuery()) {
      rows.next();
      return rows.getInt(1);
    }
  }

  private Object acceptAtRelay() throws IOException {
    while (true) {
      Socket client = relay.accept();
      Socket server = new Socket(InetAddress.getLoopbackAddress(), database.settings.port());
      Thread.startVirtualThread(() -> copy(client, server));
      Thread.startVirtualThread(() -> copy(server, client));
    }
  }

  private void copy(Socket from, Socket to) {
    try (from;
        to) {
      byte[] buffer = new byte[8192];
      for (int length; (length = from.getInputStream().read(buffer)) >= 0; ) {
        if (isRelaySilent) {
          hasRelayDropped = true;
        } else {
          to.getOutputStream().write(buffer, 0, length);
        }
      }
    } catch (IOException e) {
      // The other direction has closed both sockets.
    }
  }

  private void inBackground(Callable<Object> task) {
    var unused = threads.submit(task);
  }

  private void awaitLog(String fragment) throws InterruptedException {
    while (!log.take().contains(fragment)) {
      // Skips earlier messages.
    }
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    new Await().until(TIMEOUT, condition);
  }
}
