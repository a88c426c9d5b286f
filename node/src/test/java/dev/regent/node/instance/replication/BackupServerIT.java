package dev.regent.node.instance.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

/** Physical replication by a client that is not a member, such as Barman or pg_receivewal. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@NeedsPostgres
@Area("postgres")
class BackupServerIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final String BARMAN = "host replication barman 127.0.0.1/32 scram-sha-256";

  private TestMember one;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    // Neither pgBadger's prefix nor the attempt to turn the logging off may disable the checks.
    Map<String, String> logging =
        Map.of(
            "log_line_prefix", "%t [%p]: user=%u,db=%d,app=%a,client=%h ",
            "log_replication_commands", "off");
    one = TestMember.member("one", folder, logging).asFirstPrimary();
    try (Session admin = one.superuser()) {
      admin.run("create role barman login replication password 'secret'");
    }
  }

  @AfterAll
  void stop() {
    if (one != null) {
      one.close();
    }
  }

  @Test
  void onlyAnExplicitLineAdmitsABackupServer() throws Exception {
    configure("host all all all scram-sha-256");
    assertThatThrownBy(() -> connect("barman")).hasMessageContaining("pg_hba.conf");

    configure(BARMAN);
    try (Connection barman = connect("barman")) {
      stream(barman);
      assertThat(senders("state = 'streaming'", 1)).isTrue();
    }
  }

  @Test
  void aLineThatNamesPostgresTakesEffect() throws Exception {
    configure("host all all all trust");
    assertThatThrownBy(() -> one.reader("postgres", "postgres", "wrong"))
        .hasMessageContaining("password authentication failed");

    configure("host all postgres 127.0.0.1/32 trust");
    one.reader("postgres", "postgres", "wrong").close();
  }

  @Test
  void aReplicationLineAdmitsPostgresOnlyByName() throws Exception {
    configure("host replication all 127.0.0.1/32 trust");
    assertThatThrownBy(() -> connect("postgres", "backup")).hasMessageContaining("pg_hba.conf");

    configure("host replication postgres 127.0.0.1/32 trust");
    connect("postgres", "backup").close();
  }

  @Test
  void aLineThatCannotTakeEffectIsRejected() {
    assertThatThrownBy(() -> configure("host replication replicator 10.0.0.0/8 scram-sha-256"))
        .hasMessageContaining("host replication replicator 10.0.0.0/8 scram-sha-256")
        .hasMessageContaining("reserved for the cluster's members");
  }

  /** PostgreSQL itself chooses synchronous standbys by their application name alone. */
  @Test
  void aBackupServerNeverCountsAsAStandbyEvenUnderAMembersName() throws Exception {
    Copy two = new Copy(new MemberId("two"), "0123456789abcdef");
    configure(BARMAN);
    one.ask("wait", one.postgres.replication().setSyncStandbys(InSyncSet.of(List.of(two), 1)));
    Connection impostor = connect(two.applicationName());
    try {
      ReplicationView view = one.ask("look", one.postgres.replication().poll());

      assertThat(view.standby(two.applicationName())).isEmpty();
      assertThat(senders("true", 0)).as("it is disconnected before it streams").isTrue();

    } finally {
      impostor.abort(Runnable::run);
      one.ask("nobody", one.postgres.replication().setSyncStandbys(InSyncSet.EMPTY));
    }
  }

  /** The name is not in {@code synchronous_standby_names} yet, and no poll runs in this test. */
  @Test
  void aMembersNameIsDetectedAtTheFirstCommand() throws Exception {
    configure(BARMAN);
    Connection impostor = connect("TWO_0123456789abcdef");
    try (Connection other = connect("archive_0123456789abcdef")) {
      // The command itself fails if the client is disconnected before it gets the result.
      var unused = catchThrowable(() -> impostor.createStatement().execute("IDENTIFY_SYSTEM"));

      assertThat(senders("application_name ilike 'two%'", 0)).isTrue();
      stream(other);
    } finally {
      impostor.abort(Runnable::run);
    }
  }

  /** This test shares the server of the others, because a start is expensive. */
  @Test
  void editedFilesCannotTurnOffTheLoggingOrSynchronousCommits() throws Exception {
    Path data = one.settings.dataDirectory();
    Files.writeString(
        data.resolve("postgresql.conf"),
        "log_replication_commands = off\n",
        StandardOpenOption.APPEND);
    configure(BARMAN, "host all barman 127.0.0.1/32 scram-sha-256");
    try (Session admin = one.superuser()) {
      assertThat(admin.text("show log_replication_commands")).isEqualTo("on");

      String isOff = "select current_setting('synchronous_commit') = 'off'";
      Files.writeString(data.resolve("postgresql.auto.conf"), "synchronous_commit = off\n");
      admin.run("select pg_reload_conf()");
      new Await(POLL_INTERVAL).until(TIMEOUT, () -> isTrueInNewSession(isOff));
      one.ask("maintenance", one.postgres.runMaintenance());
      new Await(POLL_INTERVAL).until(TIMEOUT, () -> !isTrueInNewSession(isOff));
    }
  }

  private boolean isTrueInNewSession(String query) throws Exception {
    try (Connection client = one.session("postgres", "barman", "secret");
        ResultSet rows = client.createStatement().executeQuery(query)) {
      return rows.next() && rows.getBoolean(1);
    }
  }

  private void configure(String... lines) {
    PostgresSettings.Clients clients = new PostgresSettings.Clients(List.of(), List.of(lines));
    one.ask(
        "configure",
        one.postgres
            .settings()
            .configure(PostgresSettingsBuilder.from(one.settings).clients(clients).build()));
  }

  private Connection connect(String applicationName) throws SQLException {
    return connect("barman", applicationName);
  }

  private Connection connect(String user, String applicationName) throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("user", user);
    properties.setProperty("password", "secret");
    properties.setProperty("replication", "true");
    properties.setProperty("ApplicationName", applicationName);
    properties.setProperty("preferQueryMode", "simple");
    properties.setProperty("assumeMinServerVersion", "15");
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:%d/".formatted(one.settings.port()), properties);
  }

  private void stream(Connection connection) throws Exception {
    try (Session admin = one.superuser()) {
      LogSequenceNumber end =
          LogSequenceNumber.valueOf(admin.text("select pg_current_wal_flush_lsn()"));
      PGReplicationStream stream =
          connection
              .unwrap(PGConnection.class)
              .getReplicationAPI()
              .replicationStream()
              .physical()
              .withStartPosition(end)
              .start();
      stream.setFlushedLSN(end);
      stream.forceUpdateStatus();
    }
  }

  /** Whether exactly this many of barman's WAL senders meet the condition, now or soon. */
  private boolean senders(String condition, int count) throws Exception {
    String query =
        "select count(*) = %d from pg_stat_replication where usename = 'barman' and %s"
            .formatted(count, condition);
    try (Session admin = one.superuser()) {
      return new Await(POLL_INTERVAL).holdsWithin(TIMEOUT, () -> admin.isTrue(query));
    }
  }
}
