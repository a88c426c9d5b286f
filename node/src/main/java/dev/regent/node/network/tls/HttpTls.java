package dev.regent.node.network.tls;

import dev.regent.node.certificates.Credentials;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * TLS for the HTTP API and the web UI. A client certificate is optional. The server's certificate
 * must be valid for the server's address.
 */
public record HttpTls(CredentialsFolder credentials) {

  /** Creates an engine for an incoming connection. */
  public SSLEngine server() {
    SSLEngine engine = new LimitedEngine(context().createSSLEngine());
    engine.setUseClientMode(false);
    engine.setWantClientAuth(true);
    engine.setEnabledProtocols(new String[] {MemberKey.PROTOCOL});
    return engine;
  }

  /**
   * Creates a TLS context with the current credentials. A client that uses it must verify the
   * server's host name itself.
   */
  public SSLContext context() {
    Credentials now = credentials.current();
    return MemberKey.context(now, now.authority());
  }
}
