package dev.regent.node.postgres.sql;

import java.net.InetAddress;
import java.net.Socket;
import javax.net.SocketFactory;

/** A factory for the JDBC driver, which calls only {@code createSocket()} without arguments. */
abstract class DriverSocketFactory extends SocketFactory {
  @Override
  public Socket createSocket(String host, int port) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress from, int fromPort) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress from, int fromPort) {
    throw new UnsupportedOperationException();
  }
}
