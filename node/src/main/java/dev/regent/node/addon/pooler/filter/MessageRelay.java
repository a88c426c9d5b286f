package dev.regent.node.addon.pooler.filter;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Copies the protocol messages of one direction of a connection.
 *
 * <p>A rejected statement is replaced with a string constant, which is a syntax error. PostgreSQL
 * therefore executes nothing of that message, aborts the transaction and answers in the right
 * order, even in a pipeline. The relay for the opposite direction then replaces the syntax error
 * with an error that explains the rejection.
 */
final class MessageRelay {
  private static final int BUFFER_SIZE = 16 * 1024;

  /**
   * The maximum length in bytes of a statement that can be replaced. A longer statement is
   * forwarded in chunks while it is still being checked.
   */
  static final int MAX_REPLACEABLE = 256 * 1024;

  private static final String MARKER = "regent pooler rejected: ";
  private static final Pattern MARKED =
      Pattern.compile("\0C42601\0.*'" + MARKER + "([\\w. ()]+)'", Pattern.DOTALL);

  private final DataInputStream in;
  private final DataOutputStream out;
  private final byte[] buffer = new byte[BUFFER_SIZE];

  MessageRelay(InputStream from, OutputStream to) {
    out = new DataOutputStream(new BufferedOutputStream(to, BUFFER_SIZE));
    in = new DataInputStream(new BufferedInputStream(new Flushing(from, out), BUFFER_SIZE));
  }

  /**
   * Flushes the output before each read, because the peer may send nothing more until the buffered
   * output has been delivered and answered.
   */
  private static final class Flushing extends InputStream {
    private final InputStream from;
    private final OutputStream out;

    Flushing(InputStream from, OutputStream out) {
      this.from = from;
      this.out = out;
    }

    @Override
    public int read() throws IOException {
      out.flush();
      return from.read();
    }

    @Override
    public int read(byte[] to, int offset, int length) throws IOException {
      out.flush();
      return from.read(to, offset, length);
    }
  }

  /**
   * Thrown if a rejected statement is too long to be replaced. Part of it may already have been
   * forwarded, so the connection must be closed before PostgreSQL receives the rest.
   */
  static final class RejectedException extends IOException {
    private static final long serialVersionUID = 1;

    RejectedException(String statement) {
      super(
          "closing a client connection, because %s needs a session: connect that application through regent proxy"
              .formatted(statement));
    }
  }

  /** Copies a client's messages until the client closes the connection. */
  void copyRequests(Set<String> allowed) throws IOException {
    for (int type = in.read(); type >= 0; type = in.read()) {
      int length = readLength();
      if (type == 'Q' || type == 'P') {
        new Statement(type, length).forward(allowed);
      } else {
        copy(type, length);
      }
    }
  }

  /** Copies the server's messages until the server closes the connection. */
  void copyResponses() throws IOException {
    for (int type = in.read(); type >= 0; type = in.read()) {
      int length = readLength();
      if (type == 'E' && length <= BUFFER_SIZE) {
        String fields = new String(read(length), ISO_8859_1);
        Matcher marked = MARKED.matcher(fields);
        write(type, marked.find() ? rejection(marked.group(1)) : fields);
      } else {
        copy(type, length);
      }
    }
  }

  /** The fields of an ErrorResponse with the SQLSTATE feature_not_supported. */
  private static String rejection(String statement) {
    return "SERROR\0VERROR\0C0A000\0M"
        + statement
        + " needs a session, but regent pooler resets the session after every transaction\0"
        + "H"
        + hint(statement)
        + "\0\0";
  }

  private static String hint(String statement) {
    String alternative;
    if (statement.startsWith("pg_")) {
      alternative = statement.replace("advisory_", "advisory_xact_");
    } else if (statement.equals("SET SESSION CHARACTERISTICS")) {
      alternative = "SET TRANSACTION";
    } else if (statement.startsWith("SET")) {
      alternative = "SET LOCAL";
    } else {
      return "Connect through regent proxy.";
    }
    return "Use %s in a transaction, or connect through regent proxy.".formatted(alternative);
  }

  /** Reads the length of a message's content. */
  private int readLength() throws IOException {
    int length = in.readInt() - Integer.BYTES;
    if (length < 0) {
      throw new IOException("invalid message length");
    }
    return length;
  }

  private byte[] read(int length) throws IOException {
    byte[] content = new byte[length];
    in.readFully(content);
    return content;
  }

  private void writeHeader(int type, int length) throws IOException {
    out.write(type);
    out.writeInt(Integer.BYTES + length);
  }

  private void write(int type, String content) throws IOException {
    writeHeader(type, content.length());
    out.write(content.getBytes(ISO_8859_1));
  }

  private void copy(int type, int length) throws IOException {
    writeHeader(type, length);
    copyContent(length);
  }

  private void copyContent(int length) throws IOException {
    for (int left = length; left > 0; ) {
      int count = in.read(buffer, 0, Math.min(left, buffer.length));
      if (count < 0) {
        throw new EOFException();
      }
      out.write(buffer, 0, count);
      left -= count;
    }
  }

  /**
   * A Query or Parse message, read in chunks. Each chunk is held back until the check needs the
   * next chunk. The last chunk is sent only after the check has passed, so PostgreSQL cannot
   * execute an unchecked message.
   */
  private final class Statement implements SqlTokens.Source {
    private final int type;
    private final int length;
    private byte[] chunk;
    private int position;
    private int unread;
    private boolean isHeaderSent;

    Statement(int type, int length) throws IOException {
      this.type = type;
      this.length = length;
      chunk = read(Math.min(length, MAX_REPLACEABLE));
      unread = length - chunk.length;
    }

    void forward(Set<String> allowed) throws IOException {
      while (type == 'P' && next() != 0) {
        // A Parse message begins with the name of the prepared statement.
      }
      int start = position;
      Optional<String> found =
          SessionStatements.findIn(this, allowed).map(it -> it.replaceAll("[^\\w. ()]", "_"));
      if (found.isEmpty()) {
        sendChunk();
        copyContent(unread);
      } else if (length > MAX_REPLACEABLE) {
        throw new RejectedException(found.get());
      } else {
        String content = new String(chunk, ISO_8859_1);
        int end = content.indexOf('\0', start);
        write(
            type,
            "%s'%s%s'%s"
                .formatted(
                    content.substring(0, start),
                    MARKER,
                    found.get(),
                    end < 0 ? "" : content.substring(end)));
      }
    }

    @Override
    public int next() throws IOException {
      if (position == chunk.length) {
        if (unread == 0) {
          return 0;
        }
        sendChunk();
        chunk = read(Math.min(unread, MAX_REPLACEABLE));
        unread -= chunk.length;
        position = 0;
      }
      return Byte.toUnsignedInt(chunk[position++]);
    }

    private void sendChunk() throws IOException {
      if (!isHeaderSent) {
        writeHeader(type, length);
        isHeaderSent = true;
      }
      out.write(chunk);
    }
  }
}
