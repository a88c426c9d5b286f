package dev.regent.core.decision;

import static dev.regent.core.decision.Fixtures.ARBITER;
import static dev.regent.core.decision.Fixtures.LEASE;
import static dev.regent.core.decision.Fixtures.MASTER;
import static dev.regent.core.decision.Fixtures.NOBODY;
import static dev.regent.core.decision.Fixtures.ONLY_SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVE;
import static dev.regent.core.decision.Fixtures.SLAVES;
import static dev.regent.core.decision.Fixtures.at;
import static dev.regent.core.decision.Fixtures.clusterState;
import static dev.regent.core.decision.Fixtures.epoch;
import static dev.regent.core.decision.Fixtures.lsn;
import static dev.regent.core.decision.Fixtures.primarySees;
import static dev.regent.core.decision.Fixtures.standbySees;
import static dev.regent.core.decision.Fixtures.streaming;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Event.Operation;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.VoteRound;
import dev.regent.core.report.StatusBuilder;
import dev.regent.core.values.Health;
import dev.regent.core.values.PortState;
import dev.regent.core.values.ProcessFailure;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Resignation;
import dev.regent.protocol.values.Suspect;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/** One state of every kind, and one event of every kind, for the golden table. */
final class SampleStates {
  private static final ClusterState PAIR = clusterState(1, 4, MASTER, ONLY_SLAVE);
  private static final ClusterState ALONE = clusterState(1, 4, MASTER, NOBODY);
  private static final ClusterState SUCCESSOR = clusterState(2, 2, SLAVE, NOBODY);
  private static final Position END = at(2, "0/7000000");
  private static final Event TICK = new Event.Ticked();
  private static final Event STOP = new Event.StopRequested();
  private static final Event EXITED = new Event.Exited();
  private static final Event NO_SPACE = new Event.DiskSpaceSeen(Optional.of("no disk space"));
  private static final Event LOST = new Event.GossipObserved(Set.of(MASTER));

  private SampleStates() {}

  /** Returns a member in each phase, keyed by a description of the phase. */
  static Map<String, TestNode> states() {
    Map<String, TestNode> all = new LinkedHashMap<>();
    beginning(all);
    standbys(all);
    electing(all);
    promoting(all);
    primary(all);
    stopping(all);
    upgrading(all);
    repairing(all);
    return all;
  }

  /** Each state is about to reach the step that the next probe or answer leads to. */
  private static void repairing(Map<String, TestNode> all) {
    Event file = faulty(Health.Extent.FILE);
    Event lost = faulty(Health.Extent.ROWS);
    all.put("pg-master has a damaged file", damagedPrimary(file));
    all.put(
        "pg-master has a damaged file, and repair is report",
        damagedPrimary(file).on(new Event.RepairModeSet(true)));
    all.put(
        "pg-master has a damaged file within an hour of a switchover",
        damagedPrimary(file).on(new Event.ExaminationRequested(MASTER), file));
    all.put("pg-slave has a damaged file, and is in sync", damagedStandby(PAIR, file));
    all.put(
        "pg-slave has a damaged file, and has left the in-sync set", damagedStandby(ALONE, file));
    all.put(
        "pg-slave rejects all logins",
        slave()
            .passes(
                Duration.ofMillis(4900),
                Fixtures.heartbeat(MASTER, epoch(1)),
                faulty(Health.Extent.SERVER))
            .later(Duration.ofMillis(300)));
    all.put(
        "pg-slave has a fault that is not in its data",
        damagedStandby(
            ALONE, new Event.Probed(new Health.Faulty("a reason", Health.Extent.DATABASE, false))));
    all.put("pg-slave has lost rows, and pg-master is lost", slave().on(lost, LOST));
  }

  private static Event faulty(Health.Extent extent) {
    return new Event.Probed(new Health.Faulty("a reason", extent, true));
  }

