package dev.regent.node.simulation.invariants;

import dev.regent.node.simulation.model.Point;
import dev.regent.node.simulation.model.Server;
import dev.regent.node.simulation.model.Timeline;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Set;

/**
 * S16: a copy with an acknowledged commit that the newest timeline lacks is replaced only at an
 * operator's request.
 */
public final class LastCopyIsKept implements Invariant {
  private final Set<Copy> discarded = new HashSet<>();

  /** Notes that an operator has run {@code regent reinit} for this copy. */
  public void discard(Copy copy) {
    discarded.add(copy);
  }

  /** Checks a copy that is about to be rewound or replaced by a clone. */
  public void replacing(Server server, Overview all) {
    if (!server.hasDirectory() || discarded.contains(server.directory().copy())) {
      return;
    }
    Point copy = server.directory().written();
    Timeline newest =
        all.history().timelinesAfter(Epoch.NONE).stream()
            .max(Comparator.comparingInt(Timeline::number))
            .orElse(copy.timeline());
    if (copy.timeline().mayBeReplacedBy(newest)) {
      return;
    }
    for (Timeline each = copy.timeline(); each != null; each = each.parent()) {
      long acknowledged = Math.min(copy.endOn(each), each.everKept());
      if (acknowledged > each.switchAt()
          && !new Point(newest, Long.MAX_VALUE).holds(each, acknowledged)) {
        throw violated(
            "%s replaces its copy at %s, and timeline %d lacks the acknowledged write %d:%d",
            server.me(), copy, newest.number(), each.number(), acknowledged);
      }
    }
  }
}
