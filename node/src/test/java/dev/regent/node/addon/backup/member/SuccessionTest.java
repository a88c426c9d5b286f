package dev.regent.node.addon.backup.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.backup.catalog.ArchivedSystem;
import dev.regent.node.addon.backup.catalog.Stanza;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SuccessionTest {
  private static final ArchivedSystem OWNER = system(100, 17);
  private static final ArchivedSystem EMPTY = system(200, 18);
  private static final ArchivedSystem RESTORED = system(300, 17);

  /** Its identifier is negative as a signed number, like all that are created after 2038. */
  private static final ArchivedSystem UPGRADED = system(1L << 31, 18);

  @Test
  void aRestoredDatabaseTakesOverOnlyFromTheSystemThatTheRestoreFound() {
    assertThat(restored(RESTORED, OWNER).mayUpgrade(stanza(OWNER))).isTrue();
    assertThat(restored(RESTORED, OWNER).mayUpgrade(stanza(EMPTY))).isFalse();
    assertThat(restored(RESTORED, OWNER).mayUpgrade(stanza(OWNER, UPGRADED))).isFalse();
  }

  @Test
  void aRestoredDatabaseAlsoTakesOverFromAnOlderSystemOfItsOwnCluster() {
    assertThat(restored(RESTORED, OWNER, EMPTY).mayUpgrade(stanza(OWNER, EMPTY))).isTrue();
  }

  @Test
  void anUpgradeAndItsRollbackTakeOverOnlyWithinTheCluster() {
    assertThat(plain(UPGRADED, OWNER).mayUpgrade(stanza(OWNER))).isTrue();
    assertThat(plain(OWNER, UPGRADED).mayUpgrade(stanza(OWNER, UPGRADED))).isTrue();
    assertThat(plain(UPGRADED).mayUpgrade(stanza(OWNER))).isFalse();
    assertThat(plain(OWNER).mayUpgrade(stanza(OWNER, UPGRADED))).isFalse();
  }

  @Test
  void undoingTheRestoreOfAForeignBackupLeavesItsStanzaAlone() {
    Stanza stanza = stanza(OWNER, RESTORED);

    assertThat(plain(EMPTY, RESTORED).mayUpgrade(stanza)).isFalse();
    assertThat(restored(EMPTY, system(50, 18), RESTORED).mayUpgrade(stanza)).isFalse();
  }

  @Test
  void anUpgradeTakesOverAForeignStanzaOnlyIfTheRestoreWasNotUndone() {
    Stanza stanza = stanza(OWNER, RESTORED);
    assertThat(upgradedFrom(RESTORED).mayUpgrade(stanza)).isTrue();
    assertThat(upgradedFrom(EMPTY).mayUpgrade(stanza)).isFalse();
    assertThat(plain(UPGRADED, EMPTY, RESTORED).mayUpgrade(stanza)).as("after --finish").isFalse();
  }

  @Test
  void aRestoredDatabaseDoesNotTakeAStanzaAgainThatItsOwnerTookBack() {
    assertThat(restored(RESTORED, OWNER).mayUpgrade(stanza(OWNER, RESTORED, OWNER))).isFalse();
  }

  private static Succession plain(ArchivedSystem own, ArchivedSystem... related) {
    return new Succession(own, Optional.empty(), ids(related)::contains, Optional.empty());
  }

  private static Succession restored(
      ArchivedSystem own, ArchivedSystem takeover, ArchivedSystem... related) {
    return new Succession(
        own, Optional.of(takeover.id()), ids(related)::contains, Optional.empty());
  }

  /** Returns the upgrade of a cluster that has had both its own and a restored database. */
  private static Succession upgradedFrom(ArchivedSystem former) {
    return new Succession(
        UPGRADED, Optional.empty(), ids(EMPTY, RESTORED)::contains, Optional.of(former.id()));
  }

  private static List<String> ids(ArchivedSystem... systems) {
    return Stream.of(systems).map(ArchivedSystem::id).toList();
  }

  private static ArchivedSystem system(long createdAt, int major) {
    return new ArchivedSystem(Long.toUnsignedString(createdAt << 32), major);
  }

  private static Stanza stanza(ArchivedSystem... history) {
    TreeMap<Integer, ArchivedSystem> systems = new TreeMap<>();
    for (ArchivedSystem system : history) {
      systems.put(systems.size() + 1, system);
    }
    return new Stanza(systems, List.of(), 16 << 20);
  }
}