  private static TestNode damagedPrimary(Event fault) {
    TestNode node = primary(PAIR);
    return node.on(new Event.LeaseExtended(epoch(1), node.now().plus(Duration.ofSeconds(7))))
        .passes(
            Duration.ofSeconds(6), primarySees("0/7000000", streaming(SLAVES, "0/7000000")), fault);
  }

  private static TestNode damagedStandby(ClusterState state, Event fault) {
    return TestNode.standby(Fixtures.pair(SLAVE), state)
        .passes(
            Duration.ofSeconds(6),
            Fixtures.heartbeat(MASTER, epoch(1)),
            standbySees(END, true),
            fault);
  }

  /** Only a member with a fault asks for an examination, so only it gets these answers. */
  private static void examinations(Map<String, Event> all, TestNode node, MemberId other) {
    TestNode healthy = other.equals(SLAVE) ? slave() : primary(PAIR);
    MemberStatus status = StatusBuilder.of(healthy.rules(), healthy.state(), healthy.now());
    BiConsumer<String, Optional<Boolean>> answer =
        (text, intact) ->
            all.put(
                other + text,
                new Event.Answered(
                    node.round(),
                    other,
                    new Answer.StatusReported(
                        status, intact.map(it -> new Suspect.Examined(Suspect.SERVER, it)))));
    answer.accept(" has not examined its copy", Optional.empty());
    answer.accept(" has an intact copy", Optional.of(true));
    answer.accept(" has the same damage", Optional.of(false));
  }

  private static void beginning(Map<String, TestNode> all) {
    all.put("pg-slave starts", TestNode.started(Fixtures.pair(SLAVE)).on(TICK));
    all.put(
        "pg-slave starts, and its witness knows of a cluster",
        TestNode.started(Fixtures.pair(SLAVE)).on(TICK, TestNode.witnessed(PAIR)));
    Answer nothing =
        new Answer.Known(true, false, Epoch.NONE, Optional.empty(), Optional.empty(), 0, 0)
            .withConfigured(Fixtures.pair(MASTER).memberList().names());
    all.put(
        "pg-master starts, and nobody knows of a cluster",
        TestNode.started(Fixtures.pair(MASTER))
            .on(
                TICK,
                new Event.WitnessReported(
                    Epoch.NONE, Optional.empty(), Optional.empty(), Epoch.NONE))
            .answered(SLAVE, nothing)
            .answered(ARBITER, nothing));
    all.put("arbiter starts", TestNode.started(Fixtures.pair(ARBITER)).on(TICK));
    all.put("arbiter votes", TestNode.started(Fixtures.pair(ARBITER)).on(TestNode.witnessed(PAIR)));
  }

  private static void standbys(Map<String, TestNode> all) {
    all.put("pg-slave is a standby of pg-master", slave());
    all.put("pg-slave has not heard pg-master for 2 s", slave().later(Duration.ofSeconds(2)));
    for (ServerState server :
        List.of(ServerState.ABSENT, ServerState.STARTING, ServerState.FAILED)) {
      TestNode node = slave();
      all.put(
          "pg-slave, its server " + server,
          node.in(Standby.begin(server, node.now(), node.now()))
              .holds(server == ServerState.ABSENT ? Directory.ABSENT : Fixtures.directory(SLAVES)));
    }
    all.put("pg-slave's PostgreSQL has not answered for 11 s", unhealthy(slave(), 11));
    TestNode full = slave().knows(Fixtures.standbySees(END, false), NO_SPACE);
    all.put("pg-slave's disk is full, and it receives nothing", full.later(Duration.ofSeconds(2)));
    all.put("pg-slave lacks WAL that the archive may have", lacking());
    all.put("pg-slave is to stop, and is still in the in-sync set", slave().on(STOP));
    Event ended = new Event.Stopped(Optional.empty());
    all.put("pg-third has no data, and pg-slave has all", third());
    all.put("pg-master is back, and its WAL reaches too far", mismatch(2));
    all.put("pg-master is back and is being rewound", mismatch(2).on(ended));
    all.put("pg-master is back on a timeline that nobody knows", mismatch(9));
    all.put("pg-master is back and is being cloned", mismatch(9).on(ended));
    all.put("pg-master is back with another copy", TestNode.displaced(PAIR));
  }

