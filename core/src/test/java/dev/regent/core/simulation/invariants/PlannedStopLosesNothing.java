package dev.regent.core.simulation.invariants;

import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.model.Point;
import dev.regent.core.simulation.model.Server;
import dev.regent.core.simulation.model.Timeline;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Resignation;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * S14: at any commit level, the successor has everything that a primary acknowledged before a
 * planned stop. This holds from the time when a majority knows the final LSN until the hold for the
 * primary's return expires. While its server is shutting down, no member is promoted for at least a
 * lease.
 */
public final class PlannedStopLosesNothing implements Invariant {
  private static final long HOLD = 9 * Scheduler.SECOND;

  private static final long LEASE = 500 * Scheduler.MILLI;

  private Optional<Resignation> ahead = Optional.empty();
  private long aheadSince;
  private Optional<Resignation> last = Optional.empty();
  private Set<MemberId> knownTo = new HashSet<>();
  private long since;

  @Override
  public void recorded(Member member, Overview all) {
    Optional<Resignation> told = member.record().orElseThrow().resignation();
    if (told.isPresent() && ahead.filter(known -> !told.get().isNewerThan(known)).isEmpty()) {
      ahead = told.filter(it -> !isContested(it.epoch(), all));
      aheadSince = all.now();
    }
    if (told.isEmpty() || told.get().finalPosition().isEmpty()) {
      return;
    }
    if (last.filter(r -> !told.get().epoch().isAfter(r.epoch())).isEmpty()) {
      last = told;
      knownTo = new HashSet<>();
    }
    if (last.equals(told) && knownTo.add(member.me()) && knownTo.size() == majority(all)) {
      since = all.now();
    }
  }

  /** Otherwise the successor was elected because the old primary was unreachable. */
  private boolean isTold(MemberId successor, Overview all) {
    return all.members().stream()
        .filter(member -> member.me().equals(successor))
        .flatMap(member -> member.record().stream())
        .anyMatch(record -> record.resignation().equals(ahead));
  }

  /** The successor may learn of the resignation before any witness has stored it. */
  private static boolean isShuttingDown(MemberId primary, Overview all) {
    return all.members().stream()
        .anyMatch(
            member ->
                member.me().equals(primary)
                    && member.server().isPrimary()
                    && !member.server().isShutDown());
  }

  /** Whether a member became a candidate before that primary resigned. */
  private static boolean isContested(Epoch epoch, Overview all) {
    return all.members().stream()
        .flatMap(member -> member.record().stream())
        .anyMatch(record -> record.promise().isAfter(epoch));
  }

  private static int majority(Overview all) {
    return all.members().size() / 2 + 1;
  }

  @Override
  public void promoted(Server server, Epoch epoch, Overview all) {
    boolean early =
        ahead.filter(Resignation::isAhead).filter(it -> it.epoch().next().equals(epoch)).isPresent()
            && isTold(server.me(), all)
            && isShuttingDown(ahead.get().primary(), all)
            && all.now() - aheadSince < LEASE;
    if (early) {
      throw violated(
          "%s, promoted in epoch %s, before the end of %s", server.me(), epoch, ahead.get());
    }
    boolean binds =
        last.isPresent()
            && knownTo.size() >= majority(all)
            && all.now() - since < HOLD
            && epoch.equals(last.get().epoch().next());
    if (!binds) {
      return;
    }
    Point has = server.directory().flushed();
    int number = last.get().finalPosition().orElseThrow().timeline();
    for (Timeline each : all.history().timelinesBefore(epoch)) {
      boolean ofTheResigned = each.number() == number && each.acknowledged() >= 0;
      if (ofTheResigned
          && !each.mayBeReplacedBy(has.timeline())
          && !has.holds(each, each.acknowledged())) {
        throw violated(
            "%s, promoted in epoch %s at %s, lacks %d:%d of before %s",
            server.me(), epoch, has, each.number(), each.acknowledged(), last.get());
      }
    }
  }
}
