package dev.regent.node.addon.pooler.filter;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * A PostgreSQL client that sends exactly the bytes it is given, which pgjdbc does not: it splits
 * statements itself and requires UTF-8. Each character of a string is one byte.
 */
final class WireClient implements Closeable {
  /** The rows and the error's fields of the responses up to a ReadyForQuery message. */
  record Answer(List<String> rows, String error) {
    boolean isRejected() {
      return error.contains("\0C0A000\0") && error.contains("needs a session");
    }
  }

  private final SocketChannel channel;
  private final DataInputStream in;
  private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();

  WireClient(SocketAddress address) throws IOException {
    channel = SocketChannel.open(address);
    in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel)));
    try {
      add(
          "",
          "\0\3\0\0user\0app\0options\0-c synchronous_commit=off -c backslash_quote=on"
              + " -c escape_string_warning=off\0\0");
      String error = answer().error();
      if (!error.isEmpty()) {
        throw new IOException(error);
      }
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /** Queues a message until the next {@link #answer}. */
  WireClient add(String type, String content) {
    unsent.writeBytes(type.getBytes(ISO_8859_1));
    unsent.writeBytes(ByteBuffer.allocate(4).putInt(4 + content.length()).array());
    unsent.writeBytes(content.getBytes(ISO_8859_1));
    return this;
  }

  WireClient query(String sql) {
    return add("Q", sql + "\0");
  }

  /** Queues a statement in the extended protocol, without a Sync message. */
  WireClient execute(String sql, String... parameters) {
    StringBuilder bind = new StringBuilder("\0\0\0\0\0").append((char) parameters.length);
    for (String parameter : parameters) {
      bind.append("\0\0\0").append((char) parameter.length()).append(parameter);
    }
    return add("P", "\0" + sql + "\0\0\0").add("B", bind + "\0\0").add("E", "\0\0\0\0\0");
  }

  WireClient sync() {
    return add("S", "");
  }

  Answer answer() throws IOException {
    unsent.writeTo(Channels.newOutputStream(channel));
    unsent.reset();
    List<String> rows = new ArrayList<>();
    String error = "";
    while (true) {
      int type = in.readUnsignedByte();
      String content = new String(in.readNBytes(in.readInt() - 4), ISO_8859_1);
      if (type == 'Z') {
        return new Answer(rows, error);
      } else if (type == 'D') {
        rows.add(content);
      } else if (type == 'E') {
        error = content;
      } else if (type == 'R' && !content.equals("\0\0\0\0")) {
        throw new IOException("the server asks for a password");
      }
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
