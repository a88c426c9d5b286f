package dev.regent.node.addon.pooler.pgbouncer;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A session with PgBouncer's admin console over its Unix socket, where PgBouncer's own system user
 * needs no password. The console supports only the simple query protocol. Not thread-safe.
 *
 * @see <a href="https://www.pgbouncer.org/usage.html#admin-console">PgBouncer's console</a>
 */
final class Console implements Closeable {
  private static final int PROTOCOL = 3 << 16;
  private static final int MAX_MESSAGE_SIZE = 1 << 20;
  private static final String INVALID = "PgBouncer's console sent an invalid message";

  private final SocketChannel channel;
  private final DataInputStream input;

  /** PgBouncer has rejected a command. */
  static final class RejectedException extends IOException {
    RejectedException(String reason) {
      super(reason);
    }
  }

  private Console(SocketChannel channel) {
    this.channel = channel;
    this.input = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel)));
  }

  /** Connects and logs in. */
  static Console open(Path socket, Duration timeout) throws IOException {
    Console console = new Console(SocketChannel.open(UnixDomainSocketAddress.of(socket)));
    try {
      ByteArrayOutputStream login = new ByteArrayOutputStream();
      new DataOutputStream(login).writeInt(PROTOCOL);
      login.writeBytes(text("user\0pgbouncer\0database\0pgbouncer\0"));
      console.withTimeout(
          timeout,
          () -> {
            console.send(new byte[0], login.toByteArray());
            return console.readResult();
          });
      return console;
    } catch (IOException e) {
      console.close();
      throw e;
    }
  }

  /**
   * Runs a command. The session is closed if the result does not arrive in time.
   *
   * @return the column names, followed by the rows
   */
  List<List<String>> execute(String command, Duration timeout) throws IOException {
    return withTimeout(
        timeout,
        () -> {
          send(text("Q"), text(command));
          return readResult();
        });
  }

  /** Sends a command whose result is read later by {@link #awaitResult}. */
  void send(String command) throws IOException {
    send(text("Q"), text(command));
  }

  /** Waits for the result of the command that {@link #send(String)} has sent. */
  void awaitResult(Duration timeout) throws IOException {
    var unused = withTimeout(timeout, this::readResult);
  }

  /** Runs {@code SHOW subject}, and returns each row as a map from column names to values. */
  List<Map<String, String>> show(String subject, Duration timeout) throws IOException {
    List<List<String>> table = execute("SHOW " + subject, timeout);
    List<Map<String, String>> rows = new ArrayList<>();
    for (List<String> values : table.subList(1, table.size())) {
      Map<String, String> row = new HashMap<>();
      for (int i = 0; i < values.size(); i++) {
        row.put(table.getFirst().get(i), values.get(i));
      }
      rows.add(row);
    }
    return rows;
  }

  private interface Call {
    List<List<String>> run() throws IOException;
  }

  private List<List<String>> withTimeout(Duration timeout, Call call) throws IOException {
    CompletableFuture<Void> closer =
        CompletableFuture.runAsync(
            this::close,
            CompletableFuture.delayedExecutor(timeout.toMillis(), TimeUnit.MILLISECONDS));
    try {
      return call.run();
    } catch (ClosedChannelException e) {
      throw new IOException("PgBouncer's console did not answer in time", e);
    } finally {
      closer.cancel(false);
    }
  }

  private void send(byte[] kind, byte[] content) throws IOException {
    ByteBuffer message = ByteBuffer.allocate(kind.length + Integer.BYTES + content.length + 1);
    message.put(kind).putInt(Integer.BYTES + content.length + 1).put(content).put((byte) 0).flip();
    while (message.hasRemaining()) {
      channel.write(message);
    }
  }

  private List<List<String>> readResult() throws IOException {
    return readResult(input);
  }

  /** Reads the messages up to the end of a result. */
  static List<List<String>> readResult(DataInputStream input) throws IOException {
    try {
      return readRows(input);
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new IOException(INVALID, e);
    }
  }

  private static List<List<String>> readRows(DataInputStream input) throws IOException {
    List<List<String>> rows = new ArrayList<>();
    String error = "";
    while (true) {
      int kind = input.read();
      if (kind < 0) {
        throw new IOException(error.isEmpty() ? "PgBouncer closed the console connection" : error);
      }
      int length = input.readInt() - Integer.BYTES;
      if (length < 0 || length > MAX_MESSAGE_SIZE) {
        throw new IOException(INVALID);
      }
      ByteBuffer content = ByteBuffer.wrap(input.readNBytes(length));
      switch (kind) {
        case 'T' -> rows.add(columns(content));
        case 'D' -> rows.add(values(content));
        case 'E' -> error = reason(content);
        case 'Z' -> {
          if (!error.isEmpty()) {
            throw new RejectedException(error);
          }
          return rows;
        }
        case 'R' -> {
          if (content.getInt() != 0) {
            throw new IOException(
                "this port is in use by a PgBouncer that runs as a different operating system user:"
                    + " stop that PgBouncer, or choose another --port");
          }
        }
        default -> {
          // Parameter status messages and notices are not needed.
        }
      }
    }
  }

  private static List<String> columns(ByteBuffer message) {
    // In a RowDescription message, each column name is followed by 18 bytes that are not needed
    // here: table OID, column number, type OID, type size, type modifier and format code.
    int described = 18;
    List<String> names = new ArrayList<>();
    for (int left = message.getShort(); left > 0; left--) {
      names.add(untilZero(message));
      message.get(new byte[described]);
    }
    return names;
  }

  private static List<String> values(ByteBuffer message) {
    List<String> values = new ArrayList<>();
    for (int left = message.getShort(); left > 0; left--) {
      int length = Math.max(0, message.getInt());
      values.add(
          StandardCharsets.UTF_8.decode(message.slice(message.position(), length)).toString());
      message.position(message.position() + length);
    }
    return values;
  }

  private static String reason(ByteBuffer message) {
    String reason = "the command was rejected";
    for (byte field = message.get(); field != 0; field = message.get()) {
      String value = untilZero(message);
      reason = field == 'M' && !value.isBlank() ? value : reason;
    }
    return reason;
  }

  private static String untilZero(ByteBuffer message) {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    for (byte next = message.get(); next != 0; next = message.get()) {
      text.write(next);
    }
    return text.toString(StandardCharsets.UTF_8);
  }

  private static byte[] text(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      // The channel is unusable either way.
    }
  }
}
