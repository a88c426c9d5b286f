package dev.regent.core.simulation.member;

import dev.regent.core.decision.SnapshotPolicy;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Pace;
import dev.regent.core.decision.state.State;
import dev.regent.core.decision.state.Transition;
import dev.regent.core.report.StatusBuilder;
import dev.regent.core.simulation.engine.Life;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.values.PortState;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.Suspect;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** One run of a member's node: the coordinator's state, with modelled sensors and actuators. */
public final class Node {
  private static final int MOST_REPLIES = 64;

  private final Member member;
  private final Environment environment;
  private final Scheduler scheduler;
  private final Life life = new Life();
  private final WitnessQueue witness;
  private final Questions questions;
  private final Heartbeats heartbeats;
  private final FenceQueue fence;
  private final Database database;
  private final Gossip gossip;
  private final Map<Long, Consumer<Answer>> replies = new LinkedHashMap<>();

  /** The database to adopt, as it was when this node started. */
  private final Optional<String> toAdopt;

  /** The members whose messages it accepts. */
  private MemberList currentMembers;

  private State state;
  private Pace pace = Pace.BRISK;
  private long awaited;
  private long lastReplyId;
  private long lastEffectAt;

  public Node(Member member, Environment environment) {
    this.member = member;
    this.environment = environment;
    this.scheduler = environment.scheduler();
    this.state = State.initial(new Moment(now()));
    this.currentMembers = member.rules().memberList();
    boolean holdsData = member.server().hasDirectory();
    toAdopt = member.server().toAdopt();
    witness = new WitnessQueue(this, holdsData);
    questions = new Questions(this);
    heartbeats = new Heartbeats(this);
    fence = new FenceQueue(this);
    database = new Database(this);
    gossip = new Gossip(this);
  }

  /**
   * Blocks client access, kills the processes of an earlier run, and then inspects the data
   * directory.
   */
  public void start() {
    if (member.hasManualFailover()) {
      state =
          new State(
              state.facts().learn(new Event.FailoverModeSet(true), new Moment(now())),
              state.phase());
    }
    scheduler.in(
        life,
        scheduler.around(5 * Scheduler.MILLI),
        () -> {
          member.kernel().install();
          scheduler.in(life, scheduler.around(20 * Scheduler.MILLI), this::begin);
        });
  }

  void readFailoverMode() {
    scheduler.in(life, 0, () -> tell(new Event.FailoverModeSet(member.hasManualFailover())));
  }

  private void begin() {
    member.server().end();
    member.server().relyOnMemory(false);
    witness.start();
    gossip.start();
    if (!member.rules().isArbiter()) {
      database.startProbes();
      database.begin();
      tell(
          new Event.DirectoryFound(
              member.server().hasDirectory()
                  ? member.server().directory().seen()
                  : new Event.Directory(
                      Optional.empty(), toAdopt, Optional.empty(), Optional.empty())));
    }
    tick();
  }

  private void tick() {
    tell(new Event.Ticked());
    awaitTick();
  }

  /** Schedules the next tick, and cancels one that was scheduled at another pace. */
  private void awaitTick() {
    long mine = ++awaited;
    scheduler.in(
        life,
        member.clock().real(pace.deadlines().toMillis() * Scheduler.MILLI),
        () -> {
          if (awaited == mine) {
            tick();
          }
        });
  }

  private void at(Pace next) {
    Pace before = pace;
    pace = next;
    if (!next.deadlines().equals(before.deadlines())) {
      awaitTick();
    }
    if (!next.replication().equals(before.replication()) && !member.rules().isArbiter()) {
      database.lookEvery(next.replication());
    }
  }

  /** Runs the decision, and then executes its effects in order, each after a short delay. */
  public void tell(Event event) {
    Transition transition = environment.core().decide(member.rules(), state, event, now());
    State before = state;
    state = transition.next();
    environment.decided(this, event, transition);
    at(pace.after(member.rules(), before, event, state, new Moment(now())));
    for (Effect effect : transition.effects()) {
      if (!(effect instanceof Effect.Log)) {
        lastEffectAt = Math.max(lastEffectAt, scheduler.now()) + scheduler.between(0, 20_000);
        scheduler.in(life, lastEffectAt - scheduler.now(), () -> perform(effect));
      }
    }
  }

  private void perform(Effect effect) {
    if (environment.prevents(this, effect)) {
      return;
    }
    switch (effect) {
      case Effect.Ask ask -> questions.put(ask);
      case Effect.Reply(long replyId, Answer answer) -> {
        Consumer<Answer> reply = replies.remove(replyId);
        if (reply != null) {
          reply.accept(answer);
        }
      }
      case Effect.ProbePrimary(var primary) -> probe(primary);
      case Effect.RecordDetachment(var epoch) -> witness.detach(epoch);
      case Effect.SendHeartbeats heartbeat -> heartbeats.begin(heartbeat);
      case Effect.StopHeartbeats stop -> heartbeats.end();
      case Effect.Exit(int status, String sentence) -> environment.exited(this, status, sentence);
      case Effect.SetMembers(MemberList next) -> currentMembers = next;
      case Effect.ToFence instruction -> fence.obey(instruction);
      case Effect.Log said -> {}
      case Effect.ToServer instruction -> database.obey(instruction);
      case Effect.ReadSettings instruction ->
          throw new IllegalStateException("no decision's: " + instruction);
      case Effect.CatchUp instruction ->
          throw new IllegalStateException("no decision's: " + instruction);
      case Effect.CheckUpgrade instruction ->
          throw new IllegalStateException("no decision's: " + instruction);
      case Effect.PollReplication pace ->
          throw new IllegalStateException("the coordinator's, not the decision's: " + pace);
    }
  }

