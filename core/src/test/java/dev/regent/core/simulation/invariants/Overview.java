package dev.regent.core.simulation.invariants;

import dev.regent.core.simulation.member.Member;
import java.util.List;

/** The whole cluster at once, as no member can see it. */
public interface Overview {
  long now();

  List<Member> members();

  boolean fenceWorks();

  History history();
}
