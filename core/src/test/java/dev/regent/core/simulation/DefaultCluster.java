package dev.regent.core.simulation;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.TimingBuilder;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.engine.TcpStreams;
import dev.regent.core.simulation.engine.Trace;
import dev.regent.core.simulation.member.Member;
import dev.regent.protocol.values.ClusterState;
import java.io.File;
import java.time.Duration;
import java.util.List;

/**
 * A redundant cluster of two data members and an arbiter that has the product's default timing and
 * communicates over TCP. It has no faults other than those that a test injects.
 */
record DefaultCluster(World world, Simulation simulation) {
  private static final Config DEFAULTS =
      ConfigFactory.parseFile(new File("../node/src/main/resources/reference.conf"));
  static final Duration LEASE = DEFAULTS.getDuration("regent.timing.lease");

  /** Creates a cluster on a local network without packet loss. */
  static DefaultCluster start(long run) {
    return start(run, LEASE, Duration.ofMillis(1), 0);
  }

  /**
   * Creates a cluster.
   *
   * @param run selects the random numbers
   * @param loss the probability that a segment is lost
   */
  static DefaultCluster start(long run, Duration lease, Duration roundTrip, double loss) {
    // These seeds have neither strict mode nor differing leases.
    SimulationSettings calm = SimulationSettings.calm(2 + 33 * run, 2, 1, 1);
    Rules.Timing timing =
        TimingBuilder.from(calm.timing())
            .lease(lease)
            .hold(DEFAULTS.getDuration("regent.timing.hold"))
            .dropAfter(DEFAULTS.getDuration("regent.replication.drop-after"))
            .dropSlowAfter(DEFAULTS.getDuration("regent.replication.drop-slow-after"))
            .goneAfter(DEFAULTS.getDuration("regent.replication.gone-after"))
            .witnessGone(DEFAULTS.getDuration("regent.timing.witness-gone-after"))
            .unresponsive(DEFAULTS.getDuration("regent.timing.unresponsive-after"))
            .build();
    World world = new World(calm.withTiming(timing), Mutation.NONE, Trace.silent());
    world.heartbeatInterval(DEFAULTS.getDuration("regent.timing.heartbeat-interval").toNanos());
    world.links().use(new TcpStreams(world.scheduler(), roundTrip.toNanos(), loss));
    return new DefaultCluster(world, Simulation.founded(world));
  }

  ClusterState state() {
    return world.history().inForce().orElseThrow();
  }

  Member primary() {
    return world.member(state().primary());
  }

  Member standby() {
    return world.members().get(world.members().getFirst() == primary() ? 1 : 0);
  }

  Member arbiter() {
    return world.members().getLast();
  }

  /** Returns a random duration, in nanoseconds, between these numbers of milliseconds. */
  long millis(long least, long most) {
    return world.scheduler().between(least * Scheduler.MILLI, most * Scheduler.MILLI);
  }

  /** Suspends all processes of these members for the given number of nanoseconds. */
  void pause(List<Member> members, long duration) {
    members.forEach(member -> world.faults().injection().freeze(member, duration));
  }

  /** Suspends the member's node, and waits for the given number of nanoseconds until it resumes. */
  void stall(Member member, long duration) {
    world.faults().injection().freezeNode(member, world.now() + duration);
    simulation.pass(duration);
  }

  /** Drops all packets to and from these members for the given number of nanoseconds. */
  void blackOut(List<Member> members, long duration) {
    members.forEach(member -> world.faults().injection().isolate(member, duration));
  }
}
