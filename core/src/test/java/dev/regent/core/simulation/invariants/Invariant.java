package dev.regent.core.simulation.invariants;

import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.model.Point;
import dev.regent.core.simulation.model.Server;
import dev.regent.protocol.values.Epoch;

/** A condition that must always hold. It throws a {@link Violation} otherwise. */
public interface Invariant {

  /** Checked after every event. */
  default void afterEvent(Overview all) {}

  /** A write was acknowledged, and the acknowledgement has left the server. */
  default void acknowledged(Server by, Point end, Overview all) {}

  /** A client has read from a primary. */
  default void read(Server from, Point seen, Overview all) {}

  /**
   * A response that the fence held has reached its client. Its server was promoted in that epoch.
   */
  default void heldAnswerArrived(Server from, Epoch heldIn, Overview all) {}

  /** A server has come up. */
  default void started(Server server, Overview all) {}

  /** A server takes writes. */
  default void promoted(Server server, Epoch epoch, Overview all) {}

  /** A witness has written its record. */
  default void recorded(Member member, Overview all) {}

  /** Creates a violation that names this invariant. */
  default Violation violated(String what, Object... values) {
    return new Violation(getClass().getSimpleName(), what.formatted(values));
  }
}
