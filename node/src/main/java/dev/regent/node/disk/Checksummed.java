package dev.regent.node.disk;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;

/** Ends a generated configuration file with a comment that reveals later edits. */
public final class Checksummed {
  private static final String PREFIX = "# Regent's checksum of this file: ";

  private Checksummed() {}

  /** Appends the checksum to the text. */
  public static String of(String text) {
    String lines = text.isEmpty() || text.endsWith("\n") ? text : text + "\n";
    return lines + line(lines);
  }

  /** Returns the comment with the checksum of the text. */
  static String line(String text) {
    CRC32 sum = new CRC32();
    sum.update(text.getBytes(StandardCharsets.UTF_8));
    return "%s%08x\n".formatted(PREFIX, sum.getValue());
  }

  /** Whether the text has a checksum. The files of versions before 0.6.0 have none. */
  public static boolean isIn(String text) {
    return text.contains(PREFIX);
  }

  public static boolean isValid(String text) {
    return isIn(text) && text.equals(of(text.substring(0, text.lastIndexOf(PREFIX))));
  }
}
