package dev.regent.core.simulation;

import dev.regent.core.decision.SnapshotPolicy;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.SnapshotCheck;
import dev.regent.core.decision.state.Transition;
import dev.regent.core.simulation.engine.Clock;
import dev.regent.core.simulation.engine.Links;
import dev.regent.core.simulation.engine.Pace;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.engine.Trace;
import dev.regent.core.simulation.invariants.History;
import dev.regent.core.simulation.invariants.Overview;
import dev.regent.core.simulation.invariants.RepairsDoNoHarm;
import dev.regent.core.simulation.invariants.Violation;
import dev.regent.core.simulation.member.Environment;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.member.Node;
import dev.regent.core.simulation.member.Preserved;
import dev.regent.core.simulation.member.ShellClause;
import dev.regent.core.simulation.model.Kernel;
import dev.regent.core.simulation.model.Point;
import dev.regent.core.simulation.model.Server;
import dev.regent.core.simulation.model.Watch;
import dev.regent.core.simulation.scenario.Scenario;
import dev.regent.core.voter.SimulatedWitness;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A cluster in simulated time, with its clients, faults and invariants. */
final class World implements Environment, Overview, Watch {
  private final RepairsDoNoHarm repairs = new RepairsDoNoHarm();
  private final SimulationSettings setting;
  private final Mutation mutation;
  private final Trace trace;
  private final Scheduler scheduler;
  private final Links links;
  private final Map<MemberId, Server> servers = new LinkedHashMap<>();
  private final Map<MemberId, Member> members = new LinkedHashMap<>();
  private final List<Member> memberList;
  private final History history;
  private final Invariants laws = new Invariants();
  private final Faults faults;
  private final Messages post;
  private final Pooler pooler;
  private final ManualFailovers manualFailovers;
  private @Nullable Interruption interruption;
  private double failures;
  private Pace pace;
  private long heartbeatInterval = 100 * Scheduler.MILLI;

  World(SimulationSettings setting, Mutation mutation, Trace trace) {
    this.setting = setting;
    this.mutation = mutation;
    this.trace = trace;
    scheduler = new Scheduler(setting.seed());
    links =
        new Links(
            scheduler,
            new Links.Quality(
                setting.loss(), setting.doubled(), setting.delay() * Scheduler.MICRO));
    history = new History();
    failures = setting.failures();
    pace = setting.pace();
    for (MemberId me : setting.members()) {
      Server.Place place =
          new Server.Place(
              scheduler,
              links,
              servers,
              setting.level(),
              () -> pace.flush() * Scheduler.MILLI,
              this);
      Server server = new Server(me, new Kernel(setting.fenceWorks()), place);
      server.subscribes(setting.subscribes());
      servers.put(me, server);
      double drift = (scheduler.random().nextDouble() - 0.5) * setting.drift();
      Clock clock = new Clock(scheduler.between(0, 1_000_000) * Scheduler.SECOND, drift);
      members.put(me, new Member(setting.rules(me, 0), clock, server));
    }
    memberList = List.copyOf(members.values());
    post = new Messages(this);
    faults = new Faults(this);
    pooler = new Pooler(setting.seed(), scheduler);
    manualFailovers = new ManualFailovers(this);
  }

  void boot(Member member) {
    member.configured(start -> setting.rules(member.me(), start));
    Node node = new Node(member, this);
    member.node(node);
    trace(member.me(), () -> "the node starts");
    node.start();
  }

  void bootIfDown(Member member) {
    if (!member.isUp()) {
      boot(member);
    }
  }

  /** Kills the whole container, including the node, PostgreSQL and the firewall rules. */
  void crash(Member member) {
    killNode(member);
    member.server().end();
    member.kernel().install();
  }

  /** Kills only the node. PostgreSQL and the kernel's fence are unaffected. */
  void killNode(Member member) {
    Node node = member.node();
    if (node != null && !node.life().isDead()) {
      node.crash();
    }
  }

  void step() {
    scheduler.step();
    laws.afterEvent(this);
  }

  Faults faults() {
    return faults;
  }

  ManualFailovers manualFailovers() {
    return manualFailovers;
  }

  Invariants laws() {
    return laws;
  }

  /** Ends all faults. */
  void calm() {
    links.heal();
    links.quality(new Links.Quality(0, 0, 300 * Scheduler.MICRO));
    failures = 0;
    pace = Pace.QUICK;
  }

  SimulationSettings setting() {
    return setting;
  }

  Trace trace() {
    return trace;
  }

  @Override
  public Scheduler scheduler() {
    return scheduler;
  }

  @Override
  public Links links() {
    return links;
  }

  @Override
  public Core core() {
    return mutation.core();
  }

  @Override
  public SimulatedWitness.Ballot ballot() {
    return mutation.ballot();
  }