  /** A probe takes one round trip, or times out. A dead machine may or may not refuse it. */
  private void probe(MemberId primary) {
    boolean isUp = environment.member(primary).isUp();
    boolean isSilent =
        !environment.links().isWhole(member.me(), primary) || (!isUp && scheduler.chance(0.5));
    PortState result = isSilent ? PortState.SILENT : isUp ? PortState.OPEN : PortState.CLOSED;
    later(
        isSilent ? 200 * Scheduler.MILLI : 2 * environment.links().delay(),
        () -> tell(new Event.PrimaryProbed(result)));
  }

  /** While the disk is full, checks for free space once per second. */
  public void lookAtDisk() {
    boolean full = member.isFull(scheduler.now());
    tell(new Event.DiskSpaceSeen(full ? Optional.of("its disk is full") : Optional.empty()));
    if (full) {
      later(Scheduler.SECOND, this::lookAtDisk);
    }
  }

  /** Receives a request from another member. */
  public void receive(MemberId from, Request request, Consumer<Answer> reply) {
    if (!knows(from)) {
      reply.accept(
          new Answer.Refused(Epoch.NONE, Optional.empty(), Optional.empty(), Refusal.STRANGER));
      return;
    }
    switch (request) {
      case Request.Detach(var epoch) -> {
        if (replies.size() >= MOST_REPLIES) {
          replies.remove(replies.keySet().iterator().next());
        }
        replies.put(++lastReplyId, reply);
        tell(new Event.DetachRequested(from, epoch, lastReplyId));
      }
      case Request.BecomeCandidate(var epoch) -> {
        tell(new Event.CandidacyRequested(from, epoch));
        reply.accept(new Answer.Noted());
      }
      case Request.Leave leave -> {
        tell(new Event.LeaveRequested(from));
        reply.accept(new Answer.Noted());
      }
      case Request.ConfirmFromMemory asked -> {
        database.confirmFromMemory();
        reply.accept(new Answer.ConfirmsFromMemory());
      }
      case Request.ExecuteCommand asked ->
          throw new IllegalStateException("no decision's: " + asked);
      case Request.ToSettings asked -> throw new IllegalStateException("no decision's: " + asked);
      case Request.ReportStatus(Optional<Suspect> suspect) -> {
        suspect.ifPresent(it -> tell(new Event.ExaminationRequested(from)));
        reply.accept(
            new Answer.StatusReported(
                StatusBuilder.of(member.rules(), state, new Moment(now())),
                suspect
                    // An examination takes time, so most answers have no result.
                    .filter(
                        it ->
                            member.server().answers()
                                && member.server().hasDirectory()
                                && scheduler.chance(0.4))
                    .map(it -> member.server().directory().files().examine(it))));
      }
      case Request.ToWitness question ->
          witness.asked(
              from,
              question,
              answer -> reply.accept(answer instanceof Answer.Known known ? told(known) : answer));
    }
  }

  private Answer.Known told(Answer.Known known) {
    return SnapshotPolicy.describe(known, state)
        .withToAdopt(toAdopt)
        .withConfigured(member.rules().memberList().names());
  }

  /** Whether that is a member, as far as this node knows. */
  public boolean knows(MemberId other) {
    return currentMembers.contains(other) || other.equals(member.me());
  }

  /** The members, as far as this node knows. */
  Set<MemberId> currentMembers() {
    return new LinkedHashSet<>(currentMembers.names());
  }

  /** Returns the members that have no database. */
  List<MemberId> arbiters() {
    return currentMembers.names(Role.ARBITER);
  }

  /** The other members. */
  Set<MemberId> others() {
    Set<MemberId> others = currentMembers();
    others.remove(member.me());
    return others;
  }

  /** The other members in this one's site. */
  Set<MemberId> othersInSite() {
    Set<MemberId> others = others();
    String mine = currentMembers.siteOf(member.me());
    others.removeIf(other -> !currentMembers.siteOf(other).equals(mine));
    return others;
  }

  public Life life() {
    return life;
  }

  public Member member() {
    return member;
  }

  public Environment environment() {
    return environment;
  }

  public State state() {
    return state;
  }

  public Database database() {
    return database;
  }

  /** A crash during a write leaves either the old record or the new one. */
  public void crash() {
    witness.crash();
    life.end();
  }

  long now() {
    return member.clock().local(scheduler.now());
  }

  /** Runs the action later, if this node still runs then. */
  void later(long delay, Runnable action) {
    scheduler.in(life, delay, action);
  }
}
