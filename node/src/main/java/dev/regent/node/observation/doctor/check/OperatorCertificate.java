package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.ServerCertificate;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Finds out whether the certificate in {@code postgres.ssl-cert-file} expires soon or cannot be
 * used.
 */
public record OperatorCertificate(
    Supplier<Optional<PostgresSettings.Certificate>> configured, Supplier<Instant> clock)
    implements Check {
  /**
   * How long before the expiry the check warns. The period is shorter than for member certificates,
   * because ACME clients renew a certificate only 30 days before it expires.
   */
  private static final Duration WARNING_PERIOD = Duration.ofDays(14);

  @Override
  public List<Finding> findings() {
    return configured.get().flatMap(this::problem).stream().toList();
  }

  private Optional<Finding> problem(PostgresSettings.Certificate files) {
    try {
      Instant expiry = ServerCertificate.read(files).getNotAfter().toInstant();
      return clock.get().plus(WARNING_PERIOD).isBefore(expiry)
          ? Optional.empty()
          : Optional.of(
              Finding.warning(
                  ProblemCode.CERTIFICATE_EXPIRING,
                  ("the certificate %s is valid until %s, after which clients that verify"
                          + " it cannot connect")
                      .formatted(files.file(), expiry),
                  "renew the certificate and replace its files; no restart is needed"));
    } catch (IOException e) {
      return Optional.of(
          Finding.warning(
              ProblemCode.CERTIFICATE_INVALID,
              "the certificate for clients cannot be used at the next start of PostgreSQL: "
                  + e.getMessage(),
              "restore the files that postgres.ssl-cert-file and postgres.ssl-key-file name"));
    }
  }
}
