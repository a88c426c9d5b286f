package dev.regent.core.decision.primary;

import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.InSyncSet;
import java.util.List;
import java.util.Optional;

/**
 * Changes the in-sync set and {@code synchronous_standby_names} one step at a time, in a safe order
 * (S6). In this class, "the set" is the in-sync set in the cluster state, and "the list" is {@code
 * synchronous_standby_names} in PostgreSQL.
 *
 * <p>The design follows Patroni's quorum resolver: a pure function returns the next step, and every
 * step is checked against the invariant in {@code covers}.
 */
public final class InSyncPolicy {
  private InSyncPolicy() {}

  public sealed interface Step {
    /** Set {@code synchronous_standby_names} to this list. */
    record SetSyncStandbys(InSyncSet list) implements Step {}

    /** Record this in-sync set in the cluster state. */
    record Write(InSyncSet set) implements Step {}
  }

  /**
   * Checks the invariant S6: every group of standbys that can confirm a commit overlaps every group
   * of standbys that is enough for a promotion. A commit needs any {@code list.acks()} standbys of
   * the list. A promotion needs any {@code set.votersNeeded()} standbys of the set.
   *
   * @param list the {@code synchronous_standby_names} that PostgreSQL uses
   * @param set the in-sync set of a cluster state that a majority may have stored
   */
  public static boolean covers(InSyncSet list, InSyncSet set) {
    long strangers = list.copies().stream().filter(copy -> !set.contains(copy)).count();
    // An empty set is always safe, because no standby can be elected.
    return set.isEmpty() || list.acks() - strangers >= set.acks();
  }

  /**
   * Returns the next step that brings the set ({@code record}) and the list closer to the wanted
   * standbys. Both the set and the list must be known to be in force.
   *
   * @param wanted the copies that should be in the set
   * @param acks how many should confirm a commit; fewer if there are fewer copies
   * @return empty when there is nothing to do
   */
  public static Optional<Step> next(InSyncSet record, InSyncSet list, List<Copy> wanted, int acks) {
    return candidate(record, list, InSyncSet.of(wanted, acks))
        .filter(
            step ->
                switch (step) {
                  case Step.SetSyncStandbys(InSyncSet next) -> covers(next, record);
                  case Step.Write(InSyncSet next) -> covers(list, next);
                });
  }

  private static Optional<Step> candidate(InSyncSet record, InSyncSet list, InSyncSet goal) {
    List<Copy> kept = record.copies().stream().filter(goal::contains).toList();
    if (kept.size() < record.copies().size()) {
      return Optional.of(
          shrink(record, list, InSyncSet.of(kept, Math.min(record.acks(), goal.acks()))));
    }
    if (record.isEmpty()) {
      return begin(list, goal);
    }
    Optional<Copy> missing =
        goal.copies().stream().filter(copy -> !record.contains(copy)).findFirst();
    if (missing.isPresent()) { // A standby is added to the set first, then to the list.
      return Optional.of(new Step.Write(record.with(missing.get(), record.acks())));
    }
    if (goal.acks() < record.acks()) {
      // The number of confirmations is reduced in the set first, then in the list.
      return Optional.of(new Step.Write(InSyncSet.of(record.copies(), goal.acks())));
    }
    InSyncSet syncStandbys = InSyncSet.of(record.copies(), goal.acks());
    if (!list.equals(syncStandbys)) {
      return Optional.of(new Step.SetSyncStandbys(syncStandbys));
    }
    return record.acks() == goal.acks() ? Optional.empty() : Optional.of(new Step.Write(goal));
  }

  /**
   * Removes a standby from the list first, then from the set. For the last standby the order is
   * reversed.
   */
  private static Step shrink(InSyncSet record, InSyncSet list, InSyncSet kept) {
    if (kept.isEmpty()) {
      return new Step.Write(InSyncSet.EMPTY);
    }
    if (kept.acks() < record.acks()) {
      return new Step.Write(InSyncSet.of(record.copies(), kept.acks()));
    }
    return list.equals(kept) ? new Step.Write(kept) : new Step.SetSyncStandbys(kept);
  }

  /**
   * Adds the first standby to the list first, then to the set. Empties the list if no standby is
   * wanted.
   */
  private static Optional<Step> begin(InSyncSet list, InSyncSet goal) {
    if (goal.isEmpty()) {
      return list.isEmpty()
          ? Optional.empty()
          : Optional.of(new Step.SetSyncStandbys(InSyncSet.EMPTY));
    }
    InSyncSet first = new InSyncSet(goal.copies().subList(0, 1), 1);
    return Optional.of(
        list.equals(first) ? new Step.Write(first) : new Step.SetSyncStandbys(first));
  }
}
