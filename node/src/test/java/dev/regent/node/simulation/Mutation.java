package dev.regent.node.simulation;

import dev.regent.node.core.witness.SimulatedWitness;
import dev.regent.node.simulation.member.Environment;
import dev.regent.node.simulation.member.ShellClause;

/** The rules for a run: either intact, or with one clause broken. */
public record Mutation(
    Environment.Core core, SimulatedWitness.Ballot ballot, java.util.Set<ShellClause> broken) {
  public static final Mutation NONE =
      new Mutation(Environment.Core.PRODUCTION, SimulatedWitness.production(), java.util.Set.of());

  public boolean keeps(ShellClause clause) {
    return !broken.contains(clause);
  }
}
