package dev.regent.core.simulation.invariants;

import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.model.Server;
import org.jspecify.annotations.Nullable;

/** S10: at most one primary at a time has client access open. */
public final class OneServesAtATime implements Invariant {
  @Override
  public void afterEvent(Overview all) {
    if (!all.fenceWorks()) {
      return;
    }
    @Nullable Server first = null;
    for (Member member : all.members()) {
      Server server = member.server();
      if (server.serves()) {
        if (first != null) {
          throw violated("%s and %s both serve", first.me(), server.me());
        }
        first = server;
      }
    }
  }
}