  private static void electing(Map<String, TestNode> all) {
    TestNode asking = slave().on(LOST).granted(SLAVE, 2, PAIR);
    TestNode promising = slave().on(LOST).granted(SLAVE, 2, PAIR).granted(ARBITER, 2, PAIR);
    TestNode collecting =
        slave().on(LOST).granted(SLAVE, 2, PAIR).granted(ARBITER, 2, PAIR).granted(SLAVE, 2, PAIR);
    all.put("pg-slave asks who would vote for it", asking);
    all.put("pg-slave's own witness is to promise", promising);
    all.put("pg-slave collects votes", collecting);
    all.put(
        "pg-master, the last primary, collects votes",
        TestNode.restarted(Fixtures.pair(MASTER), PAIR)
            .later(Duration.ofSeconds(5))
            .on(TICK)
            .granted(MASTER, 2, PAIR)
            .granted(ARBITER, 2, PAIR)
            .granted(MASTER, 2, PAIR));
    all.put("pg-slave is elected and detaches", elected());
    all.put(
        "pg-slave is elected and has detached",
        elected().on(new Event.Detached(epoch(2), END, true)));
    TestNode detaching = slave().on(new Event.DetachRequested(ARBITER, epoch(2), 77));
    all.put("pg-slave detaches for another's election", detaching);
    all.put(
        "pg-slave has detached for another's election",
        slave()
            .on(
                new Event.DetachRequested(ARBITER, epoch(2), 77),
                new Event.Detached(epoch(2), END, true)));
  }

  private static void promoting(Map<String, TestNode> all) {
    for (Phase.PromotionStep step : Phase.PromotionStep.values()) {
      TestNode node = elected().detachedIn(2, END);
      if (step != Phase.PromotionStep.RECORDING_ELECTION) {
        node.recordedBy(SLAVE, ARBITER);
      }
      if (step == Phase.PromotionStep.RECORDING_PROMOTION) {
        node.on(new Event.SyncStandbysSet(NOBODY, lsn("0/0")), promoted());
      } else {
        node.in(node.phase(Phase.Promoting.class).withStep(step));
      }
      all.put("pg-slave is being promoted: " + step, node);
    }
    all.put(
        "pg-slave is promoted, and its own witness has recorded that",
        elected()
            .detachedIn(2, END)
            .recordedBy(SLAVE, ARBITER)
            .on(new Event.SyncStandbysSet(NOBODY, lsn("0/0")), promoted())
            .recordedBy(SLAVE));
    all.put(
        "pg-slave is being promoted, and read-only clients are still let in",
        elected()
            .detachedIn(2, END)
            .knows(new Event.ReaderAccessChanged(true))
            .recordedBy(SLAVE, ARBITER)
            .on(new Event.SyncStandbysSet(NOBODY, lsn("0/0"))));
  }

  private static void primary(Map<String, TestNode> all) {
    TestNode recording = primary(PAIR).on(new Event.LeaveRequested(SLAVE)).recordedBy(MASTER);
    TestNode renewing = primary(PAIR).on(refusedHeartbeat());
    all.put(
        "pg-master was just promoted", TestNode.newPrimary(Fixtures.pair(MASTER), PAIR).on(TICK));
    all.put("pg-master is primary, pg-slave in sync", primary(PAIR));
    all.put(
        "pg-master is primary, and pg-slave has been gone for 2 s",
        primary(PAIR).on(primarySees("0/6000000")).later(Duration.ofSeconds(2)));
    all.put("pg-master is primary without a standby in sync", primary(ALONE));
    all.put("pg-master's PostgreSQL has just failed a probe", unhealthy(primary(PAIR), 0));
    all.put("pg-master's PostgreSQL has not answered for 11 s", unhealthy(primary(PAIR), 11));
    all.put(
        "pg-master's list may be in force or not",
        primary(ALONE)
            .on(primarySees("0/6000000", streaming(SLAVES, "0/6000000")))
            .on(new Event.Failed(Operation.SET_SYNC_STANDBYS, "a reason"))
            .later(Duration.ofMillis(100)));
    all.put("pg-master takes pg-slave out of the in-sync set", recording);
    all.put("pg-master asks for re-election", renewing);
  }

