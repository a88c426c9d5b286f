package dev.regent.core.simulation.invariants;

import dev.regent.core.simulation.member.Preserved;
import dev.regent.core.simulation.model.DataDirectory;
import dev.regent.core.simulation.model.Point;
import dev.regent.core.simulation.model.Server;
import dev.regent.core.simulation.model.Timeline;
import dev.regent.protocol.values.Copy;
import java.util.HashSet;
import java.util.Set;

/**
 * S16: a copy with an acknowledged commit that the primary lacks is replaced only at an operator's
 * request, or if it is set aside or its WAL is saved.
 */
public final class LastCopyIsKept implements Invariant {
  private final Set<Copy> discarded = new HashSet<>();

  /** Notes that an operator has run {@code regent reinit} for this copy. */
  public void discard(Copy copy) {
    discarded.add(copy);
  }

  /**
   * Checks a copy that is about to be rewound or replaced by a clone. Saved WAL is enough, unless
   * the copy itself has stored that the missing write was confirmed.
   */
  public void replacing(Server server, Server primary, Preserved preserved) {
    if (preserved == Preserved.EVERYTHING
        || !server.hasDirectory()
        || !primary.hasDirectory()
        || discarded.contains(server.directory().copy())) {
      return;
    }
    DataDirectory directory = server.directory();
    Point copy = directory.written();
    Point newest = new Point(primary.directory().written().timeline(), Long.MAX_VALUE);
    if (copy.timeline().mayBeReplacedBy(newest.timeline())) {
      return;
    }
    for (Timeline each = copy.timeline(); each != null; each = each.parent()) {
      long last = Math.max(each.everKept(), each.acknowledged());
      if (preserved == Preserved.SURPLUS_WAL) {
        boolean confirmedHere = directory.confirmed().timeline() == each.number();
        last = confirmedHere ? Math.min(last, Point.index(directory.confirmed().lsn())) : -1;
      }
      long acknowledged = Math.min(copy.endOn(each), last);
      if (acknowledged > each.switchAt() && !newest.holds(each, acknowledged)) {
        throw violated(
            "%s replaces its copy at %s, and timeline %d lacks the acknowledged write %d:%d",
            server.me(), copy, newest.timeline().number(), each.number(), acknowledged);
      }
    }
  }
}
