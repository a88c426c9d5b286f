package dev.regent.node.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.network.tls.Credentials;
import dev.regent.node.network.tls.TestCertificates;
import dev.regent.node.postgres.TestMember;
import dev.regent.node.postgres.api.Upstream;
import dev.regent.node.postgres.process.Polling;
import dev.regent.node.postgres.sql.Session;
import dev.regent.testing.NeedsPostgres;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the encryption between real servers. */
@NeedsPostgres
class EncryptionIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration LOOK = Duration.ofMillis(20);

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

      assertThat(Polling.until(TIMEOUT, LOOK, () -> !serialNumber(one).equals(before))).isTrue();
      assertThat(session.isTrue("select true")).as("the session from before").isTrue();
    }
  }

  private static BigInteger serialNumber(TestMember member)
      throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        null,
        new TrustManager[] {Credentials.read(member.settings.tls().folder()).authority()},
        null);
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
