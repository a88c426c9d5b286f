package dev.regent.node.postgres.sql;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;

/** Connects the JDBC driver to a Unix-domain socket. The driver instantiates this class by name. */
public final class LocalSocketFactory extends DriverSocketFactory {
  private final Path file;

  /** Connects to this socket file, and ignores the driver's host and port. */
  public LocalSocketFactory(String file) {
    this.file = Path.of(file);
  }

  @Override
  public Socket createSocket() throws IOException {
    return new LocalSocket(file, BoundedReplies::new);
  }
}