  private static void upgrading(Map<String, TestNode> all) {
    all.put("pg-master upgrades: it is prepared", UpgradePolicyTest.preparing());
    all.put("pg-master upgrades: consumers confirm the end", UpgradePolicyTest.draining());
    all.put("pg-master upgrades: stop", UpgradePolicyTest.stopping());
    all.put("pg-master upgrades: pg_upgrade", UpgradePolicyTest.upgrading());
    all.put("pg-master upgrades: it asks for votes", UpgradePolicyTest.electing());
    all.put("pg-master upgrades: the arbiter's vote is missing", UpgradePolicyTest.promising());
    all.put("pg-master upgrades: the new directory is to be used", UpgradePolicyTest.elected());
    all.put("pg-master goes back", UpgradePolicyTest.goingBack());
    all.put("pg-master goes back if nobody has written", UpgradePolicyTest.lookingBack());
  }

  /** Returns a primary whose own witness has recorded its resignation. */
  private static TestNode switchingOver(Resignation resignation) {
    return primary(PAIR)
        .on(SWITCH_OVER)
        .on(new Event.Checkpointed(Optional.empty()), new Event.Stopped(Optional.of(END)))
        .knows(TestNode.resigned(PAIR, resignation))
        .answered(MASTER, new Answer.ResignationRecorded(epoch(1)));
  }

  private static void stopping(Map<String, TestNode> all) {
    Resignation toSlave = new Resignation(epoch(1), MASTER, Optional.of(END), Optional.of(SLAVE));
    TestNode stopping = primary(PAIR).on(STOP).on(new Event.Checkpointed(Optional.empty()));
    TestNode resigning =
        primary(PAIR)
            .on(STOP)
            .on(new Event.Checkpointed(Optional.empty()), new Event.Stopped(Optional.of(END)))
            .knows(TestNode.resigned(PAIR, toSlave));
    TestNode resigned =
        primary(PAIR)
            .on(STOP)
            .on(new Event.Checkpointed(Optional.empty()), new Event.Stopped(Optional.of(END)))
            .knows(TestNode.resigned(PAIR, toSlave))
            .answered(MASTER, new Answer.ResignationRecorded(epoch(1)));
    all.put("pg-master hands over: checkpoint", primary(PAIR).on(STOP));
    all.put("pg-master switches over: checkpoint", primary(PAIR).on(SWITCH_OVER));
    all.put(
        "pg-master switches over: a pooler has to pause",
        primary(PAIR)
            .on(new Event.PoolerSeen("a pooler", false), SWITCH_OVER)
            .on(new Event.Checkpointed(Optional.empty())));
    all.put("pg-master switches over: the others", switchingOver(toSlave));
    all.put(
        "pg-master switches over: the others, half a lease later",
        switchingOver(toSlave).later(LEASE.dividedBy(2).plusMillis(1)));
    all.put("pg-master hands over: stop", stopping);
    all.put(
        "pg-master hands over: the others, and its last process has not ended",
        primary(PAIR)
            .on(STOP)
            .on(new Event.Checkpointed(Optional.empty()), new Event.ShutDown(END))
            .knows(TestNode.resigned(PAIR, toSlave))
            .answered(MASTER, new Answer.ResignationRecorded(epoch(1))));
    all.put("pg-master hands over: its own witness", resigning);
    all.put("pg-master hands over: the others", resigned);
    all.put(
        "pg-master was replaced by another primary",
        primary(PAIR).on(TestNode.witnessed(SUCCESSOR)));
    all.put(
        "pg-master was replaced, and is to stop",
        primary(PAIR).on(TestNode.witnessed(SUCCESSOR)).on(STOP));
    all.put("pg-master's PostgreSQL crashed", primary(PAIR).on(EXITED));
    all.put(
        "pg-master's PostgreSQL crashed, and it resigns",
        primary(PAIR)
            .on(EXITED)
            .on(new Event.Stopped(Optional.empty()))
            .knows(
                TestNode.resigned(
                    PAIR, new Resignation(epoch(1), MASTER, Optional.empty(), Optional.empty()))));
    all.put("pg-master is alone and its PostgreSQL crashed", primary(ALONE).on(EXITED));
    all.put(
        "pg-slave stops",
        slave().knows(TestNode.witnessed(clusterState(1, 5, MASTER, NOBODY))).on(STOP));
  }

