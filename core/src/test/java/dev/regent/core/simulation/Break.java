package dev.regent.core.simulation;

import dev.regent.core.simulation.member.Environment;
import dev.regent.core.simulation.member.Environment.Core;
import dev.regent.core.simulation.member.ShellClause;
import dev.regent.core.voter.SimulatedWitness;
import dev.regent.core.voter.SimulatedWitness.Ballot;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** How a clause of the rules is broken; several breaks can be combined. */
record Break(UnaryOperator<Core> core, Optional<Ballot> ballot, Set<ShellClause> shell) {
  Break {
    shell = Set.copyOf(shell);
  }

  static Break core(UnaryOperator<Core> core) {
    return new Break(core, Optional.empty(), Set.of());
  }

  static Break ballot(Ballot ballot) {
    return new Break(UnaryOperator.identity(), Optional.of(ballot), Set.of());
  }

  static Break shell(ShellClause first, ShellClause... more) {
    return new Break(UnaryOperator.identity(), Optional.empty(), EnumSet.of(first, more));
  }

  /** Combines two breaks. At most one of them may change the voter. */
  Break and(Break other) {
    if (ballot.isPresent() && other.ballot.isPresent()) {
      throw new IllegalArgumentException("one voter, two breaks");
    }
    Set<ShellClause> both = new HashSet<>(shell);
    both.addAll(other.shell);
    return new Break(inner -> core.apply(other.core.apply(inner)), ballot.or(other::ballot), both);
  }

  /** The rules with this break. */
  Mutation mutation() {
    return new Mutation(
        core.apply(Environment.Core.PRODUCTION),
        ballot.orElseGet(SimulatedWitness::production),
        shell);
  }
}
