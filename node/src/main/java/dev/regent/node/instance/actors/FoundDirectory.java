package dev.regent.node.instance.actors;

import dev.regent.core.decision.state.Event;
import dev.regent.node.postgres.values.DataDirectory;
import java.util.Optional;

/**
 * Converts a {@code DataDirectory} into the {@code Event.Directory} that the failover policy uses.
 */
public final class FoundDirectory {
  private FoundDirectory() {}

  public static Event.Directory of(DataDirectory found) {
    return switch (found) {
      case DataDirectory.Absent absent -> Event.Directory.ABSENT;
      case DataDirectory.Alien(String reason) ->
          new Event.Directory(
              Optional.empty(), Optional.empty(), Optional.empty(), Optional.of(reason));
      case DataDirectory.Damaged(String reason, Optional<String> systemId) ->
          Event.Directory.ABSENT.withSystemId(systemId).withDamage(Optional.of(reason));
      case DataDirectory.Present present ->
          new Event.Directory(
              present.copy(),
              Optional.of(present.systemId()),
              present.promotion(),
              present.copy().isPresent()
                  ? Optional.empty()
                  : Optional.of(
                      "the data directory holds a database that Regent did not create. Nothing was"
                          + " touched; give this member an empty directory, or see regent adopt"),
              present.past());
      case DataDirectory.Adoptable adoptable ->
          new Event.Directory(
              Optional.empty(),
              Optional.of(adoptable.systemId()),
              Optional.empty(),
              Optional.empty(),
              adoptable.past());
    };
  }

  /**
   * Checks a data directory that {@code regent adopt} has marked. The first data member must have
   * the primary's directory, and every other member a standby's. That may no longer be true if the
   * member list was reordered after the directory was marked.
   */
  public static DataDirectory checkAdoptionRole(DataDirectory found, boolean isFounder) {
    boolean misplaced =
        found instanceof DataDirectory.Adoptable adoptable && adoptable.standbys() == isFounder;
    return misplaced
        ? new DataDirectory.Alien(
            "the data directory is marked for adoption in the wrong role: the first"
                + " data member must adopt the primary's directory, and the others a"
                + " standby's. Nothing was changed; see regent adopt --help")
        : found;
  }
}