  private static final Event SWITCH_OVER =
      new Event.CommandReceived(
          new OperatorCommand.SwitchOver(Optional.empty(), Optional.empty()), 77);

  private static final Rules.Commits NO_WAITING = new Rules.Commits(1, true, 1_000_000, false);

  private static TestNode slave() {
    return TestNode.standby(Fixtures.pair(SLAVE), PAIR);
  }

  private static TestNode lacking() {
    return TestNode.standby(Fixtures.pair(SLAVE), ALONE)
        .passes(
            Duration.ofSeconds(10),
            standbySees(END, false),
            Fixtures.heartbeat(MASTER, epoch(1)),
            new Event.ProcessFailed(new ProcessFailure("a reason", true, true)))
        .later(Fixtures.TICK);
  }

  private static TestNode third() {
    ClusterState trio = Fixtures.amongThree(1, 4, MASTER, ONLY_SLAVE);
    TestNode node =
        TestNode.restarted(Fixtures.trio(Fixtures.THIRD, 1), trio).holds(Directory.ABSENT);
    return node.in(Standby.begin(ServerState.ABSENT, node.now(), node.now()));
  }

  private static TestNode primary(ClusterState clusterState) {
    return TestNode.primary(Fixtures.pair(MASTER), clusterState);
  }

  private static TestNode elected() {
    return slave().knows(LOST).electedIn(2, ARBITER, PAIR);
  }

  private static TestNode mismatch(int timeline) {
    return TestNode.restarted(Fixtures.pair(MASTER), SUCCESSOR)
        .knows(standbySees(at(timeline, "0/9000000"), false))
        .on(Fixtures.heartbeat(SLAVE, epoch(2)));
  }

  private static Event promoted() {
    return new Event.Promoted(new PromotionRecord(epoch(2), SLAVE, 3, lsn("0/7000000")));
  }

  private static Event refusedHeartbeat() {
    return new Event.HeartbeatRefused(epoch(3), Optional.of(PAIR), Optional.empty());
  }

  /** Returns the events that this member could receive. Answers refer to its last request. */
  static Map<String, Event> events(TestNode node) {
    Map<String, Event> all = new LinkedHashMap<>();
    all.put("a tick", TICK);
    fromMembers(all, node);
    fromTheDatabase(all, node);
    fromTheRest(all, node);
    return all;
  }

