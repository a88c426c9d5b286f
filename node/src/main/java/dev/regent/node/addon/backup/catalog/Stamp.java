package dev.regent.node.addon.backup.catalog;

import dev.regent.protocol.values.Lsn;
import java.time.Instant;

/**
 * A WAL record that has a timestamp. The time comes from the primary's clock, so it does not always
 * increase with the position.
 */
public record Stamp(Lsn position, Instant time, Kind kind) {
  /** What the record does. */
  public enum Kind {
    COMMIT,
    /** A {@code PREPARE TRANSACTION} or a {@code ROLLBACK PREPARED}. */
    PREPARED,
    /** A restore point or a promotion. */
    OTHER
  }

  /** Whether a recovery must replay the record in order to have the state of its time. */
  boolean endsTransaction() {
    return kind != Kind.OTHER;
  }
}
