package dev.regent.core.simulation.invariants;

import dev.regent.core.simulation.model.Point;
import dev.regent.protocol.values.MemberId;

/** S13: no standby streams onto WAL that is not part of the primary's history. */
public final class NoStandbyWithAnotherPast implements Invariant {
  public Violation seen(MemberId standby, MemberId upstream, Point has, Point streams) {
    return violated(
        "%s, whose log ends at %s, was let stream from %s at %s, which lacks a part of it",
        standby, has, upstream, streams);
  }
}