  private static void fromMembers(Map<String, Event> all, TestNode node) {
    boolean isMaster = node.rules().me().equals(MASTER);
    MemberId other = isMaster ? SLAVE : MASTER;
    Epoch asked = askedFor(node.phase());
    all.put("its witness knows no more", TestNode.witnessed(asked.number(), PAIR));
    all.put("its witness promised epoch 9", TestNode.witnessed(9, PAIR));
    all.put("its witness has 2.2 of pg-slave", TestNode.witnessed(SUCCESSOR));
    all.put(
        "pg-master resigned",
        TestNode.resigned(
            PAIR, new Resignation(epoch(1), MASTER, Optional.of(END), Optional.of(SLAVE))));
    all.put("a heartbeat of pg-master", Fixtures.heartbeat(MASTER, epoch(1)));
    all.put("its detachment is on disk", new Event.DetachmentRecorded(epoch(2)));
    answers(all, node, asked);
    all.put("asked to detach for epoch 8", new Event.DetachRequested(other, epoch(8), 99));
    all.put("asked to become a candidate", new Event.CandidacyRequested(other, epoch(2)));
    all.put("pg-slave is about to stop", new Event.LeaveRequested(SLAVE));
    all.put(other + " asks for an examination", new Event.ExaminationRequested(other));
    if (node.state().facts().health().fault().found().isPresent()) {
      examinations(all, node, other);
    }
    all.put("gossip lost " + other, new Event.GossipObserved(Set.of(other)));
  }

  private static void answers(Map<String, Event> all, TestNode node, Epoch asked) {
    ClusterState written =
        node.phase() instanceof Phase.Writable writable ? writable.clusterState() : PAIR;
    Map<String, Answer> answers = new LinkedHashMap<>();
    answers.put("a vote", new Answer.VoteGranted(asked, Optional.of(PAIR), Optional.empty()));
    answers.put(
        "a refusal",
        new Answer.Refused(asked, Optional.of(PAIR), Optional.empty(), Refusal.REACHES_PRIMARY));
    answers.put("recorded", new Answer.ClusterStateRecorded(written.epoch(), written.revision()));
    answers.put("detached", new Answer.Detached(asked, SLAVES, END));
    answers.put("resignation recorded", new Answer.ResignationRecorded(epoch(1)));
    answers.put(
        "what it knows",
        new Answer.Known(true, true, epoch(1), Optional.of(PAIR), Optional.empty(), 0, 0));
    MemberId from = isOwnWitnessAsked(node.phase()) ? node.rules().me() : ARBITER;
    answers.forEach(
        (what, answer) ->
            all.put(
                (from.equals(ARBITER) ? "arbiter answers: " : "its own witness answers: ") + what,
                new Event.Answered(node.round(), from, answer)));
  }

  /** A member asks its own witness before any other (S2). */
  private static boolean isOwnWitnessAsked(Phase phase) {
    return switch (phase) {
      case Phase.Candidate p -> p.voteRound().stage() == VoteRound.Stage.PROMISING;
      case Phase.Promoting p -> p.update().recordedBy().isEmpty();
      case Phase.Primary p ->
          p.renewal().filter(c -> c.stage() == VoteRound.Stage.PROMISING).isPresent();
      case Phase.HandingOver p -> p.step() == Phase.HandoverStep.RESIGNING_ALONE;
      case Phase.Upgrading p ->
          p.votes()
              .map(votes -> votes.stage() == VoteRound.Stage.PROMISING)
              .orElse(p.update().recordedBy().isEmpty());
      case Phase.Demoting p -> p.ended();
      case Phase.Starting p -> false;
      case Phase.Arbiter p -> false;
      case Phase.Standby p -> false;
      case Phase.Rejoining p -> false;
      case Phase.Elected p -> false;
      case Phase.Detaching p -> false;
      case Phase.Stopping p -> false;
    };
  }

