package dev.regent.core.simulation.invariants;

import dev.regent.core.simulation.model.Point;
import dev.regent.core.simulation.model.Server;
import dev.regent.core.simulation.model.Timeline;
import dev.regent.protocol.values.Epoch;

/**
 * The main guarantee: every write that was acknowledged, or shown to a reader (S9), is on every
 * later primary.
 */
public final class AcknowledgedWritesStay implements Invariant {
  @Override
  public void acknowledged(Server by, Point end, Overview all) {
    end.timeline().acknowledge(end.index());
    all.history().acknowledged(by.promotionEpoch());
    // A primary that does not know of its successor must get no confirmation.
    if (by.waitedFor(end.index())) {
      end.timeline().keep(end.index());
      for (Timeline later : all.history().timelinesAfter(by.promotionEpoch())) {
        if (!new Point(later, later.switchAt()).holds(end.timeline(), end.index())) {
          throw violated(
              "%s acknowledged %s in epoch %s, and timeline %d, begun since, lacks it",
              by.me(), end, by.promotionEpoch(), later.number());
        }
      }
    }
  }

  @Override
  public void read(Server from, Point seen, Overview all) {
    // Until its first write, an upgraded database shows nothing that a rollback would lose.
    Point data = from.directory().isWritten() ? seen : seen.at(seen.timeline().switchAt());
    if (from.isConfirmed(data.timeline())) {
      data.timeline().show(data.index());
    }
  }

  @Override
  public void promoted(Server server, Epoch epoch, Overview all) {
    Point has = server.directory().flushed();
    for (Timeline each : all.history().timelinesBefore(epoch)) {
      if (each.mayBeReplacedBy(has.timeline())) {
        continue; // After an undo, the old history's writes are checked again.
      }
      if (each.kept() >= 0 && !has.holds(each, each.kept())) {
        throw violated(
            "%s, promoted in epoch %s at %s, lacks %d:%d, which was acknowledged",
            server.me(), epoch, has, each.number(), each.kept());
      }
      if (all.fenceWorks() && each.shown() >= 0 && !has.holds(each, each.shown())) {
        throw violated(
            "%s, promoted in epoch %s at %s, lacks %d:%d, which was shown",
            server.me(), epoch, has, each.number(), each.shown());
      }
    }
  }
}
