package dev.regent.node.network.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.certificates.Credentials;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CredentialsTest {
  private static final MemberId MASTER = new MemberId("pg-master");

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "10.0.0.1, 10.0.0.1, true",
    "10.0.0.1, 10.0.0.2, false",
    "10.0.0.1, pg-master, true",
    "fd00::1, fd00:0::1, true",
    "db1.example.org, DB1.example.org, true",
    "*.example.org, db1.example.org, true",
    "*.example.org, example.org, false",
    "*.example.org, db.1.example.org, false",
  })
  void aCertificateIsValidOnlyForTheHostsThatItNames(
      String certified, String host, boolean expected) throws Exception {
    TestCertificates certificates = new TestCertificates(folder);
    certificates.issue(MASTER, certified, Instant.now());

    assertThat(Credentials.read(certificates.folder(MASTER)).isFor(host)).isEqualTo(expected);
  }

  @Test
  void aCertificateCausesAWarningInItsLastMonth() throws Exception {
    TestCertificates certificates = new TestCertificates(folder);
    certificates.issue(MASTER, Instant.now());
    CredentialsFolder read = CredentialsFolder.open(certificates.folder(MASTER));
    Instant end = read.current().expire();

    assertThat(read.warnings(end.minus(Duration.ofDays(31)))).isEmpty();
    assertThat(read.warnings(end.minus(Duration.ofDays(12))))
        .first()
        .asString()
        .contains("12 days");
  }
}
