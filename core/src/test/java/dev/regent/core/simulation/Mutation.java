package dev.regent.core.simulation;

import dev.regent.core.simulation.member.Environment;
import dev.regent.core.simulation.member.ShellClause;
import dev.regent.core.voter.SimulatedWitness;

/** The rules for a run: either intact, or with one clause broken. */
public record Mutation(
    Environment.Core core, SimulatedWitness.Ballot ballot, java.util.Set<ShellClause> broken) {
  public static final Mutation NONE =
      new Mutation(Environment.Core.PRODUCTION, SimulatedWitness.production(), java.util.Set.of());

  public boolean keeps(ShellClause clause) {
    return !broken.contains(clause);
  }
}
