package dev.regent.protocol.text;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Collects the output of a program, but keeps only its beginning and its end, where the reason of a
 * failure usually is. One thread writes; others may read at any time.
 */
public final class BoundedText extends OutputStream {
  /** The number of bytes that are kept from the beginning, and also from the end. */
  public static final int KEPT = 16_384;

  private final ByteArrayOutputStream beginning = new ByteArrayOutputStream();
  private final byte[] rest = new byte[KEPT];

  /** The number of bytes written after the kept beginning. */
  private long later;

  /**
   * Reads the stream to its end as UTF-8.
   *
   * @throws IOException if reading fails or the stream has more than {@code most} bytes
   */
  public static String readAll(InputStream in, int most) throws IOException {
    byte[] all = in.readNBytes(most + 1);
    if (all.length > most) {
      throw new IOException("the answer is longer than %d MB".formatted(most >> 20));
    }
    return new String(all, StandardCharsets.UTF_8);
  }

  @Override
  public void write(int one) {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public synchronized void write(byte[] bytes, int from, int length) {
    int first = Math.min(length, KEPT - beginning.size());
    beginning.write(bytes, from, first);
    for (int i = Math.max(first, length - KEPT); i < length; i++) {
      rest[(int) ((later + i - first) % KEPT)] = bytes[from + i];
    }
    later += length - first;
  }

  @Override
  public synchronized String toString() {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.writeBytes(beginning.toByteArray());
    if (later > KEPT) {
      all.writeBytes(
          "%n… (%d bytes left out)%n".formatted(later - KEPT).getBytes(StandardCharsets.UTF_8));
    }
    for (long i = Math.max(0, later - KEPT); i < later; i++) {
      all.write(rest[(int) (i % KEPT)]);
    }
    return all.toString(StandardCharsets.UTF_8);
  }
}
