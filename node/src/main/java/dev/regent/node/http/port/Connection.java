package dev.regent.node.http.port;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * The connection on which a request arrived.
 *
 * @param from the client's address
 * @param local whether the client is on this machine
 * @param tls the TLS engine, if the connection is encrypted
 */
public record Connection(InetAddress from, boolean local, Optional<SSLEngine> tls) {
  private static final AttributeKey<Connection> KEY =
      AttributeKey.create("connection", Connection.class);

  /** Returns the connection that an {@link HttpPort} attached to the request. */
  public static Connection of(HttpRequest request) {
    return request.getAttribute(KEY).orElseThrow();
  }

  /** Attaches this connection to the request. */
  public HttpRequest mark(HttpRequest request) {
    return request.addAttribute(KEY, this);
  }

  /** Returns the client's {@link #network(InetAddress)}. */
  public InetAddress network() {
    return network(from);
  }

  /**
   * Returns the address that rate limits apply to. For IPv6 this is the /64 prefix, because one
   * client can use any address in it.
   */
  static InetAddress network(InetAddress address) {
    if (address instanceof Inet6Address && !address.isLoopbackAddress()) {
      byte[] bytes = address.getAddress();
      Arrays.fill(bytes, bytes.length / 2, bytes.length, (byte) 0);
      try {
        return InetAddress.getByAddress(bytes);
      } catch (UnknownHostException e) {
        throw new IllegalStateException(e); // Thrown only for an array of the wrong length.
      }
    }
    return address;
  }

  /**
   * Whether the connection is local or encrypted, so that it cannot be read or changed on the
   * network.
   */
  public boolean isPrivate() {
    return local || tls.isPresent();
  }

  /** Returns the client's certificate, which the cluster's certificate authority has signed. */
  public Optional<X509Certificate> certificate() {
    return tls.flatMap(Connection::shown);
  }

  private static Optional<X509Certificate> shown(SSLEngine engine) {
    try {
      Certificate[] chain = engine.getSession().getPeerCertificates();
      return Optional.of((X509Certificate) chain[0]);
    } catch (SSLPeerUnverifiedException e) { // The client presented no certificate.
      return Optional.empty();
    }
  }
}
