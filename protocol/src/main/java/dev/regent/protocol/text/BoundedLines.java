package dev.regent.protocol.text;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Reads the output of another program line by line. A long line is truncated, with a note of how
 * many bytes were omitted. The limit is needed because PostgreSQL logs a failed statement as a
 * single line, even if it is 200 MB long.
 */
public final class BoundedLines implements Closeable {
  /** The default for how many bytes of a line are kept. */
  public static final int MAX_LINE_LENGTH = 4096;

  private static final int PIECE = 65_536;

  private final InputStream in;
  private final int longest;
  private final byte[] piece = new byte[PIECE];
  private int at;
  private int end;
  private byte[] last = new byte[0];
  private long lastLength;

  public BoundedLines(InputStream in) {
    this(in, MAX_LINE_LENGTH);
  }

  /** Keeps at most this many bytes of each line. */
  public BoundedLines(InputStream in, int longest) {
    this.in = in;
    this.longest = longest;
  }

  /** Returns the next line without its terminator, or null at the end of the input. */
  public @Nullable String next() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream(128);
    long length = 0;
    while (fill()) {
      int from = at;
      while (at < end && piece[at] != '\n') {
        at++;
      }
      int found = at - from;
      line.write(piece, from, Math.min(found, longest - line.size()));
      length += found;
      if (at < end) {
        at++; // Skips the line break.
        return text(line, length);
      }
    }
    return length == 0 ? null : text(line, length);
  }

  /** Refills the buffer if it is empty. Returns false at the end of the input. */
  private boolean fill() throws IOException {
    if (at == end) {
      at = 0;
      end = Math.max(0, in.read(piece));
    }
    return at < end;
  }

  private String text(ByteArrayOutputStream line, long length) {
    last = line.toByteArray();
    lastLength = length;
    return last(longest);
  }

  /** Returns the line that {@link #next} returned last, truncated to at most this many bytes. */
  public String last(int bytes) {
    int kept = Math.min(bytes, last.length);
    String text = new String(last, 0, kept, StandardCharsets.UTF_8);
    return lastLength > kept ? text + PlainText.cut(lastLength - kept, "bytes") : text;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
