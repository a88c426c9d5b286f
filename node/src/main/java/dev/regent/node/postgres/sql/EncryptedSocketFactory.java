package dev.regent.node.postgres.sql;

import java.io.IOException;
import java.net.Socket;
import java.util.Properties;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.postgresql.ssl.LibPQFactory;
import org.postgresql.util.PSQLException;

/**
 * Creates TLS sockets for the JDBC driver, which instantiates this class by name. The sockets
 * disable AES-256-GCM so that PostgreSQL picks ChaCha20. Without the JVM's C2 compiler, AES reaches
 * only 36 MB/s while ChaCha20 reaches 160 MB/s, so AES would slow down a clone.
 */
public final class EncryptedSocketFactory extends LibPQFactory {
  private static final String SLOW = "TLS_AES_256_GCM_SHA384";

  /** Called by the driver with its properties. */
  public EncryptedSocketFactory(Properties properties) throws PSQLException {
    super(properties);
  }

  @Override
  public Socket createSocket(Socket socket, String host, int port, boolean autoClose)
      throws IOException {
    SSLSocket encrypted = (SSLSocket) super.createSocket(socket, host, port, autoClose);
    encrypted.setEnabledCipherSuites(
        Stream.of(encrypted.getEnabledCipherSuites())
            .filter(cipher -> !cipher.equals(SLOW))
            .toArray(String[]::new));
    return encrypted;
  }
}
