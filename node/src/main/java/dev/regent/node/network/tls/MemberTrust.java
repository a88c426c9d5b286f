package dev.regent.node.network.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Accepts a peer if the cluster's certificate authority signed its certificate and the name in the
 * certificate is allowed on this connection.
 */
final class MemberTrust extends X509ExtendedTrustManager {
  private final X509ExtendedTrustManager authority;
  private final Function<String, Optional<String>> objection;
  private final RejectedCertificates rejected;

  /**
   * Creates the trust manager for one connection.
   *
   * @param objection returns the reason to reject a certificate with this name, or empty to accept
   *     it
   */
  MemberTrust(
      X509ExtendedTrustManager authority,
      Function<String, Optional<String>> objection,
      RejectedCertificates rejected) {
    this.authority = authority;
    this.objection = objection;
    this.rejected = rejected;
  }

  /** Calls one of the check methods of the authority's trust manager. */
  private interface Check {
    void run() throws CertificateException;
  }

  private void check(X509Certificate[] chain, Check byAuthority) throws CertificateException {
    String name = CertificateName.of(chain[0]).toString();
    try {
      byAuthority.run();
      Optional<String> reason = objection.apply(name);
      if (reason.isPresent()) {
        throw new CertificateException(reason.get());
      }
    } catch (CertificateException e) {
      rejected.log(name, e);
      throw e;
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain, () -> authority.checkClientTrusted(chain, type, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain, () -> authority.checkServerTrusted(chain, type, engine));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, () -> authority.checkClientTrusted(chain, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, () -> authority.checkServerTrusted(chain, type, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, () -> authority.checkClientTrusted(chain, type));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, () -> authority.checkServerTrusted(chain, type));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authority.getAcceptedIssuers();
  }
}
