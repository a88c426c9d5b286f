package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.catalog.ArchivedSystem;
import dev.regent.node.addon.backup.catalog.Stanza;
import dev.regent.node.addon.backup.repository.TakeoverMark;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides whether this member's database system may become a stanza's current system. It may if it
 * replaced that system through an upgrade, a restore, or the rollback of either. Any other takeover
 * would stop the archiving of the cluster that owns the stanza, and eventually expire its backups.
 *
 * @param takeover the content of the data directory's {@link TakeoverMark}
 * @param clusterHasHad whether a system identifier has ever belonged to this cluster
 * @param former the system from before the last upgrade or restore, until that is finished
 */
record Succession(
    ArchivedSystem own,
    Optional<String> takeover,
    Predicate<String> clusterHasHad,
    Optional<String> former) {

  boolean mayUpgrade(Stanza stanza) {
    ArchivedSystem current = stanza.current().orElseThrow();
    boolean isRelated = clusterHasHad.test(current.id());
    if (stanza.systems().containsValue(own)) {
      // This system has used the stanza before. If the stanza's current system never belonged to
      // this cluster, another cluster has taken over the stanza since then.
      return isRelated;
    }
    if (takeover.equals(Optional.of(current.id()))) {
      return true;
    }
    // A cluster that restores a backup from a foreign stanza and undoes the restore is related to
    // the stanza too. Its own database is older than the restored one, and must not take over.
    return isRelated
        && isNewerThan(current)
        && (takeover.isPresent() || (own.major() > current.major() && wasUpgradedWithin(stanza)));
  }

  /**
   * Whether the system from before the upgrade has used the stanza. It has not if the cluster
   * restored a foreign backup, undid the restore, and then upgraded its own database. After the
   * upgrade is finished, that system is unknown, so only the cluster that created the stanza
   * qualifies.
   */
  private boolean wasUpgradedWithin(Stanza stanza) {
    return clusterHasHad.test(stanza.systems().firstEntry().getValue().id())
        || stanza.systems().values().stream().anyMatch(it -> former.equals(Optional.of(it.id())));
  }

  /** The upper 32 bits of a system identifier are the time at which the system was created. */
  private boolean isNewerThan(ArchivedSystem other) {
    return Long.compareUnsigned(
            Long.parseUnsignedLong(own.id()), Long.parseUnsignedLong(other.id()))
        > 0;
  }
}
