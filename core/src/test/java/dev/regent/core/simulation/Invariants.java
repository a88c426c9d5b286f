package dev.regent.core.simulation;

import dev.regent.core.simulation.invariants.AcknowledgedWritesStay;
import dev.regent.core.simulation.invariants.Invariant;
import dev.regent.core.simulation.invariants.LastCopyIsKept;
import dev.regent.core.simulation.invariants.ListCoversRecord;
import dev.regent.core.simulation.invariants.LonePrimaryServes;
import dev.regent.core.simulation.invariants.NoHeldAnswerAfterFailover;
import dev.regent.core.simulation.invariants.NoStandbyWithAnotherPast;
import dev.regent.core.simulation.invariants.OnePrimaryPerEpoch;
import dev.regent.core.simulation.invariants.OneServesAtATime;
import dev.regent.core.simulation.invariants.OnlyEligibleMembersArePromoted;
import dev.regent.core.simulation.invariants.Overview;
import dev.regent.core.simulation.invariants.PlannedStopLosesNothing;
import dev.regent.core.simulation.invariants.PromisesNeverFall;
import dev.regent.core.simulation.invariants.PromotedToPrimary;
import dev.regent.core.simulation.invariants.ReadersSeeRecoveryOnly;
import dev.regent.core.simulation.invariants.ReadsAreCurrent;
import dev.regent.core.simulation.invariants.SitesAreApart;
import dev.regent.core.simulation.invariants.Violation;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.model.Point;
import dev.regent.core.simulation.model.Server;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.util.List;
import java.util.function.Consumer;

/** Passes every event to all invariants. */
final class Invariants {
  private final PromisesNeverFall promises = new PromisesNeverFall();
  private final NoStandbyWithAnotherPast pasts = new NoStandbyWithAnotherPast();
  private final LastCopyIsKept lastCopy = new LastCopyIsKept();
  private boolean beyondGuarantees;
  private final List<Invariant> all =
      List.of(
          new OnePrimaryPerEpoch(),
          new OneServesAtATime(),
          promises,
          new ListCoversRecord(),
          new AcknowledgedWritesStay(),
          new ReadsAreCurrent(),
          new NoHeldAnswerAfterFailover(),
          new OnlyEligibleMembersArePromoted(),
          new ReadersSeeRecoveryOnly(),
          new PromotedToPrimary(),
          new LonePrimaryServes(),
          new PlannedStopLosesNothing(),
          new SitesAreApart(),
          pasts);

  void afterEvent(Overview overview) {
    if (!beyondGuarantees) {
      for (Invariant each : all) {
        each.afterEvent(overview);
      }
    }
  }

  /** From now on only S16 must hold, because a fault has broken what the other rules assume. */
  void leaveGuarantees() {
    beyondGuarantees = true;
  }

  boolean isBeyondGuarantees() {
    return beyondGuarantees;
  }

  /** The invariants run in any case, because they also keep the records that S16 needs. */
  private void check(Consumer<Invariant> check) {
    for (Invariant each : all) {
      try {
        check.accept(each);
      } catch (Violation violation) {
        if (!beyondGuarantees) {
          throw violation;
        }
      }
    }
  }

  void acknowledged(Server by, Point end, Overview overview) {
    check(each -> each.acknowledged(by, end, overview));
  }

  void read(Server from, Point seen, Overview overview) {
    check(each -> each.read(from, seen, overview));
  }

  void heldAnswerArrived(Server from, Epoch heldIn, Overview overview) {
    check(each -> each.heldAnswerArrived(from, heldIn, overview));
  }

  void started(Server server, Overview overview) {
    check(each -> each.started(server, overview));
  }

  void promoted(Server server, Epoch epoch, Overview overview) {
    check(each -> each.promoted(server, epoch, overview));
  }

  void recorded(Member member, Overview overview) {
    check(each -> each.recorded(member, overview));
  }

  Violation divergent(MemberId standby, MemberId upstream, Point has, Point streams) {
    return pasts.seen(standby, upstream, has, streams);
  }

  void diskLost(MemberId member) {
    promises.forget(member);
  }

  LastCopyIsKept lastCopy() {
    return lastCopy;
  }
}
