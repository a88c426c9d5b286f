package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.network.tls.CredentialsFolder;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;

/**
 * Finds a certificate that expires soon, or certificate files that cannot be used.
 *
 * @param folder the directory of the certificate files. Each check reads it again, because the
 *     files may have changed
 */
public record ExpiringCertificate(Path folder) implements Check {
  @Override
  public List<Finding> findings() {
    try {
      return of(CredentialsFolder.open(folder));
    } catch (IOException | GeneralSecurityException e) {
      return List.of(
          Finding.warning(
              ProblemCode.CERTIFICATE_INVALID,
              "the certificates in %s cannot be used, so this node would not start again: %s"
                  .formatted(folder, Failures.describeRootCause(e)),
              "copy this member's complete set of files there again, as regent certificates wrote it"));
    }
  }

  /** Returns a finding if the certificate that is in use expires soon. */
  public static List<Finding> of(CredentialsFolder credentials) {
    return credentials.warnings().stream()
        .map(
            warning ->
                Finding.warning(
                    ProblemCode.CERTIFICATE_EXPIRING,
                    warning,
                    "issue new certificates with regent certificates and copy them to the"
                        + " members; no restart is needed"))
        .toList();
  }
}
