package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.certificates.Credentials;
import dev.regent.node.certificates.SpareCredentials;
import dev.regent.node.network.tls.CredentialsFolder;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.Tls;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;

/**
 * Finds a certificate that expires soon, or certificate files that cannot be used. Each check reads
 * the files again, because they may have changed.
 */
public record ExpiringCertificate(Tls tls) implements Check {
  @Override
  public List<Finding> findings() {
    try {
      CredentialsFolder credentials = CredentialsFolder.open(tls.folder());
      Path key = tls.folder().resolve(Credentials.KEY);
      return Credentials.isKeyPrivate(tls.folder())
          ? of(credentials)
          : invalid(
              "other users have access to " + key,
              "run chmod 600 %s, or replace the key with regent certificates".formatted(key));
    } catch (IOException | GeneralSecurityException e) {
      return invalid(
          Failures.describeRootCause(e),
          "issue this member's files again with regent certificates, and copy the complete set there");
    }
  }

  private List<Finding> invalid(String reason, String remedy) {
    String outcome =
        SpareCredentials.folderInUse(tls).equals(tls.folder())
            ? "this node would not start again"
            : "this member uses its copy in " + tls.spare();
    return List.of(
        Finding.warning(
            ProblemCode.CERTIFICATE_INVALID,
            "the certificates in %s cannot be used, so %s: %s"
                .formatted(tls.folder(), outcome, reason),
            remedy));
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