  @Override
  public boolean keeps(ShellClause clause) {
    return mutation.keeps(clause);
  }

  @Override
  public Server server(MemberId member) {
    return Objects.requireNonNull(servers.get(member));
  }

  @Override
  public Member member(MemberId member) {
    return Objects.requireNonNull(members.get(member));
  }

  @Override
  public double failures() {
    return failures;
  }

  @Override
  public double mistakes() {
    return setting.scenario() == Scenario.CALM ? 0 : 0.0005;
  }

  @Override
  public Pace pace() {
    return pace;
  }

  void pace(Pace next) {
    pace = next;
  }

  @Override
  public long heartbeatInterval() {
    return heartbeatInterval;
  }

  void heartbeatInterval(long nanos) {
    heartbeatInterval = nanos;
  }

  Messages post() {
    return post;
  }

  @Override
  public void post(Node from, MemberId to, Request request, Consumer<Answer> reply) {
    post.send(from, to, request, reply);
  }

  @Override
  public void exited(Node node, int status, String sentence) {
    trace(node.member().me(), () -> "exit " + status + ": " + sentence);
    crash(node.member());
    if (node.member().isWanted()) { // Restart the node unless an operator has stopped it.
      scheduler.after(Scheduler.SECOND, () -> bootIfDown(node.member()));
    }
  }

  @Override
  public void recorded(Member member) {
    trace(member.me(), () -> "  on disk: " + member.record().orElseThrow());
    laws.recorded(member, this);
  }

  @Override
  public boolean prevents(Node node, Effect effect) {
    return interruption != null && interruption.prevents(node, effect);
  }

  void interruption(Interruption next) {
    interruption = next;
  }

  @Override
  public void replacing(Node node, Preserved preserved) {
    MemberId primary = node.state().facts().clusterState().orElseThrow().primary();
    laws.lastCopy().replacing(node.member().server(), server(primary), preserved);
  }

  @Override
  public void deleted() {
    repairs.checkFiles(members());
  }

  RepairsDoNoHarm repairs() {
    return repairs;
  }

  @Override
  public void decided(Node node, Event event, Transition transition) {
    repairs.decided(node, transition, members());
    if (!setting.scenario().revertsDisks()) {
      expectNotRestored(node.member(), transition.next().facts());
    }
    manualFailovers.decided(node.member(), event, transition);
    faults.onDecision(node.member(), transition);
    pooler.decided(node.member(), transition);
    trace(
        node.member().me(),
        () ->
            "%s%s -> %s"
                .formatted(
                    event,
                    transition.effects().stream()
                        .filter(effect -> !(effect instanceof Effect.SendHeartbeats))
                        .map(effect -> "\n                        " + effect)
                        .reduce("", String::concat),
                    transition.next().phase()));
  }

  /**
   * S18: a restored member waits for all data members, which no ordinary fault may require. A
   * record that was rebuilt without one of the member's own revisions did go back in time.
   */
  private void expectNotRestored(Member member, Facts facts) {
    SnapshotCheck check = facts.snapshotCheck();
    boolean waits =
        SnapshotPolicy.problem(member.rules(), facts).isPresent()
            && member.server().hasDirectory()
            && member.server().directory().written().position().equals(check.reached());
    if ((check.restored() || waits) && !history().hasLostOwnRevision(member.me())) {
      throw new Violation(
          "RestoredWithoutCause", "%s: %s, %s".formatted(member.me(), check, facts.clusterState()));
    }
  }

  @Override
  public void trace(MemberId who, Supplier<String> what) {
    trace.add(scheduler.now(), who, what);
  }

  @Override
  public void started(Server server) {
    laws.started(server, this);
  }

  @Override
  public void promoted(Server server, Epoch epoch) {
    trace(
        server.me(),
        () -> "  takes writes in epoch " + epoch + ": " + server.directory().flushed());
    laws.promoted(server, epoch, this);
    faults.onPromotion(member(server.me()));
  }

  @Override
  public void divergent(MemberId standby, MemberId upstream, Point has, Point streams) {
    throw laws.divergent(standby, upstream, has, streams);
  }

  @Override
  public void refused(MemberId standby) {
    Node node = member(standby).node();
    if (node != null && !node.life().isDead()) {
      node.database().refused();
    }
  }

  @Override
  public void exited(Server server) {
    trace(server.me(), () -> "  its PostgreSQL has ended");
    Node node = member(server.me()).node();
    if (node != null && !node.life().isDead()) {
      node.database().exited();
    }
  }

  @Override
  public long now() {
    return scheduler.now();
  }

  @Override
  public List<Member> members() {
    return memberList;
  }

  @Override
  public boolean fenceWorks() {
    return setting.fenceWorks();
  }

  @Override
  public History history() {
    return history;
  }
}
