package dev.regent.protocol;

/** The range of PostgreSQL major versions that Regent supports. */
public final class KnownVersions {
  public static final int OLDEST = 15;
  public static final int NEWEST = 19;

  /** The range as text, for use in messages. */
  public static final String RANGE = OLDEST + " to " + NEWEST;

  private KnownVersions() {}

  /** Whether the major version is supported. */
  public static boolean include(int majorVersion) {
    return majorVersion >= OLDEST && majorVersion <= NEWEST;
  }
}
