package dev.regent.core.simulation;

import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.engine.Trace;
import dev.regent.core.simulation.invariants.Violation;
import dev.regent.core.simulation.member.Member;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/** One run, from an empty cluster through the faults of its seed to a fault-free end. */
final class Simulation {
  private static final long FOUNDING = 90 * Scheduler.SECOND;

  /** This allows for backoffs, the hold after a resignation, and up to two clones. */
  private static final long RECOVERY = 120 * Scheduler.SECOND;

  /** The statistics of a completed run. */
  record Result(long events, long acknowledged, long simulatedNanos, long outageNanos) {}

  private final World world;
  private final Faults faults;
  private final Scheduler scheduler;

  private Simulation(World world) {
    this.world = world;
    this.scheduler = world.scheduler();
    this.faults = world.faults();
  }

  static Result run(SimulationSettings setting, Mutation mutation, Trace trace) {
    return new Simulation(new World(setting, mutation, trace)).run();
  }

  /**
   * Runs one sequence without other faults, and interrupts it before a member's n-th effect.
   *
   * @return whether there was an n-th effect
   */
  static boolean interrupted(
      SimulationSettings setting,
      Interruption.Sequence sequence,
      int victim,
      int step,
      boolean nodeOnly) {
    World world = new World(setting, Mutation.NONE, Trace.silent());
    Interruption interruption =
        new Interruption(
            world,
            sequence,
            world.members().get(victim),
            step,
            nodeOnly ? world::killNode : world::crash);
    world.interruption(interruption);
    Simulation simulation = new Simulation(world);
    simulation.begin();
    if (!sequence.isFounding()) {
      simulation.await("NotFounded", FOUNDING, world.setting()::isRedundant);
      interruption.begin();
      simulation.pass(10 * Scheduler.SECOND);
    }
    simulation.await("NotRedundantAgain", RECOVERY, world.setting()::isWhole);
    return interruption.hasHappened();
  }

  /**
   * Measures the time from the loss of the primary's container until another member admits clients.
   */
  static Duration outage(SimulationSettings setting) {
    World world = new World(setting, Mutation.NONE, Trace.silent());
    Simulation simulation = founded(world);
    world.crash(world.member(simulation.inForce().orElseThrow().primary()));
    return simulation.awaitPrimary();
  }

  /** Creates the cluster without faults, and lets it run under load for a few seconds. */
  static Simulation founded(World world) {
    Simulation simulation = new Simulation(world);
    simulation.begin();
    simulation.await("NotFounded", FOUNDING, world.setting()::isRedundant);
    simulation.pass(5 * Scheduler.SECOND);
    return simulation;
  }

  /** Waits until a member admits clients, and returns how long that took. */
  Duration awaitPrimary() {
    long begin = scheduler.now();
    while (world.members().stream().noneMatch(member -> member.server().serves())) {
      if (scheduler.now() - begin > RECOVERY) {
        throw new Violation("NobodyTakesOver", "in force: %s".formatted(inForce()));
      }
      world.step();
    }
    return Duration.ofNanos(scheduler.now() - begin);
  }

  void awaitRedundant() {
    await("NotRedundantAgain", RECOVERY, world.setting()::isRedundant);
  }

  private void begin() {
    for (Member member : world.members()) {
      scheduler.after(scheduler.between(0, Scheduler.SECOND), () -> world.bootIfDown(member));
    }
    for (int i = 0; i < 2; i++) {
      Client client = new Client(world);
      scheduler.after(i * Scheduler.MILLI, client::next);
    }
    Subscription subscription = new Subscription(world);
    if (world.setting().subscribes()) {
      scheduler.after(2 * Scheduler.MILLI, subscription::next);
    }
  }

  void pass(long duration) {
    long until = scheduler.now() + duration;
    while (scheduler.now() < until) {
      world.step();
    }
  }

  private Result run() {
    begin();
    boolean founded = world.setting().scenario().settings().isPresent() || scheduler.chance(0.9);
    if (founded) {
      await("NotFounded", FOUNDING, world.setting()::isRedundant);
    }
    Optional<ClusterState> before = inForce();
    faults.begin();
    pass(world.setting().seconds() * Scheduler.SECOND);
    if (world.setting().scenario().sparesThePrimary()) {
      expectUndisturbed(before.orElseThrow());
    }
    faults.end();
    long calm = scheduler.now();
    await("NotRedundantAgain", RECOVERY, world.setting()::isWhole);
    awaitRemoteMember();
    awaitSinglePrimary();
    return new Result(
        scheduler.executed(),
        world.history().acknowledged(),
        scheduler.now(),
        scheduler.now() - calm);
  }

  /** Waits until the cluster is writable and redundant, and checks that writes then succeed. */
  private void await(String otherwise, long within, Predicate<ClusterState> state) {
    long until = scheduler.now() + within;
    long writes = Long.MAX_VALUE;
    Optional<ClusterState> seen = Optional.empty();
    boolean redundant = false;
    while (world.history().acknowledged() < writes) {
      if (scheduler.now() > until) {
        throw new Violation(
            otherwise, "within %d s; in force: %s".formatted(within / Scheduler.SECOND, inForce()));
      }
      // The cluster state rarely changes, and a run has millions of steps.
      if (!inForce().equals(seen)) {
        seen = inForce();
        redundant = seen.filter(state).isPresent();
      }
      if (!redundant) {
        writes = Long.MAX_VALUE;
      } else if (writes == Long.MAX_VALUE) {
        writes = world.history().acknowledged() + 3;
      }
      world.step();
    }
  }

  /** If there is another site, every member except the primary follows it. */
  private void awaitRemoteMember() {
    long until = scheduler.now() + RECOVERY;
    while (world.setting().remote().isPresent() && !allFollow()) {
      if (scheduler.now() > until) {
        throw new Violation("RemoteMemberDoesNotFollow", "in force: %s".formatted(inForce()));
      }
      world.step();
    }
  }

  /** A fault beyond the guarantees may create a second primary, which must then step down. */
  private void awaitSinglePrimary() {
    long until = scheduler.now() + 5 * Scheduler.SECOND;
    while (world.members().stream().filter(it -> it.server().serves()).count() > 1) {
      if (scheduler.now() > until) {
        throw new Violation("SecondPrimaryStays", "in force: %s".formatted(inForce()));
      }
      world.step();
    }
  }

  private boolean allFollow() {
    MemberId primary = inForce().orElseThrow().primary();
    return world.setting().data().stream()
        .allMatch(member -> member.equals(primary) || world.server(member).isReceiving());
  }

  /** S3: no election took place while a majority reached the primary. */
  private void expectUndisturbed(ClusterState before) {
    for (Member member : world.members()) {
      boolean driven =
          member.record().filter(it -> it.promise().isAfter(before.epoch())).isPresent();
      if (driven) {
        throw new Violation(
            "HealthyPrimaryDisturbed",
            "%s promised epoch %s, and the primary of epoch %s was never lost"
                .formatted(member.me(), member.record().orElseThrow().promise(), before.epoch()));
      }
    }
  }

  private Optional<ClusterState> inForce() {
    return world.history().inForce();
  }
}
