package dev.regent.node.certificates;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A member's private key and certificate, and the certificate authority that it trusts.
 *
 * @param chain the member's certificate, followed by any intermediate certificates
 * @param authority accepts certificates that the cluster's certificate authority has signed
 */
public record Credentials(
    List<X509Certificate> chain, PrivateKey key, X509ExtendedTrustManager authority) {
  /** The name of the CA certificate file. */
  public static final String AUTHORITY = "authority.crt";

  /** The name of the member's certificate file. */
  public static final String CERTIFICATE = "member.crt";

  /** The name of the member's private key file. */
  public static final String KEY = "member.key";

  public static final List<String> FILES = List.of(AUTHORITY, CERTIFICATE, KEY);

  public Credentials {
    chain = List.copyOf(chain);
  }

  /**
   * Returns a fingerprint that changes when a file is replaced, modified or given other
   * permissions.
   */
  public static List<Object> versions(Path folder) throws IOException {
    List<Object> versions = new ArrayList<>();
    for (String file : FILES) {
      versions.add(Files.readAttributes(folder.resolve(file), "unix:ino,ctime,size"));
    }
    return versions;
  }

  /** Whether PostgreSQL accepts the key's mode: at most 600, or 640 if root owns the file. */
  public static boolean isKeyPrivate(Path folder) throws IOException {
    Map<String, Object> key = Files.readAttributes(folder.resolve(KEY), "unix:mode,uid");
    int forbidden = Integer.valueOf(0).equals(key.get("uid")) ? 0b011_111 : 0b111_111;
    return key.get("mode") instanceof Integer mode && (mode & forbidden) == 0;
  }

  /**
   * Reads {@code authority.crt}, {@code member.crt} and {@code member.key}. Checks that the key
   * matches the certificate and that the certificate authority signed it. Blocks.
   */
  public static Credentials read(Path folder) throws IOException, GeneralSecurityException {
    List<X509Certificate> chain = Pem.certificates(folder.resolve(CERTIFICATE));
    PrivateKey key =
        Pem.privateKey(folder.resolve(KEY), chain.getFirst().getPublicKey().getAlgorithm());
    if (!fits(key, chain.getFirst())) {
      throw new CertificateException(
          "%s is not the key of %s".formatted(folder.resolve(KEY), CERTIFICATE));
    }
    X509ExtendedTrustManager authority = trust(Pem.certificates(folder.resolve(AUTHORITY)));
    authority.checkClientTrusted(
        chain.toArray(X509Certificate[]::new), chain.getFirst().getPublicKey().getAlgorithm());
    return new Credentials(chain, key, authority);
  }

  /** Returns the earliest expiry time in the certificate chain. */
  public Instant expire() {
    return chain.stream()
        .map(each -> each.getNotAfter().toInstant())
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  /** Returns a hash of each trusted authority's public key, which a renewal does not change. */
  public List<String> authorityFingerprints() {
    return Stream.of(authority.getAcceptedIssuers())
        .map(each -> "%08x".formatted(Arrays.hashCode(each.getPublicKey().getEncoded())))
        .toList();
  }

  /** Whether the certificate is valid for connections to this host. */
  public boolean isFor(String host) throws CertificateParsingException, UnknownHostException {
    String sought = host.contains(":") ? InetAddress.getByName(host).getHostAddress() : host;
    Collection<List<?>> names = chain.getFirst().getSubjectAlternativeNames();
    return names != null
        && names.stream().map(name -> String.valueOf(name.get(1))).anyMatch(it -> fits(it, sought));
  }

  /** Whether a name in the certificate matches the host. A wildcard matches one DNS label. */
  private static boolean fits(String name, String host) {
    return name.startsWith("*.")
        ? host.replaceFirst("^[^.]+", "*").equalsIgnoreCase(name)
        : host.equalsIgnoreCase(name);
  }

  private static boolean fits(PrivateKey key, X509Certificate certificate)
      throws GeneralSecurityException {
    String algorithm = key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA";
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    byte[] signed = signature.sign();
    signature.initVerify(certificate.getPublicKey());
    return signature.verify(signed);
  }

  private static X509ExtendedTrustManager trust(List<X509Certificate> authorities)
      throws IOException, GeneralSecurityException {
    KeyStore anchors = KeyStore.getInstance(KeyStore.getDefaultType());
    anchors.load(null, null);
    for (X509Certificate each : authorities) {
      anchors.setCertificateEntry(each.getSerialNumber().toString(), each);
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(anchors);
    return Stream.of(factory.getTrustManagers())
        .filter(X509ExtendedTrustManager.class::isInstance)
        .map(X509ExtendedTrustManager.class::cast)
        .findFirst()
        .orElseThrow();
  }
}
