package dev.regent.core.simulation.invariants;

import dev.regent.core.simulation.model.Point;
import dev.regent.core.simulation.model.Server;

/** S10: no client reads from a primary after a later one has acknowledged a write. */
public final class ReadsAreCurrent implements Invariant {
  @Override
  public void read(Server from, Point seen, Overview all) {
    if (all.fenceWorks() && all.history().acknowledgedUnder().isAfter(from.promotionEpoch())) {
      throw violated(
          "%s of epoch %s was read after epoch %s acknowledged",
          from.me(), from.promotionEpoch(), all.history().acknowledgedUnder());
    }
  }
}
