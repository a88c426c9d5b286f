package dev.regent.node.postgres.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.AddressBook;
import dev.regent.node.settings.ConnectionTimeouts;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.Tls;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the configuration files that Regent generates for PostgreSQL. */
class GeneratedFilesTest {
  private static final MemberId ME = new MemberId("pg-master");
  private static final Tls TLS = new Tls(true, Path.of("/tls"), Path.of("/spare"));
  private static final Tls PLAIN = new Tls(false, Path.of("/tls"), Path.of("/spare"));

  @Test
  void runtimeSettingsAreReadBackAsWritten() {
    RuntimeSettings settings =
        new RuntimeSettings(
            "host='a\\'b' passfile='/x y'",
            "regent_1",
            "ANY 1 (\"b_2\")",
            "regent_b",
            "cp %f %p",
            "9000",
            "5s",
            "on",
            true,
            "on 7");
    assertThat(RuntimeSettings.parse(settings.render())).isEqualTo(settings);
    assertThat(RuntimeSettings.parse("")).isEqualTo(RuntimeSettings.EMPTY);
  }

  /** S5: waiting commits go on waiting for the same standbys. */
  @Test
  void detachingKeepsTheList() {
    RuntimeSettings detached =
        new RuntimeSettings(
                "host=a",
                "slot",
                "ANY 1 (\"b\")",
                "regent_b",
                "cp %f %p",
                "9000",
                "5s",
                "on",
                true,
                "on 7")
            .detached();
    assertThat(detached)
        .isEqualTo(
            new RuntimeSettings(
                "", "", "ANY 1 (\"b\")", "regent_b", "", "", "", "", false, "on 7"));
  }

  /** A server with {@code wal_level = replica} would exit if it were told to synchronize slots. */
  @Test
  void onlyAStandbyThatIsToCopySlotsHasItOn() {
    RuntimeSettings replica = RuntimeSettings.EMPTY.streaming("host='b'", "regent_a");
    RuntimeSettings logical =
        RuntimeSettings.EMPTY.streaming("host='b' dbname='regent_members'", "regent_a");
    assertThat(replica.render()).doesNotContain("sync_replication_slots");
    assertThat(logical.render()).contains("sync_replication_slots = 'on'");
    assertThat(logical.detached().render()).doesNotContain("sync_replication_slots");
  }

  /** A primary's own subscription may have to wait for a busy publisher. */
  @Test
  void onlyAStreamingStandbyHasAShortWalReceiverTimeout() {
    RuntimeSettings standby = RuntimeSettings.EMPTY.streaming("host='b'", "");
    assertThat(standby.render()).contains("wal_receiver_timeout = '14s'");
    assertThat(standby.detached().render()).doesNotContain("wal_receiver_timeout");
  }

  @Test
  void synchronousStandbyNamesListsCopies() {
    Copy b = new Copy(new MemberId("b"), "0123456789abcdef");
    Copy c = new Copy(new MemberId("c"), "fedcba9876543210");
    assertThat(SynchronousNames.of(InSyncSet.of(List.of(c, b), 1)))
        .isEqualTo("ANY 1 (\"b_0123456789abcdef\",\"c_fedcba9876543210\")");
    assertThat(SynchronousNames.of(InSyncSet.EMPTY)).isEmpty();
  }

  /** The disk space formula in the manual depends on this value. */
  @Test
  void slotsRetainTwoGigabytesOfWalByDefault() {
    assertThat(ServerSettings.render(ME, settings(Map.of()), 17, place(Map.of(), Map.of())))
        .containsOnlyOnce("max_slot_wal_keep_size")
        .contains("max_slot_wal_keep_size = '2GB'\n");
  }

  @Test
  void slotsWithoutACapAreRefused() {
    ServerSettings.check(settings(Map.of("max_slot_wal_keep_size", "10GB")));
    assertThatThrownBy(() -> ServerSettings.check(settings(Map.of("Max_Slot_WAL_keep_size", "-1"))))
        .hasMessageContaining("would fill the disk");
  }

