package dev.regent.node.fencing;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;

/** Echoes each byte. It replaces PostgreSQL in a network namespace. */
final class EchoServer {
  /** This byte is echoed after half a second. */
  static final int SLOW = 2;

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
      for (int read = client.getInputStream().read();
          read >= 0;
          read = client.getInputStream().read()) {
        Thread.sleep(read == SLOW ? 500 : 0);
        client.getOutputStream().write(read);
      }
    } catch (IOException | InterruptedException e) {
      // The fence has closed the connection.
    }
  }
}
