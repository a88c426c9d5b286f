package dev.regent.node.core.decision;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.core.decision.state.DecisionContext;
import dev.regent.node.core.decision.state.Effect;
import dev.regent.node.core.decision.state.Event;
import dev.regent.node.core.decision.state.Event.Directory;
import dev.regent.node.core.decision.state.Facts;
import dev.regent.node.core.decision.state.Moment;
import dev.regent.node.core.decision.state.Pace;
import dev.regent.node.core.decision.state.Phase;
import dev.regent.node.core.decision.state.Phase.ServerState;
import dev.regent.node.core.decision.state.Phase.Standby;
import dev.regent.node.core.decision.state.Rules;
import dev.regent.node.core.decision.state.State;
import dev.regent.node.core.decision.state.Transition;
import dev.regent.node.core.values.ReplicationView;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.Resignation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A member under test. The test sends it events and advances its clock. */
public final class TestNode {
  private final Rules rules;
  private State state;
  private Moment now = new Moment(1_000_000_000_000_000L);
  private List<Effect> effects = List.of();

  private TestNode(Rules rules) {
    this.rules = rules;
    this.state = State.initial(now);
  }

  /** A member that has just started. */
  static TestNode started(Rules rules) {
    return new TestNode(rules);
  }

  /** Returns a standby that streams from the recorded primary and receives its heartbeats. */
  public static TestNode standby(Rules rules, ClusterState clusterState) {
    return standby(rules, clusterState, Fixtures.copyOf(rules.me()));
  }

  /** Returns a streaming standby with the given copy of the data. */
  public static TestNode standby(Rules rules, ClusterState clusterState, Copy copy) {
    TestNode node = new TestNode(rules);
    node.knows(
        witnessed(clusterState),
        Fixtures.heartbeat(clusterState.primary(), clusterState.epoch()),
        new Event.DirectoryFound(Fixtures.directory(copy)),
        Fixtures.standbySees(
            new Position(clusterState.timeline(), Fixtures.lsn("0/6000000")), true));
    node.snapshotCheckPassed(true);
    return node.in(
        new Standby(
            ServerState.RUNNING,
            Optional.of(clusterState.primary()),
            Phase.UpstreamChange.DONE,
            node.now,
            node.now,
            node.now,
            Optional.empty(),
            Optional.empty()));
  }

  /** Returns a member that has restarted and is in recovery without an upstream. */
  static TestNode restarted(Rules rules, ClusterState clusterState) {
    TestNode node = standby(rules, clusterState);
    return node.in(Standby.begin(ServerState.RUNNING, node.now, node.now));
  }

  /** Returns the recorded primary after a restart with a different data directory. */
  static TestNode displaced(ClusterState clusterState) {
    TestNode node =
        standby(Fixtures.pair(Fixtures.MASTER), clusterState, Fixtures.MASTERS_RESTORED);
    node.later(Duration.ofSeconds(2))
        .knows(Fixtures.standbySees(Fixtures.at(2, "0/3000000"), false));
    return node.in(Standby.begin(ServerState.RUNNING, node.now, node.now));
  }

  /** A primary whose first cluster state is in force and that has done nothing since. */
  static TestNode newPrimary(Rules rules, ClusterState clusterState) {
    TestNode node = new TestNode(rules);
    node.knows(
        witnessed(clusterState),
        new Event.DirectoryFound(Fixtures.directory(Fixtures.copyOf(rules.me()))));
    DecisionContext context = new DecisionContext(rules, node.state.facts(), node.now);
    return node.in(PrimaryPolicy.begin(clusterState, clusterState.history().getLast(), context));
  }

  /** Returns a primary that accepts clients: it has a lease, and its standbys have confirmed. */
  static TestNode primary(Rules rules, ClusterState clusterState) {
    TestNode node = newPrimary(rules, clusterState);
    ReplicationView.Standby[] standbys =
        clusterState.inSync().copies().stream()
            .map(copy -> Fixtures.streaming(copy, "0/6000000"))
            .toArray(ReplicationView.Standby[]::new);
    node.on(Fixtures.primarySees("0/6000000", standbys));
    node.on(new Event.SyncStandbysSet(clusterState.inSync(), Fixtures.lsn("0/6000000")));
    node.on(new Event.LeaseExtended(clusterState.epoch(), node.leaseFromNow()));
    node.on(new Event.ClientAccessChanged(true));
    node.effects = List.of();
    return node;
  }

  public static Event.WitnessReported witnessed(ClusterState clusterState) {
    return witnessed(clusterState.epoch().number(), clusterState);
  }

  public static Event.WitnessReported witnessed(long promise, ClusterState clusterState) {
    return new Event.WitnessReported(
        new Epoch(promise), Optional.of(clusterState), Optional.empty(), Epoch.NONE);
  }

  public static Event.WitnessReported resigned(ClusterState clusterState, Resignation resignation) {
    return new Event.WitnessReported(
        clusterState.epoch(), Optional.of(clusterState), Optional.of(resignation), Epoch.NONE);
  }

