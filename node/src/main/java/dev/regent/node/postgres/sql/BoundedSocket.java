package dev.regent.node.postgres.sql;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Field;
import java.net.Socket;
import java.net.SocketException;
import java.sql.Connection;
import java.sql.SQLException;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.PGStream;
import org.postgresql.core.QueryExecutorBase;

/**
 * Puts {@link BoundedReplies} between the driver and a TCP or TLS socket. It has the methods that
 * the driver calls after the login.
 */
final class BoundedSocket extends Socket {
  private final Socket socket;
  private final InputStream input;

  private BoundedSocket(Socket socket) throws IOException {
    this.socket = socket;
    this.input = new BoundedReplies(socket.getInputStream());
  }

  /**
   * Replaces the socket of an idle connection. A socket factory cannot do that, because the driver
   * adds TLS above the factory's socket.
   */
  static void install(Connection connection) throws SQLException, IOException {
    PGStream stream;
    try {
      Field field = QueryExecutorBase.class.getDeclaredField("pgStream");
      field.setAccessible(true);
      stream = (PGStream) field.get(connection.unwrap(BaseConnection.class).getQueryExecutor());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of the JDBC driver is not supported", e);
    }
    stream.changeSocket(new BoundedSocket(stream.getSocket()));
    // The driver ignores the timeouts of a new socket until the timeout is set again.
    stream.setNetworkTimeout(stream.getNetworkTimeout());
  }

  @Override
  public InputStream getInputStream() {
    return input;
  }

  @Override
  public OutputStream getOutputStream() throws IOException {
    return socket.getOutputStream();
  }

  @Override
  public void setSoTimeout(int millis) throws SocketException {
    socket.setSoTimeout(millis);
  }

  @Override
  public int getSoTimeout() throws SocketException {
    return socket.getSoTimeout();
  }

  @Override
  public void setTcpNoDelay(boolean on) throws SocketException {
    socket.setTcpNoDelay(on);
  }

  @Override
  public int getSendBufferSize() throws SocketException {
    return socket.getSendBufferSize();
  }

  @Override
  public boolean isClosed() {
    return socket.isClosed();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
