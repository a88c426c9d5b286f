package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.certificates.Authority;
import dev.regent.node.settings.Tls;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExpiringCertificateTest {
  private static final Duration TEN_YEARS = Duration.ofDays(10 * 365);

  @TempDir private Path folder;

  @Test
  void aCertificateThatExpiresSoonIsReported() throws Exception {
    assertThat(made(Instant.now()).findings()).isEmpty();
    assertThat(made(Instant.now().minus(TEN_YEARS).plus(Duration.ofDays(9))).findings()).hasSize(1);
  }

  private ExpiringCertificate made(Instant at) throws Exception {
    Path own = folder.resolve("pg-1");
    Authority.in(folder, Instant.now()).issue(own, new MemberId("pg-1"), "10.0.0.1", at);
    return new ExpiringCertificate(new Tls(true, own, own.resolve("none")));
  }
}
