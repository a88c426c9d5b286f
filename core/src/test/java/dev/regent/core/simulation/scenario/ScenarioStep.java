package dev.regent.core.simulation.scenario;

/** A sequence of related faults, with different timing on each run. */
@FunctionalInterface
interface ScenarioStep {
  void run(ScenarioCluster cluster, Roles roles);
}
