package dev.regent.protocol.values;

/**
 * The place of a fault, which other members examine in their own data directories.
 *
 * @param database the database that rejects logins; empty if the fault is in no single database, or
 *     in a file
 * @param file the first file of a table or an index, relative to the data directory; may be empty
 * @param block the damaged block of that relation. For a database it is the version of its row in
 *     {@code pg_database}, or 0 from Regent 0.6.0
 */
public record Suspect(String database, String file, long block) {
  /** Stands for the logins, the commit log and the files that identify a data directory. */
  public static final Suspect SERVER = new Suspect("", "", 0);

  public static Suspect ofDatabase(String database, long version) {
    return new Suspect(database, "", version);
  }

  public static Suspect ofFile(String file, long block) {
    return new Suspect("", file, block);
  }

  /** What a member has found in this place of its own data directory. */
  public record Examined(Suspect suspect, boolean intact) {}
}
