package dev.regent.node.addon.backup.catalog;

import java.time.Instant;

/**
 * A database system in the repository. A major upgrade creates a new one.
 *
 * @param id PostgreSQL's system identifier
 * @param major the major version of PostgreSQL
 */
public record ArchivedSystem(String id, int major) {
  /** Returns when a system was created, which is the upper 32 bits of its identifier. */
  public static Instant createdAt(String id) {
    return Instant.ofEpochSecond(Long.parseUnsignedLong(id) >>> 32);
  }
}
