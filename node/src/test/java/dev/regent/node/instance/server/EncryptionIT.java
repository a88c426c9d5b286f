package dev.regent.node.instance.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.certificates.Credentials;
import dev.regent.node.instance.TestMember;
import dev.regent.node.network.tls.TestCertificates;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.protocol.values.MemberId;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the encryption between real servers. */
@NeedsPostgres
class EncryptionIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** PostgreSQL's SSLRequest. */
  private static final byte[] SSL_REQUEST = {0, 0, 0, 8, 0x04, (byte) 0xD2, 0x16, 0x2F};

  @TempDir private Path folder;

  @Test
  void aStandbyClonesAndStreamsEncrypted() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one);
        Session session = one.superuser()) {
      assertThat(
              session.text(
                  "select string_agg(version, ',') from pg_stat_replication join pg_stat_ssl"
                      + " using (pid)"))
          .isEqualTo("TLSv1.3");
      assertThat(two.copy().member()).isEqualTo(two.me);
    }
  }

  @Test
  void membersMustEncryptAndClientsMay() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      try (Session session = one.sessions().rewind(one.upstream(), "test", TIMEOUT)) {
        assertThat(session.text("select cipher from pg_stat_ssl where pid = pg_backend_pid()"))
            .as("the quick one")
            .isEqualTo("TLS_CHACHA20_POLY1305_SHA256");
      }
      assertThatThrownBy(
              () -> one.session("postgres?sslmode=disable", "rewind", "rewind:it's \\secret"))
          .isInstanceOf(SQLException.class)
          .hasMessageContaining("no encryption");
      one.session("app?sslmode=disable", "app", "app:it's \\secret").close();
      one.session("app?sslmode=require", "app", "app:it's \\secret").close();
    }
  }

  /**
   * The driver compares addresses as text. The login is rejected only after that check has passed.
   */
  @Test
  void anAddressOfIpv6IsCheckedToo() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      new TestCertificates(folder.resolve("certificates")).issue(one.me, "::1", Instant.now());
      one.ask("keep", one.postgres.runMaintenance());
      Upstream upstream = new Upstream(one.me, "::1", one.settings.port());

      assertThatThrownBy(() -> one.sessions().replicator(upstream, TIMEOUT))
          .isInstanceOf(SQLException.class)
          .hasMessageContaining("pg_hba.conf rejects");
    }
  }

  @Test
  void aServerOfAnotherAuthorityGetsNoPassword() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember stranger = TestMember.member("two", folder.resolve("elsewhere"))) {
      assertThatThrownBy(() -> stranger.sessions().replicator(one.upstream(), TIMEOUT))
          .isInstanceOf(SQLException.class)
          .hasMessageContaining("certification path");
    }
  }

  @Test
  void aServerAtAnotherAddressGetsNoPassword() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      Upstream elsewhere = new Upstream(one.me, "127.0.0.2", one.settings.port());
      assertThatThrownBy(() -> one.sessions().replicator(elsewhere, TIMEOUT))
          .isInstanceOf(SQLException.class)
          .hasMessageContaining("127.0.0.2");
    }
  }

  @Test
  void aReplacedCertificateIsLoadedWithoutARestart() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = one.superuser()) {
      BigInteger before = serialNumber(one);
      one.ask("keep", one.postgres.runMaintenance());
      assertThat(serialNumber(one)).isEqualTo(before);

      new TestCertificates(folder.resolve("certificates")).issue(one.me, Instant.now());
      one.ask("keep", one.postgres.runMaintenance());

      new Await(POLL_INTERVAL).until(TIMEOUT, () -> !serialNumber(one).equals(before));
      assertThat(session.isTrue("select true")).as("the session from before").isTrue();
    }
  }

  @Test
  void clientsGetTheOperatorsCertificateWhileMembersStillVerifyEachOther() throws Exception {
    TestCertificates company = new TestCertificates(folder.resolve("company"));
    MemberId name = new MemberId("db");
    company.issue(name, "db.example.org", Instant.now());
    Path files = company.folder(name);
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one);
        Session session = one.superuser()) {
      Path wrongKey = one.settings.tls().folder().resolve("member.key");
      assertThatThrownBy(() -> present(one, files.resolve("member.crt"), wrongKey))
          .hasMessageContaining("key values mismatch");
      assertThatThrownBy(() -> present(one, files.resolve("missing.crt"), wrongKey))
          .hasMessageContaining("missing.crt does not exist");
      String sender = session.text("select pid from pg_stat_replication");

      present(one, files.resolve("member.crt"), files.resolve("member.key"));
      present(two, files.resolve("member.crt"), files.resolve("member.key"));

      BigInteger first = serialNumber(one, files);
      String reconnected =
          "select exists(select from pg_stat_replication where state = 'streaming' and pid <> %s)"
              .formatted(sender);
      new Await(POLL_INTERVAL).until(Duration.ofMinutes(1), () -> session.isTrue(reconnected));
      assertThat(two.postgres.context().sessions().position(one.upstream(), TIMEOUT)).isNotNull();

      one.ask("keep", one.postgres.runMaintenance());
      company.issue(name, "db.example.org", Instant.now());
      one.ask("keep", one.postgres.runMaintenance());
      new Await(POLL_INTERVAL).until(TIMEOUT, () -> !serialNumber(one, files).equals(first));

      // A server that does not ask for the password has not proved that it knows the verifier.
      Path hba = one.settings.dataDirectory().resolve("pg_hba.conf");
      Files.writeString(hba, Files.readString(hba).replace("scram-sha-256", "trust"));
      session.run("select pg_reload_conf(), pg_sleep(0.2)");
      assertThatThrownBy(() -> two.postgres.context().sessions().position(one.upstream(), TIMEOUT))
          .hasMessageContaining("Channel binding is required");
    }
  }

  private static void present(TestMember member, Path certificate, Path key) {
    PostgresSettings.Clients clients =
        new PostgresSettings.Clients(
            List.of(),
            List.of(),
            List.of(),
            Optional.of(new PostgresSettings.Certificate(certificate, key)));
    member.ask(
        "configure",
        member
            .postgres
            .settings()
            .configure(PostgresSettingsBuilder.from(member.settings).clients(clients).build()));
  }

  private static BigInteger serialNumber(TestMember member)
      throws IOException, GeneralSecurityException {
    return serialNumber(member, member.settings.tls().folder());
  }

  /**
   * The serial number of the server's certificate, which the CA in this folder must have signed.
   */
  private static BigInteger serialNumber(TestMember member, Path trusted)
      throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {Credentials.read(trusted).authority()}, null);
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), member.settings.port())) {
      socket.getOutputStream().write(SSL_REQUEST);
      assertThat(socket.getInputStream().read()).isEqualTo('S');
      try (SSLSocket encrypted =
          (SSLSocket) context.getSocketFactory().createSocket(socket, "127.0.0.1", 0, true)) {
        return ((X509Certificate) encrypted.getSession().getPeerCertificates()[0])
            .getSerialNumber();
      }
    }
  }
}
