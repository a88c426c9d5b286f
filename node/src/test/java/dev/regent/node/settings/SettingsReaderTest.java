package dev.regent.node.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import dev.regent.node.runtime.LogLevel;
import dev.regent.node.settings.NodeSettings.Fence;
import dev.regent.node.settings.NodeSettings.Hooks;
import dev.regent.node.settings.NodeSettings.Management;
import dev.regent.node.settings.NodeSettings.Management.Reading;
import dev.regent.node.settings.NodeSettings.Replication;
import dev.regent.node.settings.NodeSettings.Timing;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsReaderTest {
  private static final ConfigParseOptions FILE =
      ConfigParseOptions.defaults().setOriginDescription("application.conf");
  private static final String THREE =
      """
      regent.member = pg-slave
      regent.members = [
        {name = pg-master, role = data, host = 10.0.0.1, published = "localhost:15432"}
        {name = pg-slave, role = data, host = 10.0.0.2, published-page = "localhost:17626"}
        {name = arbiter, role = arbiter, host = 10.0.0.3}
      ]
      """;

  @Test
  void aReloadChangesOnlyTheTimeoutsThatNeedNoRestart() {
    String reloadable =
        THREE
            + "regent.timing {lease = 3s, hold = 5s, heartbeat-interval = 300ms}\n"
            + "regent.replication.drop-after = 1h\n";
    NodeSettings next =
        read(reloadable + "regent {timing.handover = 25s, replication.gone-after = 300ms}");

    NodeSettings inForce = read(THREE).withReloadedTimeouts(next);

    assertThat(inForce.timing()).isEqualTo(read(reloadable).timing());
    assertThat(inForce.replication()).isEqualTo(read(reloadable).replication());
  }

  @Test
  void dropAfterAloneAlsoLimitsTheWaitForASlowStandby() {
    assertThat(read(THREE + "regent.replication.drop-after = 1s").replication().dropSlowAfter())
        .isEqualTo(Duration.ofSeconds(1));
    assertThatThrownBy(() -> read(THREE + "regent.replication.drop-slow-after = 500ms"))
        .hasMessageContaining("at least drop-after");
  }

  @Test
  void omittedSettingsHaveTheirDefaults() {
    NodeSettings settings = read(THREE);

    assertThat(settings)
        .isEqualTo(
            new NodeSettings(
                "regent",
                List.of(
                    configured("pg-master", Role.DATA, "10.0.0.1"),
                    configured("pg-slave", Role.DATA, "10.0.0.2"),
                    configured("arbiter", Role.ARBITER, "10.0.0.3")),
                configured("pg-slave", Role.DATA, "10.0.0.2"),
                new Replication(
                    1,
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(60),
                    Duration.ofMillis(150),
                    1_000_000,
                    Duration.ofSeconds(10),
                    false),
                new Timing(
                    Duration.ofMillis(250),
                    Duration.ofMillis(900),
                    true,
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(20),
                    Duration.ofSeconds(60),
                    Duration.ofMillis(500),
                    Duration.ofSeconds(60),
                    Duration.ofMinutes(5),
                    Duration.ofSeconds(10)),
                new PostgresSettings(
                    Path.of("/usr/lib/postgresql/17/bin"),
                    Path.of("/var/lib/regent/data"),
                    5432,
                    Path.of("/run/regent/secrets"),
                    Path.of("/tmp/promote_me"),
                    "remote_apply",
                    Duration.ofMillis(500),
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(10),
                    Duration.ofDays(8),
                    0,
                    true,
                    true,
                    true,
                    new PostgresSettings.Clients(List.of("0.0.0.0/0", "::/0"), List.of()),
                    PostgresSettings.Remote.NONE,
                    Map.of(),
                    new Tls(
                        true,
                        Path.of("/run/regent/tls"),
                        Path.of("/var/lib/regent/witness/spare-certificates")),
                    ConnectionTimeouts.DEFAULT),
                Path.of("/var/lib/regent/witness"),
                new Fence(Fence.Kind.NFTABLES, "nft", 0, Optional.empty()),
                new Management(
                    "0.0.0.0",
                    7626,
                    0,
                    Path.of("/var/lib/regent/witness/operator.token"),
                    Reading.OPEN,
                    Map.of(new MemberId("pg-slave"), "localhost:17626")),
                new Tls(
                    true,
                    Path.of("/run/regent/tls"),
                    Path.of("/var/lib/regent/witness/spare-certificates")),
                new Hooks(Duration.ofSeconds(10), Map.of()),
                NodeSettings.Failover.AUTOMATIC,
                NodeSettings.Repair.AUTOMATIC,
                LogLevel.INFO));
  }

  @Test
  void everySettingIsRead() {
    NodeSettings settings =
        read(
            """
            regent {
              cluster = orders
              member = a
              members = [
                {name = a, role = data, host = h, port = 1, ring-port = 2, postgres-port = 3, management-port = 4, priority = 5}
                {name = b, role = data, host = i}
                {name = c, role = data, host = j, nofailover = true}
              ]
              replication {
                strict = true, synchronous-commit = on, confirmations = 2, drop-after = 11ms, gone-after = 12ms
                drop-slow-after = 111ms, maximum-lag = 13B, patience = 14ms, delay { a = 1h, b = 2h }, upstream { a = b }
              }
              timing {
                heartbeat-interval = 15ms, lease = 160ms, handover = 17ms, resign-hold = 18ms
                hold = 0, probe-interval = 19ms, down-after = 20ms
                witness-gone-after = 210ms, unresponsive-after = 42ms
              }
              postgres {
                binaries = /1, data-directory = /2, secrets = /3, trigger-file = /4
                probe-deadline = 21ms, stop-deadline = 22ms, backup-overdue-after = 23ms, clone-limit = 24
                analyze-after-promotion = off, reindex-after-adoption = off
                clients = ["10.0.0.0/8"], hba = ["host all app all reject"]
                settings { shared_buffers = 1GB, max_connections = 200, jit = off, pg_stat_statements.max = 5 }
              }
              witness.directory = /5
              fence.nft = /6
              management { host = 127.0.0.1, health-port = 8008, token-file = /t, reading = token }
              tls { enabled = false, folder = /c }
            }
            """);

    assertThat(settings.cluster()).isEqualTo("orders");
    assertThat(settings.me())
        .isEqualTo(new Member(new MemberId("a"), Role.DATA, "h", 1, 2, 3, 4, 5, true, false));
    assertThat(settings.replication())
        .isEqualTo(
            new Replication(
                2,
                Duration.ofMillis(11),
                Duration.ofMillis(111),
                Duration.ofMillis(12),
                13,
                Duration.ofMillis(14),
                true));
    assertThat(settings.timing())
        .isEqualTo(
            new Timing(
                Duration.ofMillis(15),
                Duration.ofMillis(160),
                false,
                Duration.ZERO,
                Duration.ofMillis(17),
                Duration.ofMillis(18),
                Duration.ofMillis(19),
                Duration.ofMillis(20),
                Duration.ofMillis(210),
                Duration.ofMillis(42)));
    assertThat(settings.postgres())
        .isEqualTo(
            new PostgresSettings(
                Path.of("/1"),
                Path.of("/2"),
                3,
                Path.of("/3"),
                Path.of("/4"),
                "on",
                Duration.ZERO,
                Duration.ofMillis(21),
                Duration.ofMillis(22),
                Duration.ofMillis(23),
                24,
                false,
                false,
                true,
                new PostgresSettings.Clients(
                    List.of("10.0.0.0/8"), List.of("host all app all reject")),
                new PostgresSettings.Remote(Duration.ofHours(1), "b"),
                Map.of(
                    "shared_buffers", "1GB",
                    "max_connections", "200",
                    "jit", "off",
                    "pg_stat_statements.max", "5"),
                new Tls(false, Path.of("/c"), Path.of("/5/spare-certificates")),
                new ConnectionTimeouts(Duration.ofMillis(160), Duration.ZERO)));
    assertThat(settings.witnessDirectory()).isEqualTo(Path.of("/5"));
    assertThat(settings.fence())
        .isEqualTo(new Fence(Fence.Kind.NFTABLES, "/6", 0, Optional.empty()));
    assertThat(settings.management())
        .isEqualTo(new Management("127.0.0.1", 4, 8008, Path.of("/t"), Reading.TOKEN, Map.of()));
    assertThat(settings.tls())
        .isEqualTo(new Tls(false, Path.of("/c"), Path.of("/5/spare-certificates")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          timing.leese = 2s                     | regent.timing.leese (application.conf:7): unknown key, did you mean lease?
          timing.heartbeatInterval = 2s         | regent.timing.heartbeatInterval (application.conf:7): unknown key, did you mean heartbeat-interval?
          zzz = 1                               | regent.zzz (application.conf:7): unknown key
          timing.lease = soon                   | regent.timing.lease = "soon" (application.conf:7): a duration of at least 1ms is expected, such as 300ms, 1s or 2m
          timing.lease = -5s                    | regent.timing.lease = "-5s" (application.conf:7): a duration of at least 1ms is expected, such as 300ms, 1s or 2m
          timing.lease = null                   | regent.timing.lease: not set; a duration of at least 1ms is expected, such as 300ms, 1s or 2m
          timing.witness-gone-after = 899ms     | regent.timing.witness-gone-after = "899ms" (application.conf:7): at least the lease (900ms) is expected
          timing {heartbeat-interval = 250ms, lease = 749ms} | regent.timing.lease = "749ms" (application.conf:7): at least 3 times heartbeat-interval (250ms) is expected
          timing.unresponsive-after = 1999ms    | regent.timing.unresponsive-after = "1999ms" (application.conf:7): at least twice postgres.probe-deadline (1s) is expected
          timing = fast                         | regent.timing = "fast" (application.conf:7): a block {…} is expected
          replication.synchronous-commit = all  | regent.replication.synchronous-commit = "all" (application.conf:7): one of off, local, remote_write, on, remote_apply is expected
          replication.delay.a = 25d             | regent.replication.delay (application.conf:7): a delay of at most 24d is expected
          replication.upstream.pg-slave = archive | regent.replication.upstream (application.conf:7): archive requires regent.postgres.settings.restore_command: set that too
          replication.delay.a = soon            | regent.replication.delay.a = "soon" (application.conf:7): a duration of at least 1ms is expected, such as 300ms, 1s or 2m
          replication.confirmations = -1        | regent.replication.confirmations = -1 (application.conf:7): a whole number from 1 to 100 is expected
          replication.maximum-lag = -1          | regent.replication.maximum-lag = -1 (application.conf:7): a size of at least 1B is expected, such as 500kB or 1MB
          replication {strict = true, synchronous-commit = off} | regent.replication.strict = true (application.conf:7): commits do not wait for standbys with synchronous-commit = off: change one of the two settings
          fence.kind = moat                     | regent.fence.kind = "moat" (application.conf:7): one of nftables, process is expected
          postgres.clients = ["10.0.0.1"]       | regent.postgres.clients[0] = "10.0.0.1" (application.conf:7): a list of networks is expected, such as ["10.0.0.0/8", "fd00::/8"]
          postgres.clients = all                | regent.postgres.clients = "all" (application.conf:7): a list of networks is expected, such as ["10.0.0.0/8", "fd00::/8"]
          postgres.hba = ["all all trust"]      | regent.postgres.hba[0] (application.conf:7): a list of pg_hba.conf lines is expected, each of the form host DATABASE USER ADDRESS METHOD
          postgres.settings.work_mem = [1]      | regent.postgres.settings.work_mem = [1] (application.conf:7): a string is expected, such as "a, b"
          postgres.settings.work_mem = “64MB”   | regent.postgres.settings.work_mem = "“64MB”" (application.conf:7): typographic quotes would become part of the value: write "64MB"
          postgres.data-directory = '/data'     | regent.postgres.data-directory = "'/data'" (application.conf:7): single quotes would become part of the value: write "/data"
          cluster = „orders“                    | regent.cluster = "„orders“" (application.conf:7): typographic quotes would become part of the value: write "orders"
          timing.lease = "1,5s"                 | regent.timing.lease = "1,5s" (application.conf:7): write 1.5s, with a decimal point
          postgres.data-directory = ""          | regent.postgres.data-directory = "" (application.conf:7): a path is expected
          cluster = "a b"                       | regent.cluster = "a b" (application.conf:7): a name of 1 to 63 characters from A-Z, a-z, 0-9, '.', '_' and '-' is expected
          member = ""                           | regent: this node's member name is not set: set the environment variable REGENT_MEMBER or the key regent.member to one of pg-master, pg-slave, arbiter
          member = pg-third                     | regent.member = "pg-third" (application.conf:7): not one of the members pg-master, pg-slave, arbiter
          members = []                          | regent.members = [] (application.conf:7): a list of {name, role, host} is expected, the same on every member
          members = 3                           | regent.members = 3 (application.conf:7): a list [{…}, {…}] is expected
          """)
  void eachMistakeIsReportedInOneSentence(String setting, String sentence) {
    assertThat(complaint(THREE + "regent." + setting)).isEqualTo(sentence);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {name = a, rôle = data, role = data, host = h}       | regent.members[0].rôle (application.conf:2): unknown key, did you mean role?
          {name = a, role = boss, host = h}                    | regent.members[0].role = "boss" (application.conf:2): one of data, arbiter is expected
          {role = data, host = h}                              | regent.members[0].name: not set; a name of up to 40 characters from a-z, 0-9 and '-' is expected, starting with a letter
          {name = A_1, role = data, host = h}                  | regent.members[0].name = "A_1" (application.conf:2): a name of up to 40 characters from a-z, 0-9 and '-' is expected, starting with a letter
          {name = a, role = data}                              | regent.members[0].host: not set; an address or a host name is expected
          {name = a, role = data, host = pg_1}                 | regent.members[0].host = "pg_1" (application.conf:2): an IP address or a valid host name is expected, without a port or underscores
          {name = a, role = data, host = "pg-1:7355"}          | regent.members[0].host = "pg-1:7355" (application.conf:2): an IP address or a valid host name is expected, without a port or underscores
          {name = a, role = data, host = 10.0.0.256}           | regent.members[0].host = "10.0.0.256" (application.conf:2): an IP address or a valid host name is expected, without a port or underscores
          {name = a, role = data, host = h, port = 70000}      | regent.members[0].port = 70000 (application.conf:2): a whole number from 1 to 65535 is expected
          {name = a, role = data, host = h, published = here}  | regent.members[0].published = "here" (application.conf:2): host:port is expected
          {name = a, role = data, host = h, nosync = true}     | regent: fewer than two members could become primary: remove nofailover or nosync from a data member; regent: the first member with role = data creates the cluster, so it cannot have nofailover or nosync
          {name = b, role = data, host = h}                    | regent: 2 members have the name b
          {name = a, role = data, host = i, port = 1, ring-port = 2, management-port = 3} | regent: i:5432 is used twice: as postgres-port of a and as postgres-port of b
          {name = a, role = data, host = h, site = B}          | regent.members[0].site = "B" (application.conf:2): a name of up to 40 characters from a-z, 0-9 and '-' is expected, starting with a letter
          {name = a, role = data, host = h, site = b}          | regent: in site b, where the cluster is created, only one member has role = data, so the primary would have no standby: configure at least two; regent: in site b, where the cluster is created, with 1 member(s), one failure leaves no majority: configure at least 3, one of which may be an arbiter
          {name = a, role = data, host = h, ring-port = 7355}  | regent: h:7355 is used twice: as port of a and as ring-port of a
          """)
  void aMistakeInAMemberIsReportedInOneSentence(String member, String sentence) {
    String config =
        "regent.member = b, regent.members = [\n"
            + member
            + "\n{name = b, role = data, host = i}, {name = c, role = arbiter, host = j}]";
    assertThat(complaint(config)).isEqualTo(sentence);
  }

  @ParameterizedTest
  @CsvSource({
    "fd00:84::11, fd00:84::11",
    "[fd00:84::11], fd00:84::11",
    "Pg-1.Example.com, Pg-1.Example.com"
  })
  void everyValidFormOfHostIsAccepted(String written, String host) {
    Member member =
        SettingsReader.configured(
            "{\"name\": \"a\", \"role\": \"data\", \"host\": \"%s\"}".formatted(written));

    assertThat(member.host()).isEqualTo(host);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          session_preload_libraries = 'auto_explain'    | auto_explain
          search_path = "'\\"$user\\", it''s'"            | "$user", it's
          archive_command = "'/my tools/push' '%p'"     | '/my tools/push' '%p'
          archive_command = 'cp %p /backup/%f'          | cp %p /backup/%f
          shared_buffers = 1 GB                         | 1 GB
          shared_preload_libraries = "a, b"             | a, b
          """)
  void quotesMeanWhatTheyMeanInPostgresqlConf(String setting, String value) {
    assertThat(read(THREE + "regent.postgres.settings." + setting).postgres().own())
        .containsValue(value);
  }

  @Test
  void aClusterNeedsTwoDataMembersAndAThirdMember() {
    String data = "regent.member = a, regent.members = [{name = a, role = data, host = a}";
    String arbiters =
        ", {name = x, role = arbiter, host = x}, {name = y, role = arbiter, host = y}";

    assertThat(complaint(data + ", {name = b, role = data, host = b}]"))
        .isEqualTo(
            "regent: with 2 member(s), one failure leaves no majority: configure at least 3, one"
                + " of which may be an arbiter");
    assertThat(complaint(data + arbiters + "]"))
        .isEqualTo(
            "regent: only one member has role = data, so the primary would have no standby: configure"
                + " at least two");
    assertThat(complaint("regent.member = x, regent.members = [" + arbiters.substring(2) + "]"))
        .startsWith(
            "regent: no member has role = data, so there would be no database: configure at least two; ");
    assertThat(read(data + ", {name = b, role = data, host = b}" + arbiters + "]").members())
        .as("an even number is allowed")
        .hasSize(4);
  }

  /** S3, S10: a default never conflicts with a setting that is valid alone. */
  @ParameterizedTest
  @CsvSource({
    "timing.lease = 500ms, 166, 500, 10000",
    "timing.lease = 2s, 250, 2000, 10000",
    "timing.heartbeat-interval = 330ms, 330, 990, 10000",
    "postgres.probe-deadline = 6s, 250, 900, 12000",
  })
  void timingDefaultsAreDerivedFromTheValuesThatAreSet(
      String setting, long heartbeat, long lease, long unresponsive) {
    Timing timing = read(THREE + "regent." + setting).timing();

    assertThat(timing.heartbeatInterval()).isEqualTo(Duration.ofMillis(heartbeat));
    assertThat(timing.lease()).isEqualTo(Duration.ofMillis(lease));
    assertThat(timing.adapts()).isEqualTo(!setting.contains("lease"));
    assertThat(timing.unresponsive()).isEqualTo(Duration.ofMillis(unresponsive));
  }

  @Test
  void aFormerKeyIsReadUnderItsCurrentName() {
    Config former = config(THREE + "regent.replication.never-alone = true");

    assertThat(SettingsReader.read(former).replication().strict()).isTrue();
    assertThat(WrittenSettings.of(former).values())
        .containsEntry("replication.strict", "true")
        .doesNotContainKey("replication.never-alone");
    assertThat(
            read(THREE + "regent.replication {never-alone = false, strict = true}")
                .replication()
                .strict())
        .as("today's key counts")
        .isTrue();
  }

  @Test
  void postgresSettingsThatRegentOwnsAreLeftOut() {
    PostgresSettings postgres =
        read(THREE
                + "regent.postgres.settings {LC_messages = de_DE.UTF-8, ssl = off, ssl_cert_file = /mine, jit = off}")
            .postgres();

    assertThat(postgres.own()).isEqualTo(Map.of("jit", "off"));
    assertThat(OverriddenSettings.by("postgres.settings.ssl_cert_file", "/mine", postgres.tls()))
        .hasValueSatisfying(by -> assertThat(by).contains("/run/regent/tls"));
    assertThat(OverriddenSettings.by("lc_messages", "C", postgres.tls())).isEmpty();
    assertThat(OverriddenSettings.by("update_process_title", "off", postgres.tls())).isPresent();
    assertThat(
            OverriddenSettings.by("ssl", "off", new Tls(false, Path.of("/c"), Path.of("/spare"))))
        .isEmpty();
  }

  /**
   * The image has the parent directory, and a Compose file with certificates mounts the directory
   * itself.
   */
  @Test
  void tlsIsOffOnlyIfNothingMentionsCertificates(@TempDir Path folder) throws Exception {
    Path certificates = folder.resolve("tls");
    String place = "regent.tls.folder = \"%s\"\n".formatted(certificates);
    Config unmentioned =
        ConfigFactory.parseString(
                place + "regent.tls.enabled = true",
                ConfigParseOptions.defaults().setOriginDescription("reference.conf"))
            .withFallback(config(THREE));

    assertThat(isEncrypted(unmentioned)).isFalse();
    assertThat(isEncrypted(config(THREE + place))).as("the folder is set").isTrue();
    assertThat(
            isEncrypted(
                ConfigFactory.parseString("regent.tls.enabled = true", FILE)
                    .withFallback(unmentioned)))
        .as("TLS is asked for")
        .isTrue();
    Files.createDirectory(certificates);
    assertThat(isEncrypted(unmentioned)).as("the folder is mounted, and empty").isTrue();
  }

  private static boolean isEncrypted(Config config) {
    return SettingsReader.read(SettingsReader.plainWithoutCertificates(config)).tls().enabled();
  }

  @Test
  void withTheProcessFencePostgresStartsWithClientsBlocked() {
    NodeSettings settings = read(THREE + "regent.fence.kind = process");

    assertThat(settings.fence())
        .isEqualTo(new Fence(Fence.Kind.PROCESS, "nft", 0, Optional.empty()));
    assertThat(settings.postgres().startsOpen()).isFalse();
  }

  @Test
  void theProcessFencesLongerLeaseExtendsAShortAbsenceInsteadOfRejectingIt() {
    NodeSettings settings =
        read(THREE + "regent {fence.kind = process, timing.witness-gone-after = 2s}");

    assertThat(settings.timing().witnessGone()).hasSeconds(5);
  }

  @Test
  void allMistakesAreReportedInOneLine() {
    assertThat(complaint(THREE + "regent.timing.lease = soon\nregent.fence.knd = nftables"))
        .isEqualTo(
            "regent.fence.knd (application.conf:8): unknown key, did you mean kind?;"
                + " regent.timing.lease = \"soon\" (application.conf:7): a duration of at least 1ms"
                + " is expected, such as 300ms, 1s or 2m");
  }

  @Test
  void commandsSeeTheSettingsThatTheNodeSees() {
    assertThat(SettingsReader.loadOwn().getConfig("regent"))
        .isEqualTo(
            SettingsReader.plainWithoutCertificates(ConfigFactory.load()).getConfig("regent"));
  }

  @Test
  void thePublishedAddressesOfMembersAreRead() {
    assertThat(SettingsReader.published(config(THREE)))
        .isEqualTo(Map.of(new MemberId("pg-master"), "localhost:15432"));
  }

  @Test
  void theDeploymentOfThisRepositoryIsAccepted() {
    Config deployment = ConfigFactory.parseFile(new File("../application.conf"));

    NodeSettings settings = read(deployment.withFallback(member("pg-master")));

    assertThat(settings.hash()).isEqualTo(read(THREE).hash());
    assertThat(settings.me().host()).isEqualTo("172.28.76.11");
  }

  @Test
  void theTrainingRunOfTheImageIsAccepted() {
    Config training = ConfigFactory.parseFile(new File("../docker/training.conf"));

    assertThat(read(training.withFallback(member("arbiter"))).me().role()).isEqualTo(Role.ARBITER);
  }

  private static Config member(String name) {
    return ConfigFactory.parseString("regent.member = " + name);
  }

  private static Member configured(String name, Role role, String host) {
    return new Member(
        new MemberId(name), role, host, 7355, 7356, 5432, 7626, 0, role == Role.DATA, false);
  }

  private static String complaint(String text) {
    List<String> complaints = new ArrayList<>();
    assertThatExceptionOfType(SettingsException.class)
        .isThrownBy(() -> read(text))
        .satisfies(e -> complaints.add(e.getMessage()));
    assertThat(complaints.getFirst()).as("one line").doesNotContain("\n");
    return complaints.getFirst();
  }

  private static NodeSettings read(String text) {
    return SettingsReader.read(config(text));
  }

  private static NodeSettings read(Config config) {
    return SettingsReader.read(config(config));
  }

  private static Config config(String text) {
    return config(ConfigFactory.parseString(text, FILE));
  }

  private static Config config(Config config) {
    return config.withFallback(ConfigFactory.defaultReferenceUnresolved()).resolve();
  }
}