  private static Epoch askedFor(Phase phase) {
    return switch (phase) {
      case Phase.Candidate p -> p.voteRound().epoch();
      case Phase.Elected p -> p.epoch();
      case Phase.Promoting p -> p.clusterState().epoch();
      case Phase.Primary p -> p.renewal().map(VoteRound::epoch).orElse(p.clusterState().epoch());
      case Phase.Upgrading p -> p.votes().map(VoteRound::epoch).orElse(epoch(1));
      case Phase.Starting p -> epoch(1);
      case Phase.Arbiter p -> epoch(1);
      case Phase.Standby p -> epoch(1);
      case Phase.Rejoining p -> epoch(1);
      case Phase.Detaching p -> epoch(1);
      case Phase.HandingOver p -> epoch(1);
      case Phase.Demoting p -> epoch(1);
      case Phase.Stopping p -> epoch(1);
    };
  }

  private static void fromTheDatabase(Map<String, Event> all, TestNode node) {
    all.put("found no data", new Event.DirectoryFound(Directory.ABSENT));
    Rules rules = node.rules();
    Directory its = Fixtures.directory(rules.isArbiter() ? SLAVES : Fixtures.copyOf(rules.me()));
    all.put("found its data", new Event.DirectoryFound(its));
    all.put("made a directory", new Event.DirectoryMade(its));
    all.put("started", new Event.Started(END));
    all.put("WAL fetched", new Event.WalFetched(END));
    all.put("WAL found", new Event.WalFound(END));
    all.put("damage switchover found", new Event.DamageSwitchoverFound(Duration.ofMinutes(10)));
    all.put("PostgreSQL has ended by itself", EXITED);
    all.put("follows pg-master", new Event.Followed(MASTER));
    all.put("detached", new Event.Detached(epoch(2), END, true));
    all.put("detached for an old epoch", new Event.Detached(epoch(1), END, true));
    all.put(
        "synchronous_standby_names is empty", new Event.SyncStandbysSet(NOBODY, lsn("0/7000000")));
    all.put(
        "synchronous_standby_names has pg-slave",
        new Event.SyncStandbysSet(ONLY_SLAVE, lsn("0/7000000")));
    all.put("promoted", promoted());
    all.put("checkpointed", new Event.Checkpointed(Optional.empty()));
    all.put("the checkpoint failed", new Event.Checkpointed(Optional.of("the checkpoint failed")));
    all.put("shut down in order", new Event.ShutDown(END));
    all.put("stopped in order", new Event.Stopped(Optional.of(END)));
    all.put("stopped somehow", new Event.Stopped(Optional.empty()));
    all.put("upgraded", new Event.Upgraded(UpgradePolicyTest.UPGRADED));
    all.put("nobody has written since the upgrade", new Event.CheckedForWrites(77, false));
    for (Operation operation : Operation.values()) {
      all.put("failed to " + operation, new Event.Failed(operation, "a reason"));
    }
    all.put(
        "PostgreSQL blames a setting",
        new Event.ProcessFailed(new ProcessFailure("a reason", false, false)));
    all.put(
        "PostgreSQL blames its data",
        new Event.ProcessFailed(new ProcessFailure("a reason", true, false)));
    all.put("a pooler asks", new Event.PoolerSeen("a pooler", false));
    all.put("a pooler has paused", new Event.PoolerSeen("a pooler", true));
    all.put("probes succeed", new Event.Probed(new Health.Well()));
    all.put("a file is damaged", faulty(Health.Extent.FILE));
    all.put("rows are lost", faulty(Health.Extent.ROWS));
    all.put("there is no disk space", NO_SPACE);
    all.put("there is disk space", new Event.DiskSpaceSeen(Optional.empty()));
    all.put("probes fail", new Event.Probed(new Health.Unresponsive("a reason")));
    all.put("its processes are stopped", new Event.Probed(new Health.Stopped("a reason")));
    boolean writable = node.phase() instanceof Phase.Writable;
    all.put(
        "pg-slave confirms all",
        writable
            ? primarySees("0/7000000", streaming(SLAVES, "0/7000000"))
            : standbySees(END, true));
    if (!writable) {
      all.put("PostgreSQL takes writes", primarySees("0/7000000"));
    }
    all.put("nobody streams", writable ? primarySees("0/7000000") : standbySees(END, false));
  }

