package dev.regent.core.simulation.exhaustive;

import dev.regent.core.decision.MemberLists;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.State;
import dev.regent.core.simulation.Mutation;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** A small cluster's configuration, its rules, and what may happen to it. */
public final class Scenario {
  private static final List<MemberId> NAMES = Stream.of("a", "b", "c").map(MemberId::new).toList();
  private static final MemberId ARBITER = new MemberId("x");

  /** Each wait lasts slightly more than a lease, so longer timeouts expire after a few waits. */
  private static final Rules.Timing TIMING =
      new Rules.Timing(
          Duration.ofSeconds(1),
          Duration.ofSeconds(1),
          Duration.ofSeconds(60),
          Duration.ofMillis(300),
          Duration.ofSeconds(60),
          Duration.ofSeconds(20),
          Duration.ofSeconds(2),
          Duration.ofSeconds(1000),
          Duration.ofSeconds(10),
          Duration.ZERO);

  private final List<MemberId> data;
  private final List<MemberId> members;
  private final List<Rules> rules;
  private final Mutation mutation;
  private final boolean fenceWorks;
  private final boolean waits;
  private final Set<Fault> faults;
  private final Allowance allowance;
  private final Map<Long, State> begun = new HashMap<>();

  private Scenario(
      List<MemberId> data,
      List<MemberId> arbiters,
      Mutation mutation,
      boolean fenceWorks,
      boolean waits,
      Set<Fault> faults,
      Allowance allowance) {
    this.data = data;
    this.members = Stream.concat(data.stream(), arbiters.stream()).toList();
    Rules.Commits commits = new Rules.Commits(1, !waits, 1_000_000, false);
    this.rules =
        members.stream()
            .map(me -> new Rules(me, MemberLists.of(data, arbiters, data), commits, TIMING))
            .toList();
    this.mutation = mutation;
    this.fenceWorks = fenceWorks;
    this.waits = waits;
    this.faults = Set.copyOf(faults);
    this.allowance = allowance;
  }

  /** Returns two data members and an arbiter, without faults. */
  public static Scenario twoAndAnArbiter() {
    return new Scenario(
        NAMES.subList(0, 2), List.of(ARBITER), Mutation.NONE, true, true, Set.of(), Allowance.NONE);
  }

  /** Returns three data members, without faults. */
  public static Scenario three() {
    return new Scenario(NAMES, List.of(), Mutation.NONE, true, true, Set.of(), Allowance.NONE);
  }

  public Scenario playing(Mutation next) {
    return new Scenario(data, arbiters(), next, fenceWorks, waits, faults, allowance);
  }

  /** Returns a copy that caches its decisions, for use in one search. */
  Scenario memoizing() {
    Mutation all = mutation;
    return playing(new Mutation(new MemoizedCore(all.core()), all.ballot(), all.broken()));
  }

  /**
   * Returns a node's initial state. It is the same object for the same time, as {@link
   * MemoizedCore} requires.
   */
  State begun(long now) {
    return begun.computeIfAbsent(now, Scenario::withoutSnapshots);
  }

  /** No disk goes back in time here, and comparing copies would only multiply the states. */
  private static State withoutSnapshots(long now) {
    State initial = State.initial(new Moment(now));
    Facts facts = initial.facts();
    return new State(
        facts.withSnapshotCheck(facts.snapshotCheck().withPassed(true)), initial.phase());
  }

  /** Sets the budget of faults, writes and lease periods. */
  public Scenario allowing(Set<Fault> kinds, int number, int writes, int leases) {
    return new Scenario(
        data,
        arbiters(),
        mutation,
        fenceWorks,
        waits,
        kinds,
        new Allowance(number, writes, leases));
  }

  /** Commits wait for no standby. */
  public Scenario asynchronous() {
    return new Scenario(data, arbiters(), mutation, fenceWorks, false, faults, allowance);
  }

  public Scenario withoutFence() {
    return new Scenario(data, arbiters(), mutation, false, waits, faults, allowance);
  }

  private List<MemberId> arbiters() {
    return members.subList(data.size(), members.size());
  }

  List<MemberId> data() {
    return data;
  }

  List<MemberId> members() {
    return members;
  }

  Rules rules(int who) {
    return rules.get(who);
  }

  Mutation mutation() {
    return mutation;
  }

  boolean fenceWorks() {
    return fenceWorks;
  }

  boolean waits() {
    return waits;
  }

  boolean allows(Fault kind) {
    return faults.contains(kind);
  }

  Allowance allowance() {
    return allowance;
  }

  @Override
  public String toString() {
    return "%s%s%s, %d faults"
        .formatted(
            members,
            waits ? "" : ", asynchronous",
            fenceWorks ? "" : ", without a fence",
            allowance.faults());
  }
}
