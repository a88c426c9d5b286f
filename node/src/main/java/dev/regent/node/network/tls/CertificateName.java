package dev.regent.node.network.tls;

import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.TreeMap;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/**
 * The subject of a certificate: {@code CN=NAME} for a member, or {@code OU=operator, CN=NAME} for a
 * person or program that may run commands but cannot vote.
 */
public record CertificateName(String name, boolean isOperator) {

  /** Reads the subject of a certificate. This does not verify the certificate. */
  public static CertificateName of(X509Certificate certificate) {
    Map<String, String> parts = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    try {
      for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        parts.put(part.getType(), part.getValue().toString());
      }
    } catch (InvalidNameException e) {
      return new CertificateName("", false);
    }
    return new CertificateName(
        parts.getOrDefault("CN", ""), parts.getOrDefault("OU", "").equals("operator"));
  }

  /** Prefixes an operator's name, so that it never matches a member of the same name. */
  @Override
  public String toString() {
    return isOperator ? "operator " + name : name;
  }
}
