package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.network.tls.TestCertificates;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The checks that advise on settings. */
class AdviceTest {
  private static final Instant NOW = Instant.parse("2026-05-01T12:00:00Z");

  private static Queries answering(String... values) {
    return query -> CompletableFuture.completedFuture(Stream.of(values).map(List::of).toList());
  }

  @Test
  void onlyALargeMachineWithTheDefaultSharedBuffersGetsAHint() {
    assertThat(new DefaultMemory(answering("1"), () -> 16L << 30).findings())
        .singleElement()
        .satisfies(hint -> assertThat(hint.remedy()).contains("shared_buffers = 4096MB"));
    assertThat(new DefaultMemory(answering("1"), () -> 2L << 30).findings()).isEmpty();
    assertThat(new DefaultMemory(answering(), () -> 16L << 30).findings()).isEmpty();
    assertThat(DefaultMemory.ofThisMachine()).isPositive();
  }

  @Test
  void aLongStandbyDelayIsAProblemOnlyWhileCommitsWaitForReplay() {
    assertThat(new StandbyDelay(answering("10min"), () -> "remote_apply").findings())
        .extracting(Finding::code)
        .containsExactly(ProblemCode.STANDBY_QUERIES_STALL_COMMITS);
    assertThat(new StandbyDelay(answering("10min"), () -> "on").findings()).isEmpty();
  }

  @Test
  void theOperatorsCertificateIsReportedWhenItExpiresSoonOrIsMissing(@TempDir Path folder) {
    TestCertificates certificates = new TestCertificates(folder);
    MemberId name = new MemberId("db");
    certificates.issue(name, NOW);
    Path key = certificates.folder(name).resolve("member.key");
    Optional<PostgresSettings.Certificate> files =
        Optional.of(new PostgresSettings.Certificate(key.resolveSibling("member.crt"), key));

    assertThat(new OperatorCertificate(() -> files, () -> NOW).findings()).isEmpty();
    assertThat(
            new OperatorCertificate(() -> files, () -> NOW.plus(Duration.ofDays(3640))).findings())
        .extracting(Finding::code)
        .containsExactly(ProblemCode.CERTIFICATE_EXPIRING);
    assertThat(
            new OperatorCertificate(
                    () -> Optional.of(new PostgresSettings.Certificate(key, key)), () -> NOW)
                .findings())
        .extracting(Finding::code)
        .containsExactly(ProblemCode.CERTIFICATE_INVALID);
  }
}
