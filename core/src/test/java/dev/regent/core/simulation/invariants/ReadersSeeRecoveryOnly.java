package dev.regent.core.simulation.invariants;

import dev.regent.core.simulation.member.Member;

/** S9: read-only access is never open on a server that takes writes. */
public final class ReadersSeeRecoveryOnly implements Invariant {
  @Override
  public void afterEvent(Overview all) {
    if (!all.fenceWorks()) {
      return;
    }
    for (Member member : all.members()) {
      if (member.server().isPrimary() && member.kernel().admitsReaders()) {
        throw violated("%s takes writes while readers are admitted", member.me());
      }
    }
  }
}
