package dev.regent.core.simulation.scenario;

import dev.regent.core.simulation.engine.Pace;
import dev.regent.core.simulation.model.Level;
import java.time.Duration;
import java.util.List;

/**
 * The clusters in which a scenario is played.
 *
 * @param acks how many standbys must confirm a commit
 * @param levels the commit levels to choose from
 * @param leaseMillis the shortest lease that leaves enough time for the scenario
 * @param witnessGone how long a witness is unreachable before it loses its vote
 * @param leasesDiffer whether the lease differs between members and between starts
 */
public record ScenarioSettings(
    int data,
    int arbiters,
    int acks,
    List<Level> levels,
    boolean fenceWorks,
    int leaseMillis,
    Duration witnessGone,
    boolean leasesDiffer,
    Pace pace) {
  /** This is longer than any run. */
  public static final Duration NEVER = Duration.ofHours(1);

  private static final List<Level> WAITING =
      List.of(Level.REMOTE_WRITE, Level.ON, Level.REMOTE_APPLY);

  public ScenarioSettings {
    levels = List.copyOf(levels);
  }

  /** Returns the usual deployment: two data members and an arbiter. */
  static ScenarioSettings small() {
    return of(2, 1, 1);
  }

  /** Returns a cluster that survives the loss of two members. */
  static ScenarioSettings large() {
    return of(3, 2, 1);
  }

  static ScenarioSettings of(int data, int arbiters, int acks) {
    return new ScenarioSettings(data, arbiters, acks, WAITING, true, 700, NEVER, false, Pace.QUICK);
  }

  ScenarioSettings at(Level... those) {
    return new ScenarioSettings(
        data,
        arbiters,
        acks,
        List.of(those),
        fenceWorks,
        leaseMillis,
        witnessGone,
        leasesDiffer,
        pace);
  }

  ScenarioSettings withoutFence() {
    return new ScenarioSettings(
        data, arbiters, acks, levels, false, leaseMillis, witnessGone, leasesDiffer, pace);
  }

  ScenarioSettings lease(int millis) {
    return new ScenarioSettings(
        data, arbiters, acks, levels, fenceWorks, millis, witnessGone, leasesDiffer, pace);
  }

  ScenarioSettings withDifferentLeases() {
    return new ScenarioSettings(
        data, arbiters, acks, levels, fenceWorks, leaseMillis, witnessGone, true, pace);
  }

  ScenarioSettings pace(Pace slow) {
    return new ScenarioSettings(
        data, arbiters, acks, levels, fenceWorks, leaseMillis, witnessGone, leasesDiffer, slow);
  }

  ScenarioSettings witnessGone(Duration after) {
    return new ScenarioSettings(
        data, arbiters, acks, levels, fenceWorks, leaseMillis, after, leasesDiffer, pace);
  }
}
