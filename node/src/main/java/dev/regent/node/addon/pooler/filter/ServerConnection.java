package dev.regent.node.addon.pooler.filter;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import jdk.net.ExtendedSocketOptions;

/**
 * A connection to PostgreSQL, encrypted and verified as PgBouncer's {@code server_tls_sslmode}
 * specifies.
 *
 * @param stream the socket to read and write, which is {@code tcp} itself without TLS
 */
record ServerConnection(Socket tcp, Socket stream) implements Closeable {
  private static final int CONNECT_TIMEOUT_MILLIS = 2000;
  private static final int HANDSHAKE_TIMEOUT_MILLIS = 10_000;
  private static final int SSL_REQUEST = 80877103;
  private static final Set<String> UNENCRYPTED = Set.of("disable", "allow");
  private static final Set<String> UNVERIFIED = Set.of("prefer", "require");

  static ServerConnection open(FilterSettings settings) throws IOException {
    Socket tcp = new Socket();
    try {
      tcp.setTcpNoDelay(true);
      tcp.setKeepAlive(true);
      set(tcp, ExtendedSocketOptions.TCP_KEEPIDLE, settings.keepalive().idle());
      set(tcp, ExtendedSocketOptions.TCP_KEEPINTERVAL, settings.keepalive().interval());
      set(tcp, ExtendedSocketOptions.TCP_KEEPCOUNT, settings.keepalive().count());
      tcp.connect(
          new InetSocketAddress(settings.address(), settings.port()), CONNECT_TIMEOUT_MILLIS);
      tcp.setSoTimeout(HANDSHAKE_TIMEOUT_MILLIS);
      Socket stream = UNENCRYPTED.contains(settings.sslMode()) ? tcp : negotiate(tcp, settings);
      stream.setSoTimeout(0);
      return new ServerConnection(tcp, stream);
    } catch (IOException | GeneralSecurityException e) {
      tcp.close();
      throw new IOException(
          "cannot connect to %s port %d: %s"
              .formatted(settings.host(), settings.port(), e.getMessage()),
          e);
    }
  }

  private static void set(Socket socket, SocketOption<Integer> option, int value)
      throws IOException {
    if (value > 0) {
      socket.setOption(option, value);
    }
  }

  private static Socket negotiate(Socket tcp, FilterSettings settings)
      throws IOException, GeneralSecurityException {
    tcp.getOutputStream()
        .write(ByteBuffer.allocate(Long.BYTES).putInt(Long.BYTES).putInt(SSL_REQUEST).array());
    int answer = tcp.getInputStream().read();
    if (answer == 'N' && settings.sslMode().equals("prefer")) {
      return tcp;
    }
    if (answer != 'S') {
      throw new IOException(
          answer == 'N' ? "the server does not support TLS" : "the server rejected the connection");
    }
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust(settings), null);
    SSLSocket encrypted =
        (SSLSocket)
            context.getSocketFactory().createSocket(tcp, settings.host(), settings.port(), true);
    if (!UNVERIFIED.contains(settings.sslMode()) && !settings.sslMode().equals("verify-ca")) {
      SSLParameters parameters = encrypted.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      encrypted.setSSLParameters(parameters);
    }
    encrypted.startHandshake();
    return encrypted;
  }

  private static TrustManager[] trust(FilterSettings settings)
      throws IOException, GeneralSecurityException {
    if (UNVERIFIED.contains(settings.sslMode())) {
      return new TrustManager[] {new AnyServer()};
    }
    KeyStore authorities = null;
    if (!settings.authority().isEmpty()) {
      authorities = KeyStore.getInstance(KeyStore.getDefaultType());
      authorities.load(null, null);
      try (InputStream file = Files.newInputStream(Path.of(settings.authority()))) {
        for (Certificate each :
            CertificateFactory.getInstance("X.509").generateCertificates(file)) {
          authorities.setCertificateEntry("authority-" + authorities.size(), each);
        }
      }
    }
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(authorities);
    return factory.getTrustManagers();
  }

  /** Accepts every certificate, as the modes {@code prefer} and {@code require} specify. */
  private static final class AnyServer implements X509TrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String algorithm) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String algorithm) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }

  /**
   * Closes only the TCP socket. Closing the TLS socket would block if the server no longer
   * responds.
   */
  @Override
  public void close() throws IOException {
    tcp.close();
  }
}
