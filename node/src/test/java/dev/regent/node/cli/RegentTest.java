package dev.regent.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.Main;
import dev.regent.node.http.ApiDocument;
import dev.regent.node.observation.status.Statuses;
import dev.regent.node.postgres.directory.AdoptionMark;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.cluster.Overlay;
import dev.regent.protocol.status.MemberRow;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RegentTest {
  /** No member listens on this port, even if a cluster is running on this machine. */
  private static final int NOBODYS = 1;

  private final List<NodeSettings> started = new ArrayList<>();
  private Config config = Statuses.config(NOBODYS);
  private NodeEntry node =
      (settings, written) -> {
        started.add(settings);
        return 7;
      };

  @Test
  void aClusterSettingThatPreventsAStartIsRemovedOnlyAsTheLastResort() {
    config = Overlay.with(config, Map.of("timing.lease", "1ms"));

    assertThat(run("node").err())
        .containsSubsequence("correct that file", "--offline", "on every member");
    assertThat(started).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"config, false", "status, true", "@arguments, true"})
  void onlyTheConfigCommandReadsNoArgumentFiles(String first, boolean reads) {
    assertThat(Regent.commandLine(first, node, List.of(), () -> config).isExpandAtFiles())
        .isEqualTo(reads);
  }

  @Test
  void urlPrintsTheJdbcAndLibpqUrls() {
    TypedCommand run = run("url");

    assertThat(run)
        .isEqualTo(
            new TypedCommand(
                0,
                """
                JDBC      jdbc:postgresql://127.0.0.1:5432,127.0.0.2:5432/app?targetServerType=primary&connectTimeout=1&loginTimeout=30&tcpKeepAlive=true&hostRecheckSeconds=0&sslResponseTimeout=1000&sslmode=require
                libpq     postgresql://app@127.0.0.1:5432,127.0.0.2:5432/app?target_session_attrs=read-write&connect_timeout=2&keepalives_idle=2&keepalives_interval=1&keepalives_count=12&sslmode=require
                user      app
                password  in the file /run/regent/secrets/app on every data member

                If the primary's machine loses power, a client with these URLs can wait 15 minutes for an error.
                To avoid that, connect through regent proxy: regent url --hosts proxy

                Node.js drivers reject the libpq URL. For Postgres.js: regent url --for postgres-js
                For node-postgres, which accepts only one host: regent url --hosts proxy --for node-postgres-url
                """,
                ""));
  }

  @Test
  void urlForTheProxyWaitsAsLongAsTheProxyDoes() {
    assertThat(run("url", "--for", "libpq", "--tcp-user-timeout", "30").out())
        .contains("&tcp_user_timeout=30000");
    for (String library : List.of("pgx", "rails", "node-postgres")) {
      assertThat(run("url", "--hosts", "proxy", "--for", library).out())
          .as("%s waits as long as the proxy", library)
          .containsPattern("(connect_timeout|connectionTimeoutMillis)[=:] ?35")
          .doesNotContain("ConnectTimeout");
    }
    assertThat(run("url", "--hosts", "proxy").out())
        .contains(
            "jdbc:postgresql://localhost:6433/app?tcpKeepAlive=true&sslResponseTimeout=35000&")
        .contains("postgresql://app@localhost:6433/app?connect_timeout=35&");
    assertThat(run("url", "--proxy", "proxy:6434").out())
        .contains("postgresql://app@proxy:6434/app?connect_timeout=35&");
    assertThat(run("url", "--proxy", "proxy").status()).isEqualTo(2);
    assertThat(run("url", "--for", "pgx").out())
        .as("only the TCP connection is limited to one second")
        .contains("Dialer{Timeout: time.Second, ", "ConnectTimeout = 10 * time.Second");
  }

  @Test
  void urlPrintsJsonWithThePublishedAddresses() throws Exception {
    var document = new ObjectMapper().readTree(run("url", "--json", "--hosts", "published").out());

    assertThat(document.get("jdbc").asText())
        .startsWith("jdbc:postgresql://localhost:5432,localhost:15432/app?");
    assertThat(document.get("libpq").asText())
        .startsWith("postgresql://app@localhost:5432,localhost:15432/app?");
    assertThat(document.get("passwordFile").asText()).isEqualTo("/run/regent/secrets/app");
    assertThat(document.get("hosts")).hasSize(2);
    ApiDocument.read().describes(document, "regent-url");
  }

  @Test
  void urlWithVerifyFullNamesTheRootCertificate() {
    assertThat(run("url", "--verify-full", "/home/me & you/authority.crt").out().lines())
        .filteredOn(line -> line.contains("://"))
        .hasSize(2)
        .allMatch(
            line ->
                line.endsWith(
                    "&sslmode=verify-full&sslrootcert=/home/me%20%26%20you/authority.crt"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "libpq",
        "pgjdbc",
        "hikaricp",
        "pgx",
        "psycopg",
        "sqlalchemy",
        "node-postgres",
        "prisma",
        "rails"
      })
  void urlForALibraryNamesAllHostsAndTheUser(String library) {
    assertThat(run("url", "--for", library, "--user", "me").out())
        .containsPattern("127\\.0\\.0\\.1.*127\\.0\\.0\\.2")
        .contains("me")
        .contains("5432")
        .doesNotContain("%")
        .doesNotContain("socketTimeout");
    assertThat(run("url", "--for", library, "--verify-full", "authority.crt").out())
        .contains("authority.crt");
  }

  @Test
  void urlsForNodeDriversAreEncryptedAndHaveOnlyParametersThatTheyKnow() {
    assertThat(run("url", "--hosts=proxy", "--for=node-postgres-url").out())
        .isEqualTo("postgresql://app@localhost:6433/app?connect_timeout=35&sslmode=no-verify\n");
    assertThat(run("url", "--hosts=proxy", "--for=node-postgres-url", "--verify-full=ca").out())
        .endsWith("&sslmode=verify-full&sslrootcert=ca\n");
    assertThat(run("url", "--for=node-postgres-url").err()).contains("add --hosts proxy");
    assertThat(run("url", "--for=postgres-js").out())
        .endsWith("/app?target_session_attrs=primary&connect_timeout=2&sslmode=require\n");
    TypedCommand verified = run("url", "--for=postgres-js", "--verify-full=ca");
    assertThat(verified.out()).endsWith("&sslmode=verify-full\n");
    assertThat(verified.err()).contains("NODE_EXTRA_CA_CERTS=ca");
  }

  @Test
  void urlRejectsAnUnknownLibrary() {
    assertThat(run("url", "--for", "odbc").status()).isEqualTo(2);
  }

  @Test
  void urlHasNoSslOptionsWithoutTls() {
    config = ConfigFactory.parseString("regent.tls.enabled = false").withFallback(config);

    assertThat(run("url").out()).doesNotContain("ssl");
    assertThat(run("url", "--verify-full", "authority.crt").err())
        .contains("--verify-full needs regent.tls.enabled = true");
  }

  @Test
  void anIpv6AddressHasBrackets() {
    assertThat(MemberRow.address("fd00::1", 5432)).isEqualTo("[fd00::1]:5432");
  }

  @Test
  void nodeRunsWithTheSettingsAndReturnsItsExitStatus() {
    assertThat(run("node").status()).isEqualTo(7);
    assertThat(started).containsExactly(Statuses.settings(NOBODYS));
  }

  @Test
  void aWrongConfigurationIsReportedInOneLineAndNothingStarts() {
    config = ConfigFactory.parseString("regent.member = q").withFallback(config);

    for (String command : List.of("node", "reload", "url")) {
      assertThat(run(command))
          .isEqualTo(
              new TypedCommand(
                  78,
                  "",
                  "regent: configuration: regent.member = \"q\" (String:1): not one of the members"
                      + " p, s, a\n"));
    }
    assertThat(started).isEmpty();
  }

  @Test
  void aMistakeInTheConfigurationHidesNoCluster() throws Exception {
    try (FakeMember member =
        FakeMember.telling(200, Statuses.document(Statuses.primary(true)).toString())) {
      config =
          ConfigFactory.parseString("regent.timing.lease = soon")
              .withFallback(Statuses.config(member.port()));

      TypedCommand run = run("status");

      assertThat(run.status()).isZero();
      assertThat(run.out()).startsWith("Primary:      p, accepts clients");
      assertThat(run.err())
          .startsWith(
              "regent: configuration: regent.timing.lease = \"soon\" (String:1): a duration");
    }
  }

  @Test
  void anIoErrorIsOneLineWithoutAClassName() {
    node =
        (settings, written) -> {
          throw new AccessDeniedException("/data");
        };
    assertThat(run("node"))
        .isEqualTo(new TypedCommand(1, "", "regent: /data: Permission denied\n"));
  }

  @Test
  void aSettingsErrorFromTheNodeIsReportedInOneLine() {
    node =
        (settings, written) -> {
          throw new SettingsException("not\n  mine");
        };

    assertThat(run("node"))
        .isEqualTo(new TypedCommand(78, "", "regent: configuration: not mine\n"));
  }

  @Test
  void wrongUsageExitsWithStatus2() {
    assertThat(run("stauts").status()).isEqualTo(2);
    assertThat(run().status()).isEqualTo(2);
    assertThat(run("url", "--hosts", "nowhere").status()).isEqualTo(2);
    assertThat(run("status", "--member", "q").err())
        .startsWith("--member q: the members are p, s, a");
  }

  @Test
  void helpAndVersionArePrinted() {
    assertThat(run("--help").out()).contains("status", "url", "node", "REGENT_MEMBER");
    assertThat(run("status", "--help").out()).contains("--member", "Exit status");
    assertThat(run("--version").out()).startsWith("regent ");
  }

  @Test
  void statusAsksTheLocalMember() throws Exception {
    try (FakeMember member =
        FakeMember.telling(200, Statuses.document(Statuses.primary(true)).toString())) {
      config = Statuses.config(member.port());

      TypedCommand run = run("status");

      assertThat(run.status()).isZero();
      assertThat(run.out()).startsWith("Primary:      p, accepts clients");
      assertThat(run.err()).isEmpty();
    }
  }

  @Test
  void statusWithJsonPrintsTheAnswerUnchanged() throws Exception {
    String answer = Statuses.document(Statuses.primary(false), Statuses.arbiter()).toPrettyString();
    try (FakeMember member = FakeMember.telling(200, answer)) {
      config = Statuses.config(member.port());

      TypedCommand run = run("status", "--json");

      assertThat(run.out()).isEqualTo(answer);
      assertThat(run.status()).as("the primary is not ready").isEqualTo(1);
      assertThat(run.err()).startsWith("No primary accepts clients. ");
    }
  }

  @Test
  void statusAsksAnotherMemberIfTheLocalOneIsDown() throws Exception {
    try (FakeMember member =
        FakeMember.telling(200, Statuses.document(Statuses.primary(true)).toString())) {
      config =
          ConfigFactory.parseString("regent {member = s, management.host = 127.0.0.2}")
              .withFallback(Statuses.config(member.port()));

      assertThat(run("status").status()).isZero();
      assertThat(run("status", "--member", "p").status()).isZero();
    }
  }

  @Test
  void statusFailsAndListsTheMembersIfNoneAnswers() throws Exception {
    try (FakeMember member = FakeMember.telling(503, "{}")) {
      config = Statuses.config(member.port());

      TypedCommand run = run("status");

      assertThat(run.status()).isEqualTo(1);
      assertThat(run.out()).isEmpty();
      assertThat(run.err())
          .startsWith(
              "regent: no member answers: p at 127.0.0.1:%d: it answered with HTTP status 503; s at 127.0.0.2:7626: "
                  .formatted(member.port()))
          .contains("Start the members");
    }
  }

  @Test
  void adoptRejectsAnEmptyDirectory(@TempDir Path folder) throws Exception {
    try (FakeMember member = FakeMember.telling(503, "{}")) { // The member's node is not running.
      config = Statuses.config(member.port());
    }
    config =
        ConfigFactory.parseString(
                "regent.postgres.data-directory = \"%s\"".formatted(folder.resolve("data")))
            .withFallback(config);
    String refusal =
        """
        regent: the directory cannot be adopted as it is, and nothing was changed:
          the directory is empty: move the database's data directory there
        """;
    for (String option : List.of("--dry-run", "--stop")) {
      assertThat(run("adopt", option))
          .isEqualTo(new TypedCommand(1, folder.resolve("data") + "\n", refusal));
    }
    assertThat(run("adopt", "--undo").err()).contains("is not marked for adoption");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void adoptRejectsAnArbiterAndARunningNode() throws Exception {
    config = ConfigFactory.parseString("regent.member = a").withFallback(config);
    assertThat(run("adopt"))
        .isEqualTo(new TypedCommand(1, "", "regent: a is an arbiter and has no database\n"));

    try (FakeMember member =
        FakeMember.telling(200, Statuses.document(Statuses.primary(true)).toString())) {
      config = Statuses.config(member.port());
      assertThat(run("adopt"))
          .isEqualTo(new TypedCommand(1, "", "regent: the node of p is running: stop it first\n"));
      config = ConfigFactory.parseString("regent.cluster = another").withFallback(config);
      assertThat(run("adopt").err()).doesNotContain("is running");
    }
  }

  @Test
  void adoptPrintsJsonThatMatchesTheApiDocument(@TempDir Path folder) throws Exception {
    Path data = Files.createDirectory(folder.resolve("data"));
    new AdoptionMark(data).set();
    config =
        ConfigFactory.parseString("regent.postgres.data-directory = \"%s\"".formatted(data))
            .withFallback(config);

    TypedCommand run = run("adopt", "--undo", "--json");

    assertThat(run.err()).isEmpty();
    ApiDocument.read().describes(new ObjectMapper().readTree(run.out()), "regent-adopt");

    TypedCommand refused = run("adopt", "--dry-run", "--json");
    assertThat(refused.status()).isEqualTo(1);
    assertThat(new ObjectMapper().readTree(refused.out()).at("/obstacles/0").asText())
        .startsWith("the directory is empty");
  }

  @Test
  void certificatesPrintsJsonThatMatchesTheApiDocument(@TempDir Path folder) throws Exception {
    TypedCommand run =
        run(
            "certificates",
            "--folder=" + folder,
            "--member=p=127.0.0.1",
            "--operator=alice",
            "--json");
    var document = new ObjectMapper().readTree(run.out());

    ApiDocument.read().describes(document, "regent-certificates");
    assertThat(Path.of(document.at("/members/p").asText(), "member.key")).exists();
    assertThat(Path.of(document.at("/operators/alice").asText(), "member.key")).exists();
  }

  /** Every command has JSON output, except long-running ones, picocli's own, and setup. */
  @Test
  void everyCommandExceptTheListedOnesHasAJsonOption() {
    assertThat(Regent.commandLine("", node, Main.addOns(), () -> config).getSubcommands())
        .allSatisfy(
            (name, command) ->
                assertThat(command.getCommandSpec().optionsMap().containsKey("--json"))
                    .as(name)
                    .isNotEqualTo(
                        Set.of(
                                "node",
                                "arbiter",
                                "pooler",
                                "proxy",
                                "watch",
                                "setup",
                                "help",
                                "generate-completion")
                            .contains(name)));
  }

  private TypedCommand run(String... words) {
    return TypedCommand.command(node, config, words);
  }
}
