package dev.regent.protocol.values;

import java.util.List;
import java.util.Optional;

/**
 * The cluster state's record of a database system other than the current one: the next system
 * during a major version upgrade, or the former system after it.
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
   * Whether the primary has kept its own data directory of this system. That is the case after a
   * restore, but not after an upgrade, which reuses the primary's files.
   */
  public boolean precedesRestore() {
    return primaryCopy.filter(inSync::contains).isPresent();
  }

  /**
   * Returns this system with the primary's data directory in the in-sync set. That directory has
   * every commit, so each commit is on one more member of the set than before.
   */
  DatabaseSystem keptByPrimary() {
    return new DatabaseSystem(
        id, primaryCopy, inSync.with(primaryCopy.orElseThrow(), inSync.acks() + 1), history);
  }
}
