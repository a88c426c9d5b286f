package dev.regent.node.addon.pooler.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.pooler.filter.WireClient.Answer;
import dev.regent.node.instance.TestMember;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Compares the filter's reading of SQL with what a real PostgreSQL does to a session. For a longer
 * search, use {@code -Dfilter.cases=100000}, and {@code -Dfilter.seed} for the first case.
 */
@NeedsPostgres
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class StatementFilterIT {
  private static final long SEED = Long.getLong("filter.seed", 0);
  private static final String STATE =
      """
      select concat_ws(' ', current_setting('search_path'), nullif(current_setting('a.b', true), ''),
        nullif(current_setting('local.b', true), ''), nullif(current_setting('timezone.b', true), ''),
        (select count(*) from pg_locks where locktype = 'advisory' and pid = pg_backend_pid()),
        (select count(*) from pg_listening_channels()))""";

  private static TestMember database;
  private static Thread filter;
  private static SocketAddress server;
  private static SocketAddress socket;

  private WireClient filtered;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    database = TestMember.primary("db", folder);
    database.app("create table set_config (a text, b text, f bool)");
    Path hba = Path.of(database.superuserText("show hba_file"));
    Files.writeString(hba, "host app app 127.0.0.1/32 trust\n" + Files.readString(hba));
    database.superuserText("select pg_reload_conf()");
    int port = database.settings.port();
    Files.writeString(
        folder.resolve(FilterSettings.FILE),
        new FilterSettings(
                "primary.invalid",
                "127.0.0.1",
                port,
                "disable",
                "",
                new FilterSettings.Keepalive(0, 0, 0),
                Set.of("client_encoding", "standard_conforming_strings", "timezone"),
                Set.of())
            .render());
    filter =
        Thread.ofPlatform()
            .daemon()
            .start(
                new FutureTask<>(
                    () -> {
                      FilterMain.main(new String[] {folder.toString()});
                      return "";
                    }));
    server = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    socket = UnixDomainSocketAddress.of(folder.resolve(FilterSettings.SOCKET));
    new Await(Duration.ofMillis(10)).until(Duration.ofMinutes(2), () -> canLogIn());
  }

  private static boolean canLogIn() {
    try {
      new WireClient(socket).close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @AfterAll
  static void stop() {
    if (filter != null) {
      filter.interrupt();
    }
    if (database != null) {
      database.close();
    }
  }

  @BeforeEach
  void connect() throws IOException {
    filtered = new WireClient(socket);
  }

  @AfterEach
  void disconnect() throws IOException {
    filtered.close();
  }

  @Test
  void exactlyTheStatementsThatChangeTheSessionAreRejected() throws IOException {
    compare(200);
  }

  @Test
  @Area("postgres")
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void exactlyTheStatementsThatChangeTheSessionAreRejectedInALongSeries() throws IOException {
    compare(Integer.getInteger("filter.cases", 1500));
  }

  private void compare(int cases) throws IOException {
    List<String> failures = new ArrayList<>();
    int valid = 0;
    int changing = 0;
    try (WireClient direct = new WireClient(server)) {
      Answer clean = direct.query(STATE).answer();
      for (long seed = SEED; seed < SEED + cases; seed++) {
        RandomStatements random = new RandomStatements(seed);
        Protocol protocol = Protocol.values()[Math.floorMod(seed, Protocol.values().length)];
        String sql = protocol == Protocol.SIMPLE ? random.message() : random.statement();
        Answer expected = run(direct, random, protocol, sql);
        boolean changes = !takeState(direct).equals(clean);
        Answer actual = run(filtered, random, protocol, sql);
        boolean isValid = expected.error().isEmpty();
        // In a pipeline, the filter also rejects what would need a session with the old settings.
        boolean mayReject = changes || protocol == Protocol.PIPELINED;
        boolean isRight = actual.isRejected() ? mayReject : actual.equals(expected);
        if (!takeState(filtered).equals(clean) || (isValid && !isRight)) {
          failures.add(
              "seed %d, %s, %s, standard strings %s: %s => %s"
                  .formatted(
                      seed, protocol, random.encoding, random.hasStandardStrings, sql, actual));
        }
        valid += isValid ? 1 : 0;
        changing += changes ? 1 : 0;
      }
    }
    LoggerFactory.getLogger(getClass())
        .info("{} cases, {} valid, {} change the session", cases, valid, changing);
    assertThat(failures.stream().limit(5)).as("%d failures", failures.size()).isEmpty();
    assertThat(valid).isGreaterThanOrEqualTo(cases * 3 / 4);
    assertThat(changing).isBetween(cases / 5, cases * 4 / 5);
  }

  private enum Protocol {
    SIMPLE,
    EXTENDED,
    /** The statement is sent before PostgreSQL has reported the settings. */
    PIPELINED
  }

  private static Answer run(
      WireClient client, RandomStatements random, Protocol protocol, String sql)
      throws IOException {
    client
        .execute("set names '%s'".formatted(random.encoding))
        .execute("set standard_conforming_strings = " + random.hasStandardStrings);
    if (protocol != Protocol.PIPELINED) {
      assertThat(client.sync().answer().error()).isEmpty();
    }
    return protocol == Protocol.SIMPLE
        ? client.query(sql).answer()
        : client.execute("set local timezone = 'UTC'").execute(sql).sync().answer();
  }

  /** Returns the session's state and resets it. */
  private static Answer takeState(WireClient client) throws IOException {
    Answer state = client.query(STATE).query("discard all").answer();
    client.answer();
    return state;
  }

  @Test
  void aBoundThirdArgumentDecidesAtEachExecution() throws IOException {
    String sql = "select set_config($1, $2, $3)";
    assertThat(filtered.execute(sql, "a.b", "kept", "t").sync().answer().rows())
        .singleElement()
        .asString()
        .endsWith("kept");
    assertThat(filtered.execute(sql, "a.b", "lost", "f").sync().answer().error())
        .contains("C0A000", "SET by set_config() needs a session");
  }

  @Test
  void aSettingIsFollowedWhenAFunctionOrARollbackChangesIt() throws IOException {
    String listensIfStandard = "select '\\'; listen jobs --'";
    filtered.query("do 'begin set standard_conforming_strings = off; end'").answer();
    assertThat(filtered.query(listensIfStandard).answer().error()).isEmpty();

    filtered.query("reset all").query(listensIfStandard).answer();
    assertThat(filtered.answer().isRejected()).isTrue();

    filtered.query("begin; set local standard_conforming_strings = off").answer();
    assertThat(filtered.query(listensIfStandard).answer().error()).isEmpty();
    filtered.query("rollback").query(listensIfStandard).answer();
    assertThat(filtered.answer().isRejected()).isTrue();
  }

  @Test
  void aPipelinedStatementPassesIfOnlyTheNewSettingMakesItValid() throws IOException {
    filtered
        .execute("set standard_conforming_strings = off")
        .execute("select 'O\\'Brien', 'called; set up a meeting'");
    assertThat(filtered.sync().answer().error()).isEmpty();
  }

  /** psql sends such fragments if it splits a continued string at a semicolon. */
  @Test
  void anUnterminatedStringGetsTheServersOwnError() throws IOException {
    assertThat(filtered.query("set the alarm'").answer().error()).contains("C42601", "alarm");
  }

  /** libpq sends such a Sync, and PostgreSQL does not answer it. */
  @Test
  void aSyncDuringCopyDoesNotLeaveTheSettingsInDoubt() throws IOException {
    filtered.execute("copy set_config from stdin").sync().add("c", "").sync().answer();
    filtered.query("set standard_conforming_strings = off").answer();
    assertThat(filtered.query("select '\\'; listen jobs --'").answer().error()).isEmpty();
  }

  @Test
  void aLongStatementClosesTheConnectionOnlyIfItCannotBeDecided() throws IOException {
    String sql = "select length('\\\\%s')".formatted("x".repeat(MessageRelay.MAX_REPLACEABLE));
    filtered.execute("select set_config($1, '', true)", "a.b").execute(sql);
    assertThat(filtered.sync().answer().rows()).hasSize(2);

    filtered.execute("set standard_conforming_strings = off").execute(sql);
    assertThatThrownBy(() -> filtered.sync().answer()).isInstanceOf(IOException.class);
  }
}