  private static TestNode unhealthy(TestNode node, long seconds) {
    node.knows(new Event.Probed(new Health.Unresponsive("a reason")));
    for (long second = 0; second < seconds; second++) {
      node.later(Duration.ofSeconds(1))
          .knows(new Event.Probed(new Health.Unresponsive("a reason")));
    }
    return node;
  }

  private static void fromTheRest(Map<String, Event> all, TestNode node) {
    all.put(
        "a lease",
        new Event.LeaseExtended(epoch(1), node.leaseFromNow().plus(Duration.ofNanos(1))));
    all.put("a heartbeat was refused, promise 3", refusedHeartbeat());
    all.put("arbiter is silent", new Event.WitnessesHeard(Set.of(MASTER, SLAVE), Set.of(ARBITER)));
    all.put("the primary answers a probe", new Event.PrimaryProbed(PortState.OPEN));
    all.put("arbiter lags", new Event.WitnessBehind(ARBITER, 1));
    all.put("client access is open", new Event.ClientAccessChanged(true));
    all.put("client access is blocked", new Event.ClientAccessChanged(false));
    all.put("the renewal of the lease is overdue", new Event.RenewalOverdue());
    all.put("the hold has expired", new Event.HoldChanged(false));
    all.put("read-only clients are let in", new Event.ReaderAccessChanged(true));
    all.put("the fence has killed PostgreSQL", new Event.Killed());
    all.put("read-only clients are blocked", new Event.ReaderAccessChanged(false));
    all.put("a stop was asked for", STOP);
    all.put("a promotion was asked for", new Event.PromotionRequested());
    all.put("a switchover was ordered", SWITCH_OVER);
    all.put(
        "pg-slave was ordered to be promoted by force",
        new Event.CommandReceived(
            new OperatorCommand.ForcePromotion(SLAVE, Set.of(MASTER, ARBITER), 1), 77));
    all.put("a pause was ordered", new Event.CommandReceived(new OperatorCommand.Pause(), 77));
    all.put(
        "a resumption was ordered",
        new Event.CommandReceived(new OperatorCommand.Resume(false), 77));
    all.put("a reload was ordered", new Event.CommandReceived(new OperatorCommand.Reload(), 77));
    all.put(
        "a restart was ordered", new Event.CommandReceived(new OperatorCommand.Restart(SLAVE), 77));
    all.put("commits do not wait any more", new Event.CommitsChanged(NO_WAITING));
    all.put("repair is report", new Event.RepairModeSet(true));
    all.put("failover is manual", new Event.FailoverModeSet(true));
    all.put(
        "a failover was ordered",
        new Event.CommandReceived(new OperatorCommand.Failover(Optional.empty()), 77));
    all.put(
        "a third member was ordered",
        new Event.CommandReceived(new OperatorCommand.Add(MemberLists.data(Fixtures.THIRD)), 77));
    all.put(
        "a new clone was ordered",
        new Event.CommandReceived(new OperatorCommand.Reinitialize(Fixtures.SLAVE, false), 77));
    all.put(
        "the cancellation of a clone was ordered",
        new Event.CommandReceived(new OperatorCommand.CancelClone(Fixtures.SLAVE), 77));
    all.put(
        "the check of an upgrade was ordered",
        new Event.CommandReceived(new OperatorCommand.CheckUpgrade(Fixtures.SLAVE, 19, true), 77));
    all.put(
        "to catch up was ordered",
        new Event.CommandReceived(new OperatorCommand.CatchUp(Fixtures.SLAVE), 77));
    all.put(
        "an arbiter's move was ordered",
        new Event.CommandReceived(new OperatorCommand.Move(Fixtures.ARBITER, "elsewhere"), 77));
    all.put(
        "a removal was ordered",
        new Event.CommandReceived(new OperatorCommand.Remove(Fixtures.SLAVE), 77));
  }
}
