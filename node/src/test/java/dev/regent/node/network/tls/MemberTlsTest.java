package dev.regent.node.network.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.regent.node.certificates.Credentials;
import dev.regent.node.certificates.Pem;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import dev.regent.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests both ends of TLS connections between members, and the rejection of other clients. */
class MemberTlsTest {
  private static final Member MASTER = member("pg-master", 1);
  private static final Member SLAVE = member("pg-slave", 2);
  private static final Member STRANGER = member("stranger", 3);
  private static final MemberList MEMBERS = new MemberList(List.of(MASTER, SLAVE));
  private static final MemberList WITH_STRANGER = MEMBERS.with(STRANGER);
  private static final Duration MANY_YEARS = Duration.ofDays(11 * 365);

  @TempDir private Path folder;
  private TestCertificates certificates;
  private MemberTls master;
  private MemberTls slave;

  @BeforeEach
  void certificates() {
    certificates = new TestCertificates(folder);
    master = certificates.member(MASTER, MEMBERS);
    slave = certificates.member(SLAVE, MEMBERS);
  }

  @Test
  void membersAuthenticateEachOther() throws Exception {
    SSLEngine client = calling(master, SLAVE);
    SSLEngine server = called(slave);
    Handshake.between(client, server);
    assertThat(client.getSession().getProtocol()).isEqualTo("TLSv1.3");
    assertThat(client.getSession().getPeerPrincipal().getName()).isEqualTo("CN=pg-slave");
    assertThat(server.getSession().getPeerPrincipal().getName()).isEqualTo("CN=pg-master");
  }

  @Test
  void aClientWithoutACertificateIsRefused() throws Exception {
    X509ExtendedTrustManager authority =
        Credentials.read(certificates.folder(MASTER.name())).authority();
    refuses(client(null, authority), called(master), "certificate");
  }

  @Test
  void theCertificateOfAnotherClusterIsRefusedOnBothSides() {
    TestCertificates others = new TestCertificates(folder.resolve("others"));
    MemberTls namesake = others.member(SLAVE, MEMBERS);
    refuses(calling(namesake, MASTER), called(master), "unable to find valid certification path");
    refuses(calling(master, SLAVE), called(namesake), "unable to find valid certification path");
  }

  @Test
  void anExpiredCertificateIsRefused() throws Exception {
    Path expired = folder.resolve("expired");
    certificates.issue(expired, SLAVE.name(), Instant.now().minus(MANY_YEARS));
    assertThatExceptionOfType(CertificateException.class)
        .as("a node does not start with it")
        .isThrownBy(() -> Credentials.read(expired));

    X509ExtendedTrustManager authority =
        Credentials.read(certificates.folder(SLAVE.name())).authority();
    Credentials old =
        new Credentials(
            Pem.certificates(expired.resolve("member.crt")),
            Pem.privateKey(expired.resolve("member.key"), "EC"),
            authority);
    refuses(client(new MemberKey(old), authority), called(master), "NotAfter");
  }

  @Test
  void aNonMemberIsRefusedUntilItIsAdded() throws Exception {
    MemberTls stranger = certificates.member(STRANGER, WITH_STRANGER);
    refuses(
        calling(stranger, MASTER),
        called(master),
        "not a member according to this node; if regent status does not list it, run regent add");
    Handshake.between(
        calling(stranger, MASTER), called(certificates.open(MASTER.name(), WITH_STRANGER)));
  }

  @Test
  void aMemberAtTheAddressOfAnotherIsRefused() {
    refuses(calling(master, STRANGER), called(slave), "is the address of no member");
    MemberTls knowsAll = certificates.open(MASTER.name(), WITH_STRANGER);
    refuses(calling(knowsAll, STRANGER), called(slave), "127.0.0.1:3 is the address of stranger");
  }

  @Test
  void aSecondMachineWithTheSameCertificateIsRefused() {
    refuses(calling(master, MASTER), called(master), "another host is using this member's");
  }

  @Test
  void replacedFilesAreUsedWithoutARestart() throws Exception {
    Object before = certificateOf(slave);
    certificates.issue(SLAVE.name(), Instant.now());
    new Await().until(Duration.ofMinutes(1), () -> !certificateOf(slave).equals(before));
  }

  @Test
  void filesThatDoNotFitTogetherAreNotUsed() throws IOException {
    Files.copy(
        certificates.folder(MASTER.name()).resolve("member.key"),
        certificates.folder(SLAVE.name()).resolve("member.key"),
        StandardCopyOption.REPLACE_EXISTING);
    assertThatExceptionOfType(CertificateException.class)
        .isThrownBy(() -> Credentials.read(certificates.folder(SLAVE.name())))
        .withMessageContaining("is not the key of member.crt");
  }

  private Object certificateOf(MemberTls server) throws SSLException {
    SSLEngine client = calling(master, SLAVE);
    Handshake.between(client, called(server));
    return client.getSession().getPeerCertificates()[0];
  }

  private static void refuses(SSLEngine client, SSLEngine server, String reason) {
    assertThatExceptionOfType(SSLException.class)
        .isThrownBy(() -> Handshake.between(client, server))
        .withStackTraceContaining(reason);
  }

  private static SSLEngine client(@Nullable KeyManager key, TrustManager trust)
      throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(key == null ? null : new KeyManager[] {key}, new TrustManager[] {trust}, null);
    SSLEngine client = context.createSSLEngine();
    client.setUseClientMode(true);
    return client;
  }

  private static SSLEngine calling(MemberTls caller, Member called) {
    return caller.createClientSSLEngine(called.host(), called.port());
  }

  private static SSLEngine called(MemberTls called) {
    return called.createServerSSLEngine("0.0.0.0", 1);
  }

  private static Member member(String name, int port) {
    return new Member(
        new MemberId(name), Role.DATA, "127.0.0.1", port, 100 + port, 1, 1, 0, true, false);
  }
}