  @Test
  void conninfoQuotesAndHoldsNoPassword(@TempDir Path folder) throws IOException {
    Upstream upstream = new Upstream(new MemberId("b"), "10.0.0.2", 5433);
    Files.writeString(folder.resolve("replicator"), "secret");
    Files.writeString(folder.resolve("rewind"), "secret");
    Secrets secrets = new Secrets(folder, folder.resolve("it's here"));

    assertThat(conninfo(secrets, TLS).of(upstream, "a_0123456789abcdef"))
        .startsWith(
            "host='10.0.0.2' port=5433 user=replicator passfile='%s/it\\'s here.passfile'"
                    .formatted(folder)
                + " application_name='a_0123456789abcdef' connect_timeout=2 ")
        .contains(" sslmode=verify-full sslrootcert='/tls/authority.crt'")
        .endsWith(" options='-c tcp_user_timeout=2min -c wal_sender_timeout=14s'")
        .doesNotContain("secret");
    assertThat(conninfo(secrets, PLAIN).of(upstream, "a_0123456789abcdef")).doesNotContain("ssl");
  }

  @Test
  void conninfoOfANameNeedsNoNameServer(@TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("replicator"), "secret");
    Files.writeString(folder.resolve("rewind"), "secret");
    List<InetAddress> addresses =
        List.of(InetAddress.getByName("192.0.2.2"), InetAddress.getByName("192.0.2.22"));
    AddressBook.ofProcess().restore("b.invalid", new AddressBook.Entry(addresses, false));

    String conninfo =
        conninfo(new Secrets(folder, folder.resolve("data")), TLS)
            .of(new Upstream(new MemberId("b"), "b.invalid", 5433), "a");

