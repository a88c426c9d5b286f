package dev.regent.protocol.values;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A write-ahead log position, an unsigned 64-bit byte offset.
 *
 * @see <a href="https://www.postgresql.org/docs/17/datatype-pg-lsn.html">pg_lsn</a>
 */
public record Lsn(long value) implements Comparable<Lsn> {
  /** PostgreSQL's "no position": {@code 0/0}. */
  public static final Lsn ZERO = new Lsn(0);

  private static final Pattern HALVES = Pattern.compile("(\\p{XDigit}{1,8})/(\\p{XDigit}{1,8})");

  /** Parses PostgreSQL's notation, two hexadecimal halves separated by a slash. */
  public static Lsn parse(String text) {
    Matcher halves = HALVES.matcher(text);
    if (!halves.matches()) {
      throw new IllegalArgumentException("not a WAL position: \"" + text + "\"");
    }
    return new Lsn(Long.parseLong(halves.group(1), 16) << 32 | Long.parseLong(halves.group(2), 16));
  }

  /** Whether this position is strictly after the other. */
  public boolean isAfter(Lsn other) {
    return compareTo(other) > 0;
  }

  /** Returns the bytes from the other position to this one, or zero if this one is not later. */
  public long bytesAfter(Lsn other) {
    return isAfter(other) ? value - other.value : 0;
  }

  /** Returns the later of two positions. */
  public static Lsn max(Lsn a, Lsn b) {
    return a.isAfter(b) ? a : b;
  }

  @Override
  public int compareTo(Lsn other) {
    return Long.compareUnsigned(value, other.value);
  }

  @Override
  public String toString() {
    return "%X/%X".formatted(value >>> 32, value & 0xFFFF_FFFFL);
  }
}
