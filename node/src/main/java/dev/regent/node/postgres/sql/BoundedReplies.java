package dev.regent.node.postgres.sql;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Limits what the JDBC driver receives from a server, because the driver keeps a whole reply in the
 * heap. Discards notices, truncates the fields of an error, and ends the session with {@link
 * #TOO_LARGE} at the first message that exceeds the limit of its reply.
 *
 * <p>The formats are those of PostgreSQL's manual, section "Message Formats". A read that has timed
 * out can be repeated.
 */
final class BoundedReplies extends InputStream {
  /** The heap that the driver may need for the reply to one statement. */
  static final int MAX_REPLY_BYTES = 16 << 20;

  static final int MAX_FIELD_BYTES = 2000;

  /** The SQLSTATE {@code program_limit_exceeded}. */
  static final String TOO_LARGE = "54000";

  // The driver's objects for a row and for a value can be far larger than their content.
  private static final int MESSAGE_OVERHEAD = 40;
  private static final int COLUMN_OVERHEAD = 24;

  private static final byte ROW = 'D';
  private static final byte ERROR = 'E';
  private static final byte NOTICE = 'N';
  private static final byte READY = 'Z';
  private static final byte COPY_DATA = 'd';
  private static final int HEADER = 5;
  private static final int ROW_HEADER = HEADER + Short.BYTES;

  private final InputStream in;
  private final ByteBuffer header = ByteBuffer.allocate(ROW_HEADER);
  private final ByteArrayOutputStream error = new ByteArrayOutputStream();

  /** The bytes that the driver gets before anything else is read. */
  private ByteBuffer pending = ByteBuffer.allocate(0);

  private byte type;

  /** The bytes of the current message that have not been read from the server. */
  private long unread;

  private long replyBytes;
  private int fieldBytes;
  private boolean isFieldTruncated;
  private boolean hasEnded;

  BoundedReplies(InputStream in) {
    this.in = new BufferedInputStream(in);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] to, int offset, int length) throws IOException {
    while (!pending.hasRemaining()) {
      if (hasEnded) {
        return -1;
      } else if (unread == 0) {
        readHeader();
      } else if (type == NOTICE) {
        readBody(new byte[(int) Math.min(unread, MAX_FIELD_BYTES)], 0, MAX_FIELD_BYTES);
      } else if (type == ERROR) {
        readError();
      } else {
        return readBody(to, offset, length);
      }
    }
    int count = Math.min(length, pending.remaining());
    pending.get(to, offset, count);
    return count;
  }

  private int readBody(byte[] to, int offset, int length) throws IOException {
    int count = in.read(to, offset, (int) Math.min(length, unread));
    if (count < 0) {
      throw new EOFException();
    }
    unread -= count;
    return count;
  }

  private void readHeader() throws IOException {
    while (header.position() < (header.get(0) == ROW ? ROW_HEADER : HEADER)) {
      int next = in.read();
      if (next < 0) {
        hasEnded = true;
        return;
      }
      header.put((byte) next);
    }
    type = header.get(0);
    long length = Integer.toUnsignedLong(header.getInt(1));
    int columns = type == ROW ? Short.toUnsignedInt(header.getShort(HEADER)) : 0;
    unread = length + 1 - header.position();
    replyBytes += length + MESSAGE_OVERHEAD + (long) columns * COLUMN_OVERHEAD;
    if (unread < 0 || replyBytes > MAX_REPLY_BYTES) {
      String fields =
          "SFATAL\0C%s\0Mthe server's reply exceeds Regent's limit of %d MB\0\0"
              .formatted(TOO_LARGE, MAX_REPLY_BYTES >> 20);
      pending = errorOf(fields.getBytes(StandardCharsets.US_ASCII));
      hasEnded = true;
    } else if (type != NOTICE && type != ERROR) {
      pending = ByteBuffer.wrap(header.array(), 0, header.position());
    }
    if (type == READY || type == COPY_DATA) { // The driver hands over each piece of a stream.
      replyBytes = 0;
    }
    header.clear();
  }

  private void readError() throws IOException {
    for (; unread > 0; unread--) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException();
      }
      boolean continuesCharacter = (next & 0xC0) == 0x80;
      fieldBytes = next == 0 ? 0 : fieldBytes + 1;
      isFieldTruncated =
          fieldBytes > MAX_FIELD_BYTES + 3
              || (fieldBytes > MAX_FIELD_BYTES && (isFieldTruncated || !continuesCharacter));
      if (!isFieldTruncated) {
        error.write(next);
      }
    }
    pending = errorOf(error.toByteArray());
    error.reset();
  }

  private static ByteBuffer errorOf(byte[] fields) {
    return ByteBuffer.allocate(HEADER + fields.length)
        .put(ERROR)
        .putInt(Integer.BYTES + fields.length)
        .put(fields)
        .flip();
  }

  @Override
  public int available() {
    return pending.remaining();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
