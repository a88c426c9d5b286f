package dev.regent.node.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.values.MemberId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthorityTest {
  private static final MemberId SLAVE = new MemberId("pg-slave");

  @TempDir private Path folder;

  @Test
  void theAuthorityIsMadeOnce() throws Exception {
    Instant now = Instant.now();
    Authority made = Authority.in(folder, now);
    assertThat(Authority.in(folder, now)).isEqualTo(made);
    assertThat(made.certificate().getBasicConstraints()).isZero();
    assertThat(Files.getPosixFilePermissions(folder.resolve("authority.key")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @ParameterizedTest
  @CsvSource({"172.28.76.12, 7", "db2.example.org, 2", "fd00:0:0:0:0:0:0:2, 7"})
  void aMembersCertificateHasItsNameAndItsHost(String host, int kind) throws Exception {
    Authority authority = Authority.create(Instant.now());
    authority.issue(folder.resolve("member"), SLAVE, host, Instant.now());

    X509Certificate issued =
        Pem.certificates(folder.resolve("member").resolve("member.crt")).getFirst();
    issued.verify(authority.certificate().getPublicKey());
    issued.checkValidity();
    assertThat(issued.getSubjectX500Principal().getName()).isEqualTo("CN=pg-slave");
    assertThat(issued.getSubjectAlternativeNames())
        .hasToString("[[2, pg-slave], [%d, %s]]".formatted(kind, host));
  }

  @Test
  void aMembersCertificateHasTheNamesThatClientsKnow() throws Exception {
    Path member = folder.resolve("member");
    Authority.create(Instant.now()).issue(member, SLAVE, "10.0.0.2,db2.example.org", Instant.now());

    assertThat(
            Pem.certificates(member.resolve("member.crt")).getFirst().getSubjectAlternativeNames())
        .hasToString("[[2, pg-slave], [7, 10.0.0.2], [2, db2.example.org]]");
  }

  /** OpenSSL finds the issuer by this name, and older authorities encode it differently. */
  @Test
  void aCertificateHasTheKeyIdentifierOfItsAuthority() throws Exception {
    Authority authority = Authority.create(Instant.now());
    authority.issue(folder, SLAVE, "h", Instant.now());

    X509CertificateHolder issued =
        new JcaX509CertificateHolder(Pem.certificates(folder.resolve("member.crt")).getFirst());
    assertThat(
            AuthorityKeyIdentifier.fromExtensions(issued.getExtensions()).getKeyIdentifierOctets())
        .isEqualTo(
            SubjectKeyIdentifier.fromExtensions(
                    new JcaX509CertificateHolder(authority.certificate()).getExtensions())
                .getKeyIdentifier());
  }

  @Test
  void certificatesFromAClockThatWasAheadAreValidAfterItsCorrection() throws Exception {
    Instant ahead = Instant.now().plus(Duration.ofDays(30));
    Authority authority = Authority.create(ahead);
    authority.issue(folder, SLAVE, "10.0.0.2", ahead);

    authority.certificate().checkValidity();
    assertThat(Credentials.read(folder).isFor("10.0.0.2")).isTrue();
  }
}
