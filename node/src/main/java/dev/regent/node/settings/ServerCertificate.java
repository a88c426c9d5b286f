package dev.regent.node.settings;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.Pattern;

/** Reads and checks the operator's own server certificate. */
public final class ServerCertificate {
  /** The signature algorithms for which both libpq and pgjdbc support channel binding. */
  private static final Pattern BINDABLE = Pattern.compile("SHA\\d+with(RSA|ECDSA)");

  private ServerCertificate() {}

  /**
   * Reads the first certificate of the file.
   *
   * @throws IOException if the files cannot be used; the message names the file and the reason
   */
  public static X509Certificate read(PostgresSettings.Certificate files) throws IOException {
    for (Path file : List.of(files.file(), files.key())) {
      if (!Files.isReadable(file)) {
        throw new IOException(file + " does not exist, or the node's user cannot read it");
      }
    }
    X509Certificate certificate;
    try (InputStream content = Files.newInputStream(files.file())) {
      certificate =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(content);
    } catch (GeneralSecurityException e) {
      throw new IOException(files.file() + " does not begin with a certificate in PEM format", e);
    }
    if (!BINDABLE.matcher(certificate.getSigAlgName()).matches()) {
      throw new IOException(
          ("%s is signed with %s, but members need a signature with RSA (PKCS #1) or ECDSA"
                  + " to verify each other")
              .formatted(files.file(), certificate.getSigAlgName()));
    }
    return certificate;
  }
}
