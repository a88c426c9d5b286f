package dev.regent.node.certificates;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes certificates and private keys in PEM format (RFC 7468). Reading blocks. */
public final class Pem {
  /** Only the first header is tried, because trying each one would take quadratic time. */
  private static final Pattern KEY =
      Pattern.compile(
          "\\A(?>.*?-----BEGIN PRIVATE KEY-----)(.*?)-----END PRIVATE KEY-----", Pattern.DOTALL);

  private static final int LINE = 64;

  private Pem() {}

  /** Reads all certificates in a file. Throws if there is none. */
  public static List<X509Certificate> certificates(Path file)
      throws IOException, GeneralSecurityException {
    List<X509Certificate> certificates;
    try {
      certificates =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(Files.readAllBytes(file)))
              .stream()
              .map(X509Certificate.class::cast)
              .toList();
    } catch (CertificateException e) {
      // The message omits the cause, because reports show only the root cause, which names no file.
      throw new CertificateException(file + " is damaged: " + e.getMessage());
    }
    if (certificates.isEmpty()) {
      throw new CertificateException(file + " does not contain a certificate");
    }
    return certificates;
  }

  /**
   * Reads an unencrypted PKCS #8 private key.
   *
   * @param algorithm the algorithm of the matching public key
   */
  public static PrivateKey privateKey(Path file, String algorithm)
      throws IOException, GeneralSecurityException {
    Matcher key = KEY.matcher(Files.readString(file, StandardCharsets.US_ASCII));
    if (!key.find()) {
      throw new CertificateException(file + " does not contain an unencrypted PKCS #8 private key");
    }
    try {
      return KeyFactory.getInstance(algorithm)
          .generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(key.group(1))));
    } catch (IllegalArgumentException e) {
      throw new CertificateException(file + " is damaged: its private key is not valid Base64", e);
    }
  }

  static String text(X509Certificate certificate) throws GeneralSecurityException {
    return text("CERTIFICATE", certificate.getEncoded());
  }

  static String text(PrivateKey key) {
    return text("PRIVATE KEY", key.getEncoded());
  }

  private static String text(String label, byte[] content) {
    String lines =
        Base64.getMimeEncoder(LINE, "\n".getBytes(StandardCharsets.US_ASCII))
            .encodeToString(content);
    return "-----BEGIN %s-----%n%s%n-----END %s-----%n".formatted(label, lines, label);
  }
}