    assertThat(conninfo)
        .startsWith("hostaddr='192.0.2.2,192.0.2.22' host='b.invalid,b.invalid' port=5433 ");
    assertThat(RuntimeSettings.EMPTY.streaming(conninfo, "").looksUpName()).isFalse();
  }

  @Test
  void superuserConnectsOnlyLocallyAndReplicationOnlyFromPeers() {
    assertThat(authentication(true))
        .containsExactly(
            "local all regent,postgres peer map=regent",
            "hostssl replication replicator 10.0.0.2/32 scram-sha-256",
            "hostssl regent_members replicator,rewind 10.0.0.2/32 scram-sha-256",
            "hostssl postgres rewind 10.0.0.2/32 scram-sha-256",
            "hostssl replication replicator fd00::2/128 scram-sha-256",
            "hostssl regent_members replicator,rewind fd00::2/128 scram-sha-256",
            "hostssl postgres rewind fd00::2/128 scram-sha-256",
            "host all regent,replicator,rewind all reject",
            "host replication regent,replicator,rewind all reject",
            "local postgres regent_any_client scram-sha-256",
            "local all all reject",
            "host all postgres 127.0.0.1/32 scram-sha-256",
            "host all postgres ::1/128 scram-sha-256",
            "host all postgres all reject",
            "host replication postgres all reject",
            "host replication all all reject",
            "host all all 0.0.0.0/0 scram-sha-256",
            "host all all ::/0 scram-sha-256");
    assertThat(HostAuthentication.renderIdent("operator", List.of(), "own op app\n"))
        .endsWith("regent \"operator\" regent\nregent \"operator\" postgres\nown op app\n");
  }

  /** S10: the firewall admits the machines of older members without a lease. */
  @Test
  void clientsOnOlderMembersMachinesAreRejected() {
    String text =
        HostAuthentication.render(List.of(peer("10.0.0.2", true), peer("127.0.0.1", true)), false);
    assertThat(text.lines().map(line -> line.replaceAll(" +", " ")))
        .containsSubsequence(
            "host postgres rewind 10.0.0.2/32 scram-sha-256",
            "host all,replication all 10.0.0.2/32 reject")
        .doesNotContain("host all,replication all 127.0.0.1/32 reject");
  }

  /** S9: the other members get in while clients are blocked. */
  @Test
  void blockedAccessKeepsOutClientsOnly() {
    List<String> open = authentication(true);
    List<String> shut = authentication(false);
    assertThat(shut).isEqualTo(open.subList(0, shut.size()));
    assertThat(open.subList(shut.size(), open.size()))
        .containsExactly(
            "local postgres regent_any_client scram-sha-256",
            "local all all reject",
            "host all postgres 127.0.0.1/32 scram-sha-256",
            "host all postgres ::1/128 scram-sha-256",
            "host all postgres all reject",
            "host replication postgres all reject",
            "host replication all all reject",
            "host all all 0.0.0.0/0 scram-sha-256",
            "host all all ::/0 scram-sha-256");
    assertThat(shut).allMatch(line -> line.endsWith("reject") || !line.matches("host all all .*"));
  }

  @Test
  void onlyALineThatNamesPostgresAdmitsItAndEarlierRejectionsStillApply() {
    List<String> lines =
        List.of(
            "host all all 10.0.0.0/8 trust",
            "hostnossl all all all reject",
            "host all dba,postgres 10.1.0.0/16 scram-sha-256",
            "host all all all reject");

    assertThat(
            HostAuthentication.firstClientRules(lines)
                .lines()
                .map(line -> line.replaceAll(" +", " ")))
        .containsSequence(
            "local all all reject",
            "hostnossl all postgres all reject",
            "host all postgres 10.1.0.0/16 scram-sha-256",
            "host all postgres 127.0.0.1/32 scram-sha-256",
            "host all postgres ::1/128 scram-sha-256",
            "host all postgres all reject",
            "host replication postgres all reject",
            "host all all 10.0.0.0/8 trust");
  }

  @Test
  void aLineThatCannotTakeEffectDoesNotPreventAStart() {
    String line = "host replication replicator 10.0.0.0/8 scram-sha-256";
    PostgresSettings released =
        settings(Map.of(), true, TLS, new PostgresSettings.Clients(List.of(), List.of(line)));

    assertThat(HostAuthentication.objection(line)).isPresent();
    assertThat(HostAuthentication.objection("host all replicator all reject")).isEmpty();
    assertThat(new Configuration(ME, released, List.of()).settings()).isEqualTo(released);
  }

  private static HostAuthentication.Peer peer(String address, boolean membersOnly) {
    return new HostAuthentication.Peer(address, membersOnly);
  }

  private static List<String> authentication(boolean clients) {
    return (HostAuthentication.render(
                List.of(peer("10.0.0.2", false), peer("fd00::2", false)), true)
            + (clients
                ? HostAuthentication.firstClientRules(List.of())
                    + HostAuthentication.clientsFrom(List.of("0.0.0.0/0", "::/0"))
                : ""))
        .lines()
        .skip(1)
        .map(line -> line.replaceAll(" +", " "))
        .toList();
  }

  @Test
  void operatorsSettingsAreOverriddenOnlyByTheLimitsForRecovery() {
    String text =
        ServerSettings.render(
            ME,
            settings(Map.of("shared_buffers", "1GB", "max_connections", "50")),
            17,
            place(
                Map.of("max_connections", 100, "max_wal_senders", 30, "max_worker_processes", 3),
                Map.of()));
    assertThat(text)
        .contains("synchronous_commit = 'on'\n", "restart_after_crash = 'off'\n")
        .contains("allow_alter_system = 'off'\n")
        .endsWith(
            """
            # The operator's settings.
            max_connections = '50'
            shared_buffers = '1GB'
            restore_command = ''
            max_connections = '100'
            max_wal_senders = '30'
            max_worker_processes = '8'
            """);
  }

  @Test
  void adoptedSettingsOverrideRegentsDefaultsButNotTheOperatorsSettings() {
    String text =
        ServerSettings.render(
            ME,
            settings(Map.of("shared_buffers", "1GB")),
            17,
            place(
                Map.of("max_wal_senders", 20, "max_connections", 100),
                Map.of("shared_buffers", "4096", "max_connections", "500")));
    assertThat(text)
        .contains("hba_file = '/data/pg_hba.conf'\n", "restore_command = ''\n")
        .endsWith(
            """
            # Former settings of this directory, from before Regent adopted it.
            max_connections = '500'
            shared_buffers = '4096'

            # The operator's settings.
            shared_buffers = '1GB'
            restore_command = ''
            max_wal_senders = '20'
            """);
  }

  /** The replication lines that initdb writes were not chosen by the operator. */
  @Test
  void formerHbaLinesWithoutEffectAreReported() {
    String former =
        """
        # local all all peer
        local   all             all                                     peer
        local   replication     all                                     peer
        host    replication     all             127.0.0.1/32            trust
        host    replication     tool            10.0.0.5/32             md5 # of a backup
        host    all             postgres        10.0.0.0/8              md5
        hostssl shop            clerk           all                     md5
        """;
    assertThat(HostAuthentication.withoutEffect(former))
        .containsExactly(
            "local all all peer",
            "host replication tool 10.0.0.5/32 md5",
            "host all postgres 10.0.0.0/8 md5");
  }

  @ParameterizedTest
  @CsvSource({
    "host all all 10.0.0.0/8 md5, true",
    "hostssl shop clerk all scram-sha-256, true",
    "include more.conf, true",
    "host all all 127.0.0.1/32 trust, false",
    "host all all ::1/128 trust, false",
    "host replication all all trust, false",
    "host all all all reject, false",
    "local all all trust, false"
  })
  void formerHbaLinesThatAdmitOtherMachinesAreRecognized(String line, boolean admits) {
    assertThat(HostAuthentication.admitsOtherMachines("# Clients\n" + line + "\n"))
        .isEqualTo(admits);
  }

  /**
   * S5: with a real restore_command, a standby would get WAL from a source other than its upstream.
   */
  @Test
  void restoreCommandOnlyComparesWhatTheArchiveRefuses() {
    Map<String, String> own =
        Map.of("archive_command", "push %p", "Restore_Command", "get %f \"%p\" %r");
    String text = ServerSettings.render(ME, settings(own), 17, place(Map.of(), Map.of()));
    assertThat(text)
        .endsWith(
            """
            archive_command = 'trap "rm -f pg_wal/regent.archived" 0; \
            regent_fetch() { rm -f pg_wal/regent.archived; ( get %f "pg_wal/regent.archived" 000000000000000000000000 ); }; \
            { test ! -s %p && regent_fetch; } || ( o=$( ( push %p ) 2>&1 ); s=$?; test -z "$o" || echo "$o" >&2; \
            test $s = 0 || echo "exit status $s: $o" >pg_wal/regent.archive-error; exit $s ) || \
            { test -s pg_wal/archive_status/%f.ready && regent_fetch && cmp -s %p pg_wal/regent.archived; }'
            restore_command = ''
            """);
  }

  /** PostgreSQL 15 cuts the command off after 1,023 bytes, and the rest is not valid shell. */
  @Test
  void longArchiveCommandGetsOnlyTheWrapperThatFitsOnVersion15() {
    assertThat(archiving(15, 200)).contains("regent_fetch", "regent.archive-error");
    assertThat(archiving(15, 450))
        .contains("regent_fetch", "x %p ) || ")
        .doesNotContain("regent.archive-error");
    assertThat(archiving(15, 700)).contains("regent.archive-error").doesNotContain("regent_fetch");
    assertThat(archiving(15, 950)).doesNotContain("regent_fetch", "regent.archive-error");
    assertThat(archiving(16, 950)).contains("regent_fetch", "regent.archive-error");
  }

  @Test
  void regentsOwnPgBackRestCommandsGetTheWholeWrapperOnVersion15() {
    String program =
        "pgbackrest --config=/var/lib/regent/data.backup/pgbackrest.conf --stanza=regent";
    Map<String, String> own =
        Map.of(
            "archive_command", program + " archive-push %p",
            "restore_command", program + " archive-get %f \"%p\"");
    assertThat(ArchiveCommand.forServer(own, 15).orElseThrow())
        .contains(ArchiveCommand.COMPARE_FIRST, "regent.archive-error");
  }

  private static String archiving(int version, int length) {
    Map<String, String> own =
        Map.of("archive_command", "x".repeat(length) + " %p", "restore_command", "get %f %p");
    String text = ServerSettings.render(ME, settings(own), version, place(Map.of(), Map.of()));
    assertThat(ArchiveCommand.isIdempotent(own, version)).isEqualTo(text.contains("regent_fetch"));
    return text;
  }

  @Test
  void commentInArchiveCommandWouldHideTheComparison() {
    Map<String, String> own = Map.of("archive_command", "push %p # mine", "restore_command", "get");
    assertThatThrownBy(() -> ServerSettings.check(settings(own)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("remove it from archive_command");
  }

  private static ServerSettings.Place place(
      Map<String, Integer> limits, Map<String, String> former) {
    return new ServerSettings.Place(Path.of("/data"), limits, former, List.of());
  }

  /** PostgreSQL would not start with {@code wal_level = replica} while logical slots exist. */
  @Test
  void logicalSlotsThatAreLeftKeepTheWalLevel() {
    ServerSettings.Place left =
        new ServerSettings.Place(Path.of("/data"), Map.of(), Map.of(), List.of("capture"));
    PostgresSettings replica = settings(Map.of("wal_level", "replica"));
    assertThat(ServerSettings.render(ME, replica, 17, left)).endsWith("wal_level = 'logical'\n");
    assertThat(ServerSettings.isHeldBySlots(replica, left)).isTrue();
    assertThat(ServerSettings.isHeldBySlots(settings(Map.of("wal_level", "Logical")), left))
        .isFalse();
  }

  @Test
  void pgCronRunsJobsInBackgroundWorkersUnlessTheOperatorChoseAHost() {
    String workers = "cron.use_background_workers = 'on'";
    String libraries = "shared_preload_libraries";
    ServerSettings.Place place = place(Map.of(), Map.of());

    assertThat(
            ServerSettings.render(
                ME, settings(Map.of(libraries, "auto_explain, pg_cron")), 17, place))
        .contains(workers);
    assertThat(
            ServerSettings.render(
                ME, settings(Map.of(libraries, "pg_cron", "cron.host", "/tmp")), 17, place))
        .doesNotContain(workers);
    assertThat(ServerSettings.render(ME, settings(Map.of()), 17, place)).doesNotContain(workers);
  }

  @Test
  void walLevelLogicalEnablesTheSettingsForSlotSynchronization() {
    PostgresSettings logical = settings(Map.of("WAL_level", "logical"));
    ServerSettings.Place place = place(Map.of(), Map.of());
    assertThat(ServerSettings.render(ME, logical, 18, place))
        .contains("hot_standby_feedback = 'on'\n")
        .doesNotContain("idle_replication_slot_timeout");
    assertThat(ServerSettings.copiesSlots(logical, 16, place)).as("no version 16 can").isFalse();
    assertThat(ServerSettings.render(ME, settings(Map.of()), 18, place))
        .doesNotContain("hot_standby_feedback")
        .contains("idle_replication_slot_timeout = '1d'\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"primary_conninfo", "Fsync", "recovery_target_lsn", "restart_after_crash", "a-b"})
  void operatorCannotOverrideSafetyCriticalSettings(String name) {
    assertThatThrownBy(() -> ServerSettings.check(settings(Map.of(name, "x"))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(name.toLowerCase(Locale.ROOT));
  }

  @Test
  void loggingCollectorIsRejectedWithTheProcessFence() {
    Map<String, String> collected = Map.of("Logging_Collector", "on");
    ServerSettings.check(settings(collected));
    assertThatThrownBy(() -> ServerSettings.check(settings(collected, false, TLS)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("logging_collector cannot be used with fence.kind = process");
  }

  @Test
  void operatorsHbaLinesPrecedeThoseForClientsAndApplyOnlyWhileAccessIsOpen(@TempDir Path folder)
      throws IOException {
    PostgresSettings.Clients clients =
        new PostgresSettings.Clients(
            List.of("10.0.0.0/8"),
            List.of("hostnossl all all all reject", "host bücher all all md5"));
    Configuration configuration =
        new Configuration(ME, settings(Map.of(), true, TLS, clients), List.of());

    configuration.admit(folder, true, "on 1");
    assertThat(Files.readString(folder.resolve("pg_hba.conf")))
        .contains("reject\nhostnossl all all all reject\nhost bücher all all md5\nhost ")
        .contains(" 10.0.0.0/8          scram-sha-256\n#");
    configuration.admit(folder, false, "off 2");
    assertThat(Files.readString(folder.resolve("pg_hba.conf"))).doesNotContain("hostnossl");
  }

  @Test
  void theImagesPasswordDoesNotOpenAMigratedDatabase(@TempDir Path folder) throws IOException {
    PostgresSettings.Clients clients =
        new PostgresSettings.Clients(
            List.of("0.0.0.0/0"), List.of(), List.of(), Optional.empty(), true);
    Configuration configuration =
        new Configuration(ME, settings(Map.of(), true, TLS, clients), List.of());
    Path hba = folder.resolve("pg_hba.conf");

    configuration.admit(folder, true, "on 1");
    assertThat(hba).content().contains("host all postgres 0.0.0.0/0 scram-sha-256");

    Files.writeString(hba, "host all all 10.0.0.0/8 md5\n");
    new FormerConfiguration(folder).keep(Map.of());
    configuration.admit(folder, true, "on 2");
    assertThat(hba).content().contains("10.0.0.0/8").doesNotContain("postgres 0.0.0.0/0");
  }

  @Test
  void aFileThatAnInitScriptChangesIsReportedWithItsReplacement(@TempDir Path folder)
      throws IOException {
    Files.writeString(folder.resolve("postgresql.conf"), "work_mem = 4MB\n");
    ScriptEdits edits = new ScriptEdits(folder);
    assertThat(edits.warnings()).isEmpty();

    Files.writeString(folder.resolve("pg_hba.conf"), "host all all all trust\n");

    assertThat(edits.warnings())
        .singleElement()
        .asString()
        .contains("changed pg_hba.conf", "use regent.postgres.hba");
  }

  /** Members identify the server by this certificate, even if clients would prefer another. */
  @Test
  void theServerHasTheMembersCertificate() {
    assertThat(ServerSettings.render(ME, settings(Map.of()), 17, place(Map.of(), Map.of())))
        .contains(
            """
            ssl = 'on'
            ssl_cert_file = '/tls/member.crt'
            ssl_key_file = '/tls/member.key'
            """);
    Map<String, String> another = Map.of("ssl_cert_file", "/mine.crt");
    assertThat(ServerSettings.render(ME, settings(another), 17, place(Map.of(), Map.of())))
        .doesNotContain("/mine.crt");
    assertThat(
            ServerSettings.render(
                ME, settings(another, true, PLAIN), 17, place(Map.of(), Map.of())))
        .contains("ssl_cert_file = '/mine.crt'");
  }

  private static PostgresSettings settings(Map<String, String> own) {
    return settings(own, true, TLS);
  }

  private static PostgresSettings settings(Map<String, String> own, boolean startsOpen, Tls tls) {
    return settings(own, startsOpen, tls, new PostgresSettings.Clients(List.of(), List.of()));
  }

  private static PostgresSettings settings(
      Map<String, String> own, boolean startsOpen, Tls tls, PostgresSettings.Clients clients) {
    return new PostgresSettings(
        Path.of("/bin"),
        Path.of("/data"),
        5432,
        Path.of("/secrets"),
        Path.of("/tmp/promote_me"),
        "on",
        Duration.ZERO,
        Duration.ofSeconds(1),
        Duration.ofSeconds(5),
        Duration.ofDays(8),
        0,
        true,
        true,
        startsOpen,
        clients,
        PostgresSettings.Remote.NONE,
        own,
        tls,
        ConnectionTimeouts.DEFAULT);
  }

  private static Conninfo conninfo(Secrets secrets, Tls tls) {
    return new Conninfo(secrets, tls, () -> false, () -> ConnectionTimeouts.DEFAULT);
  }
}
