package dev.regent.node.fencing;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import jdk.net.ExtendedSocketOptions;

/** Echoes each byte. It replaces PostgreSQL in a network namespace. */
final class EchoServer {
  /** This byte is echoed after half a second. */
  static final int SLOW = 2;

  /** This byte is echoed, and then the server closes its socket, as an exiting process does. */
  static final int LAST = 3;

  private EchoServer() {}

  /** The only argument is the port. */
  public static void main(String[] arguments) throws IOException {
    try (ServerSocket server = new ServerSocket(Integer.parseInt(arguments[0]))) {
      System.out.println("listening");
      while (true) {
        Socket client = server.accept();
        Thread.ofVirtual().start(() -> echo(client));
      }
    }
  }

  private static void echo(Socket client) {
    try (client) {
      client.setTcpNoDelay(true);
      client.setKeepAlive(true);
      client.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, 1);
      client.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, 1);
      for (int read = client.getInputStream().read();
          read >= 0;
          read = client.getInputStream().read()) {
        Thread.sleep(read == SLOW ? 500 : 0);
        client.getOutputStream().write(read);
        if (read == LAST) {
          return;
        }
      }
    } catch (IOException | InterruptedException e) {
      // The fence has closed the connection.
    }
  }
}
