package dev.regent.node.consensus.witness;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.CRC32C;

/** A CRC-32C checksum on the last line of a file, which detects damage to the rest of the file. */
public final class Checksum {
  private static final int LENGTH = line(new byte[0]).length;

  private Checksum() {}

  public static byte[] add(byte[] body) {
    byte[] whole = Arrays.copyOf(body, body.length + LENGTH);
    System.arraycopy(line(body), 0, whole, body.length, LENGTH);
    return whole;
  }

  /** Verifies and removes the checksum line. Returns empty if it is wrong or missing. */
  public static Optional<byte[]> remove(byte[] whole) {
    byte[] body = Arrays.copyOf(whole, Math.max(0, whole.length - LENGTH));
    return Arrays.equals(whole, body.length, whole.length, line(body), 0, LENGTH)
        ? Optional.of(body)
        : Optional.empty();
  }

  private static byte[] line(byte[] body) {
    CRC32C checksum = new CRC32C();
    checksum.update(body);
    return ("\ncrc32c " + HexFormat.of().toHexDigits((int) checksum.getValue()) + "\n")
        .getBytes(StandardCharsets.US_ASCII);
  }
}
