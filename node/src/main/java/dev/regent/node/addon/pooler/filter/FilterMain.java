package dev.regent.node.addon.pooler.filter;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The filter's process. It accepts PgBouncer's server connections on a Unix socket and forwards
 * each to the primary. Like PgBouncer, it keeps running while {@code regent pooler} restarts, so
 * that a package upgrade interrupts no transaction.
 */
public final class FilterMain {
  /** The filter exits when it receives this value in place of a startup packet's length. */
  public static final int EXIT = 0;

  private static final int BACKLOG = 1024;
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

  private final Path folder;
  private String lastError = "";

  private FilterMain(Path folder) {
    this.folder = folder;
  }

  /** Runs the filter. The only argument is the directory with its settings and its socket. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    new FilterMain(Path.of(arguments[0])).run();
  }

  private void run() throws IOException, InterruptedException {
    warmUp();
    Path socket = folder.resolve(FilterSettings.SOCKET);
    Files.deleteIfExists(socket);
    try (ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      listener.bind(UnixDomainSocketAddress.of(socket), BACKLOG);
      while (true) {
        try {
          SocketChannel pooler = listener.accept();
          // Platform threads add less latency, and PgBouncer opens only a few connections.
          Thread.ofPlatform().daemon().start(() -> serve(pooler));
        } catch (IOException e) { // The process may have run out of file descriptors.
          log("cannot accept a connection: " + e.getMessage());
          Thread.sleep(RETRY_INTERVAL);
        }
      }
    }
  }

  /**
   * Opens and closes one server connection, because a JVM's first TLS handshake can take longer
   * than PgBouncer waits for a login.
   */
  private void warmUp() {
    try (ServerConnection server = ServerConnection.open(FilterSettings.read(folder))) {
      server.stream().close();
    } catch (IOException e) {
      // The first real connection reports the cause.
    }
  }

  private void serve(SocketChannel pooler) {
    try (pooler) {
      DataInputStream requests = new DataInputStream(Channels.newInputStream(pooler));
      int length = requests.readInt();
      if (length == EXIT) {
        Runtime.getRuntime().halt(0);
      }
      forward(pooler, requests, StartupPacket.read(length, requests));
    } catch (EOFException e) {
      // regent pooler connects without sending anything to see whether the filter runs.
    } catch (IOException e) {
      // No error is sent, because PgBouncer would pass it on to waiting clients instead of
      // retrying.
      log(String.valueOf(e.getMessage()));
    }
  }

  private void forward(SocketChannel pooler, InputStream requests, byte[] startup)
      throws IOException {
    FilterSettings settings = FilterSettings.read(folder);
    try (ServerConnection server = ServerConnection.open(settings)) {
      log("");
      OutputStream toServer = server.stream().getOutputStream();
      int length = Integer.BYTES + startup.length;
      toServer.write(ByteBuffer.allocate(length).putInt(length).put(startup).array());
      SessionDialect session = new SessionDialect();
      MessageRelay responses =
          new MessageRelay(
              server.stream().getInputStream(), Channels.newOutputStream(pooler), session);
      Thread.ofPlatform().daemon().start(() -> runThenClose(responses::copyResponses, pooler));
      boolean hasOwnSession =
          StartupPacket.isReplication(startup)
              || settings.sessionUsers().contains(StartupPacket.user(startup));
      runThenClose(
          hasOwnSession
              ? () -> requests.transferTo(toServer)
              : () ->
                  new MessageRelay(requests, toServer, session).copyRequests(settings.allowed()),
          server);
    }
  }

  private interface Copy {
    void run() throws IOException;
  }

  private void runThenClose(Copy copy, Closeable destination) {
    try (destination) {
      copy.run();
    } catch (MessageRelay.RejectedException e) {
      log(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      // One side has disconnected, and PgBouncer logs that.
    }
  }

  /**
   * Logs an error unless it is the same as the previous error. After a call with an empty string,
   * the same error is logged again.
   */
  private synchronized void log(String error) {
    if (!error.isEmpty() && !error.equals(lastError)) {
      System.err.println("statement filter: " + error);
    }
    lastError = error;
  }
}
