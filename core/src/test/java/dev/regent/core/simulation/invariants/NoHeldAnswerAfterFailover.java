package dev.regent.core.simulation.invariants;

import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.model.Server;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.util.LinkedHashMap;
import java.util.Map;

/** S10: a response that the fence held never reaches its client after another member's election. */
public final class NoHeldAnswerAfterFailover implements Invariant {
  /** The last epoch in which a majority recorded each member as the primary. */
  private final Map<MemberId, Epoch> elected = new LinkedHashMap<>();

  @Override
  public void recorded(Member member, Overview all) {
    all.history().inForce().ifPresent(state -> elected.put(state.primary(), state.epoch()));
  }

  @Override
  public void heldAnswerArrived(Server from, Epoch heldIn, Overview all) {
    elected.forEach(
        (primary, epoch) -> {
          if (all.fenceWorks() && !primary.equals(from.me()) && epoch.isAfter(heldIn)) {
            throw violated(
                "a response that %s held in epoch %s arrived after %s was elected for epoch %s",
                from.me(), heldIn, primary, epoch);
          }
        });
  }
}
