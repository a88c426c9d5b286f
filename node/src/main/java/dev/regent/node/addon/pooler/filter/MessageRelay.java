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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Copies the protocol messages of one direction of a connection. It checks each statement, and
 * reports both directions to the connection's {@link SessionDialect}.
 */
final class MessageRelay {
  private static final int BUFFER_SIZE = 16 * 1024;

  /**
   * The maximum length in bytes of a statement that can be replaced. A longer statement is
   * forwarded in chunks while it is still being checked.
   */
  static final int MAX_REPLACEABLE = 256 * 1024;

  private final SessionDialect session;
  private final DataInputStream in;
  private final DataOutputStream out;
  private final byte[] buffer = new byte[BUFFER_SIZE];

  MessageRelay(InputStream from, OutputStream to, SessionDialect session) {
    this.session = session;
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
    RejectedException(String statement) {
      super(
          "closing a client connection, because %s needs a session: connect that application through regent proxy"
              .formatted(Rejections.printable(statement)));
    }
  }

  /** Copies a client's messages until the client closes the connection. */
  void copyRequests(Set<String> allowed) throws IOException {
    for (int type = in.read(); type >= 0; type = in.read()) {
      int length = readLength();
      if (type == 'Q' || type == 'P') {
        List<Dialect> dialects = session.possible();
        session.requested(type);
        new Statement(type, length).forward(dialects, allowed);
      } else {
        session.requested(type);
        copy(type, length);
      }
    }
  }

  /** Copies the server's messages until the server closes the connection. */
  void copyResponses() throws IOException {
    for (int type = in.read(); type >= 0; type = in.read()) {
      int length = readLength();
      if (length > BUFFER_SIZE || (type != 'E' && type != 'S' && type != 'Z')) {
        copy(type, length);
        continue;
      }
      String content = new String(read(length), ISO_8859_1);
      if (type == 'Z') {
        session.ready(!content.equals("I"));
      } else if (type == 'S') {
        String[] fields = (content + '\0').split("\0", -1);
        session.report(fields[0], fields[1]);
      }
      write(type, type == 'E' ? Rejections.explain(content) : content);
    }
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
  private final class Statement implements SqlCharacters.Source {
    private final int type;
    private final int length;
    private byte[] chunk;
    private int position;
    private int unread;
    private boolean isHeaderSent;
    private boolean hasBackslash;

    Statement(int type, int length) throws IOException {
      this.type = type;
      this.length = length;
      chunk = read(Math.min(length, MAX_REPLACEABLE));
      unread = length - chunk.length;
    }

    void forward(List<Dialect> dialects, Set<String> allowed) throws IOException {
      while (type == 'P' && next() != 0) {
        // A Parse message begins with the name of the prepared statement.
      }
      if (length > MAX_REPLACEABLE) {
        forwardLong(dialects, allowed);
        return;
      }
      int start = position;
      List<Verdict> verdicts = new ArrayList<>();
      for (Dialect dialect : dialects) {
        position = start;
        verdicts.add(SessionStatements.check(new SqlTokens(this, dialect), allowed, session));
      }
      Verdict verdict = Verdict.combine(verdicts);
      if (verdict.rejectedOrUndecided().isEmpty()) {
        sendChunk();
        return;
      }
      String content = new String(chunk, ISO_8859_1);
      int end = (content + '\0').indexOf('\0', start);
      write(
          type,
          content.substring(0, start)
              + Rejections.apply(verdict, content.substring(start, end))
              + content.substring(end));
    }

    /**
     * A long statement can be read only once. That is enough unless it has a backslash, because the
     * dialects agree on where other strings end.
     */
    private void forwardLong(List<Dialect> dialects, Set<String> allowed) throws IOException {
      Optional<String> rejected =
          SessionStatements.check(new SqlTokens(this, dialects.getFirst()), allowed, session)
              .rejectedOrUndecided();
      if (dialects.size() > 1 && hasBackslash) {
        throw new RejectedException(
            "a long statement in a pipeline after SET client_encoding or standard_conforming_strings");
      } else if (rejected.isPresent()) {
        throw new RejectedException(rejected.get());
      }
      sendChunk();
      copyContent(unread);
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
      hasBackslash |= chunk[position] == '\\';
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
