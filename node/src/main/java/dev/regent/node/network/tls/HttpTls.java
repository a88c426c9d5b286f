package dev.regent.node.network.tls;

import dev.regent.node.certificates.Credentials;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;

/**
 * TLS for the HTTP API and the web UI. A client certificate is optional. The server's certificate
 * must be valid for the server's address.
 */
public record HttpTls(CredentialsFolder credentials) {
  private static final String PROTOCOL = "TLSv1.3";

  /** Creates an engine for an incoming connection. */
  public SSLEngine server() {
    SSLEngine engine = new LimitedEngine(context().createSSLEngine());
    engine.setUseClientMode(false);
    engine.setWantClientAuth(true);
    engine.setEnabledProtocols(new String[] {PROTOCOL});
    return engine;
  }

  /**
   * Creates a TLS context with the current credentials. A client that uses it must verify the
   * server's host name itself.
   */
  public SSLContext context() {
    Credentials now = credentials.current();
    try {
      SSLContext context = SSLContext.getInstance(PROTOCOL);
      context.init(
          new KeyManager[] {new MemberKey(now)}, new TrustManager[] {now.authority()}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
