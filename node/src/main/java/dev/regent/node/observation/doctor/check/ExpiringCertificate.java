package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.certificates.Credentials;
import dev.regent.node.network.tls.CredentialsFolder;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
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
      Path key = folder.resolve(Credentials.KEY);
      if (Files.getPosixFilePermissions(key).contains(PosixFilePermission.OTHERS_READ)) {
        return List.of(
            Finding.warning(
                ProblemCode.CERTIFICATE_INVALID,
                "every user can read %s, and PostgreSQL does not start with such a key"
                    .formatted(key),
                "run chmod 600 %s, or replace the key with regent certificates".formatted(key)));
      }
      return of(CredentialsFolder.open(folder));
    } catch (IOException | GeneralSecurityException e) {
      return List.of(
          Finding.warning(
              ProblemCode.CERTIFICATE_INVALID,
              "the certificates in %s cannot be used, so this node would not start again: %s"
                  .formatted(folder, Failures.describeRootCause(e)),
              "issue this member's files again with regent certificates, and copy the complete set there"));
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
