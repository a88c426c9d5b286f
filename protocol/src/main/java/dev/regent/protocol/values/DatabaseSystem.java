package dev.regent.protocol.values;

import java.util.List;
import java.util.Optional;

/**
 * A database system, other than the current one, that the cluster state lists. During a major
 * version upgrade or a restore, this is the new database (the "next system"). Afterwards, it is the
 * old database (the "former system").
 *
 * @param id PostgreSQL's system identifier
 * @param primaryCopy the primary's data directory in this system
 * @param inSync the standbys' data directories that have every acknowledged commit of this system
 * @param history the latest promotions in this system, oldest first
 */
public record DatabaseSystem(
    String id, Optional<Copy> primaryCopy, InSyncSet inSync, List<PromotionRecord> history) {
  /** Copies the history. */
  public DatabaseSystem {
    history = List.copyOf(history);
  }

  /**
   * Whether this system was replaced by a restore rather than by an upgrade. A restore leaves the
   * primary's old data directory intact, and adds that directory to this system's in-sync set. An
   * upgrade reuses the directory's files, so the directory is not added. This method checks which
   * of the two happened.
   */
  public boolean precedesRestore() {
    return primaryCopy.filter(inSync::contains).isPresent();
  }

  /**
   * Returns this system with the primary's data directory added to the in-sync set. That directory
   * has every commit, so it counts as one more confirmation, and {@code acks} increases by one.
   */
  DatabaseSystem keptByPrimary() {
    return new DatabaseSystem(
        id, primaryCopy, inSync.with(primaryCopy.orElseThrow(), inSync.acks() + 1), history);
  }
}