  static Event.WitnessReported detached(long epoch, ClusterState clusterState) {
    return new Event.WitnessReported(
        new Epoch(epoch), Optional.of(clusterState), Optional.empty(), new Epoch(epoch));
  }

  /** Whether its data directory is known not to have gone back in time (S16). */
  TestNode snapshotCheckPassed(boolean passed) {
    Facts facts = state.facts();
    state =
        new State(facts.withSnapshotCheck(facts.snapshotCheck().withPassed(passed)), state.phase());
    return this;
  }

  TestNode in(Phase phase) {
    state = new State(state.facts(), phase);
    return this;
  }

  /** Adds these events to the member's facts without running a decision. */
  TestNode knows(Event... events) {
    for (Event event : events) {
      state = new State(state.facts().learn(event, now), state.phase());
    }
    return this;
  }

  TestNode holds(Directory directory) {
    return knows(new Event.DirectoryFound(directory));
  }

  /** Returns how often the member checks its deadlines and polls PostgreSQL. */
  Pace pace() {
    return Pace.of(rules, state, now);
  }

  /** Advances the clock without sending an event. */
  public TestNode later(Duration by) {
    now = now.plus(by);
    return this;
  }

  /** Sends these events, and keeps the effects of all of them for assertions. */
  public TestNode on(Event... events) {
    List<Effect> all = new ArrayList<>();
    for (Event event : events) {
      Transition transition = FailoverPolicy.decide(rules, state, event, now);
      state = transition.next();
      all.addAll(transition.effects());
    }
    effects = all;
    return this;
  }

  /** Advances the clock tick by tick, and sends these events with every tick. */
  TestNode passes(Duration time, Event... alongside) {
    List<Effect> all = new ArrayList<>();
    Moment end = now.plus(time);
    while (now.isBefore(end)) {
      later(Fixtures.TICK);
      on(alongside);
      all.addAll(effects);
      on(new Event.Ticked());
      all.addAll(effects);
    }
    effects = all;
    return this;
  }

  /** Sends an answer to the member's last request. */
  TestNode answered(MemberId from, Answer answer) {
    return on(new Event.Answered(round(), from, answer));
  }

  TestNode granted(MemberId from, long epoch, ClusterState known) {
    return answered(
        from, new Answer.VoteGranted(new Epoch(epoch), Optional.of(known), Optional.empty()));
  }

  TestNode refused(MemberId from, long promise, ClusterState known, Refusal reason) {
    return answered(
        from, new Answer.Refused(new Epoch(promise), Optional.of(known), Optional.empty(), reason));
  }

  /** Makes these witnesses confirm the last request, beginning with this member's own. */
  TestNode recordedBy(MemberId... witnesses) {
    List<Effect> all = new ArrayList<>();
    for (MemberId witness : witnesses) {
      ClusterState clusterState =
          state.phase() instanceof Phase.HandingOver handing
              ? handing.clusterState()
              : ((Phase.Writable) state.phase()).clusterState();
      answered(
          witness, new Answer.ClusterStateRecorded(clusterState.epoch(), clusterState.revision()));
      all.addAll(effects);
    }
    effects = all;
    return this;
  }

  /** Elects this member: runs the pre-vote, then grants its own vote and the other member's. */
  TestNode electedIn(long epoch, MemberId by, ClusterState known) {
    on(new Event.Ticked());
    granted(rules.me(), epoch, known).granted(by, epoch, known); // Pre-vote.
    on(new Event.PrimaryProbed(false)); // Only a late pre-vote waits for this.
    granted(rules.me(), epoch, known); // The member's own vote.
    return granted(by, epoch, known);
  }

  /** Reports that the standby has detached, and that its witness has recorded this. */
  TestNode detachedIn(long epoch, Position position) {
    on(new Event.Detached(new Epoch(epoch), position));
    List<Effect> all = new ArrayList<>(effects);
    on(new Event.DetachmentRecorded(new Epoch(epoch)));
    all.addAll(effects);
    effects = all;
    return this;
  }

  public Moment now() {
    return now;
  }

  public Moment leaseFromNow() {
    return now.plus(rules.lease());
  }

  public long round() {
    return state.facts().round();
  }

  public State state() {
    return state;
  }

  public Rules rules() {
    return rules;
  }

  public Phase phase() {
    return state.phase();
  }

  <T extends Phase> T phase(Class<T> kind) {
    assertThat(state.phase()).isInstanceOf(kind);
    return kind.cast(state.phase());
  }

  /** The effects of the last step, without log lines. */
  List<Effect> effects() {
    return effects.stream()
        .filter(
            effect -> !(effect instanceof Effect.Log || effect instanceof Effect.RecordConfirmed))
        .toList();
  }

  <T> List<T> effects(Class<T> kind) {
    return effects.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /** Returns the requests of the last step, with their recipients. */
  List<Asked> asked() {
    return effects(Effect.Ask.class).stream()
        .map(ask -> new Asked(ask.to(), ask.request()))
        .toList();
  }

  record Asked(Set<MemberId> members, Request request) {}

  static Asked asked(Request request, MemberId... members) {
    return new Asked(Set.of(members), request);
  }
}
