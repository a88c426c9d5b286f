package dev.regent.node.wiring;

import dev.regent.core.decision.state.Event;
import dev.regent.node.core.witness.Witness;
import dev.regent.node.http.CommandRouter;
import dev.regent.node.http.ReloadSummary;
import dev.regent.node.http.RingRoutes;
import dev.regent.node.http.StatusSource;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.network.gossip.Liveness;
import dev.regent.node.network.gossip.Membership;
import dev.regent.node.network.gossip.RingListener;
import dev.regent.node.network.gossip.Witnesses;
import dev.regent.node.network.messaging.ScatterGather;
import dev.regent.node.observation.status.Answers;
import dev.regent.node.observation.status.LastAnswers;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.management.cluster.javadsl.ClusterHttpManagementRoutes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the gossip ring to the witnesses, the coordinator and the HTTP routes. The gossip ring
 * is the Pekko cluster of this site's members, and is used only for failure detection.
 */
final class RingWiring implements Witnesses, RingListener, StatusSource, CommandRouter {
  private static final Logger LOG = LoggerFactory.getLogger(RingWiring.class);

  /**
   * Gossip starts this long after the node, so that the witness and PostgreSQL get the CPU first.
   * No decision waits for gossip.
   */
  private static final Duration GOSSIP_DELAY = Duration.ofSeconds(5);

  private static final Duration STATUS_TIMEOUT = Duration.ofMillis(500);

  /**
   * The timeout for status requests to members that gossip reports as unreachable. They are still
   * asked, because they may have just returned.
   */
  private static final Duration LOST_STATUS_TIMEOUT = Duration.ofMillis(100);

  private static final Duration ORDER_TIMEOUT = Duration.ofSeconds(1);

  /** The timeout for a reload. It is shorter than the timeout of the command line tool. */
  private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(8);

  private final CurrentMembers currentMembers;
  private final ActorRef<ScatterGather.Command> scatterGather;
  private final ActorRef<Witness.Command> witness;
  private final ActorRef<Event> coordinator;
  private final Supplier<CompletionStage<MemberStatus>> own;
  private final RingRoutes pages;
  private final Liveness liveness;
  private final LastAnswers answers = new LastAnswers(System::nanoTime);
  private long ring;

  RingWiring(
      CurrentMembers currentMembers,
      ActorRef<ScatterGather.Command> scatterGather,
      ActorRef<Witness.Command> witness,
      ActorRef<Event> coordinator,
      Supplier<CompletionStage<MemberStatus>> own,
      RingRoutes pages,
      Liveness liveness) {
    this.currentMembers = currentMembers;
    this.scatterGather = scatterGather;
    this.witness = witness;
    this.coordinator = coordinator;
    this.own = own;
    this.pages = pages;
    this.liveness = liveness;
  }

  /** The actor that keeps this node in the ring. */
  Behavior<Membership.Command> membership(NodeContext node) {
    return Membership.create(
        node.systems(),
        GOSSIP_DELAY,
        node.settings().timing().downAfter(),
        currentMembers,
        this,
        this);
  }

  @Override
  public CompletionStage<Map<MemberId, Answer.Known>> inquire(Duration deadline) {
    return ask(site(), new Request.Inquire(), deadline)
        .thenApply(
            answers ->
                answers.entrySet().stream()
                    .filter(entry -> entry.getValue() instanceof Answer.Known)
                    .collect(
                        Collectors.toMap(
                            Map.Entry::getKey, entry -> (Answer.Known) entry.getValue())));
  }

  @Override
  public CompletionStage<Map<MemberId, Answer>> claim(long number, Duration deadline) {
    return ask(site(), new Request.ClaimRing(number), deadline);
  }

  @Override
  public CompletionStage<Answers> all() {
    Set<MemberId> missed = answers.presumedDown();
    Set<MemberId> all = membersIncludingSelf();
    Set<MemberId> others = new HashSet<>(all);
    others.removeAll(missed);
    return statusOf(others, STATUS_TIMEOUT)
        .thenCombine(
            statusOf(missed, LOST_STATUS_TIMEOUT),
            (here, back) ->
                answers.with(Stream.concat(here.stream(), back.stream()).toList(), all));
  }

  private CompletionStage<List<MemberStatus>> statusOf(Set<MemberId> recipients, Duration within) {
    return ask(recipients, new Request.ReportStatus(), within)
        .thenApply(
            answers ->
                answers.values().stream()
                    .filter(Answer.StatusReported.class::isInstance)
                    .map(answer -> ((Answer.StatusReported) answer).status())
                    .toList());
  }

  @Override
  public CompletionStage<Answer> submit(OperatorCommand command) {
    return send(command)
        .thenApply(
            answer -> {
              if (answer instanceof Answer.Accepted) {
                answers.invalidate();
              }
              return answer;
            });
  }

  /**
   * Sends a command to the member that it names, or else to the primary in the cluster state. If
   * the primary does not accept a resume command, the command is sent to all members. A standby can
   * then end the pause by winning an election.
   */
  private CompletionStage<Answer> send(OperatorCommand command) {
    if (command instanceof OperatorCommand.ForcePromotion(var member, var off, long generation)) {
      return askNamed(member, command);
    }
    if (command instanceof OperatorCommand.Reinitialize again) {
      return askNamed(again.member(), command);
    }
    if (command instanceof OperatorCommand.CatchUp(MemberId member, boolean cancel)) {
      return askNamed(member, command);
    }
    if (command instanceof OperatorCommand.CheckUpgrade check) {
      return askNamed(check.member(), command);
    }
    if (command instanceof OperatorCommand.Restart(MemberId member, boolean lowerLimits)) {
      return askNamed(member, command);
    }
    if (command instanceof OperatorCommand.Reload) {
      Set<MemberId> members = currentMembers.members();
      return ask(members, new Request.ExecuteCommand(command), RELOAD_TIMEOUT)
          .thenApply(answers -> ReloadSummary.of(members, answers));
    }
    return own.get()
        .thenCompose(
            status ->
                status
                    .clusterState()
                    .map(clusterState -> ask(clusterState.primary(), command))
                    .orElse(declined("this member does not know a primary yet")))
        .thenCompose(
            answer ->
                command instanceof OperatorCommand.Resume && !(answer instanceof Answer.Accepted)
                    ? ask(new Request.ExecuteCommand(command), ORDER_TIMEOUT)
                        .thenApply(all -> best(all, answer))
                    : CompletableFuture.completedStage(answer));
  }

  private CompletionStage<Answer> askNamed(MemberId member, OperatorCommand command) {
    return currentMembers.members().contains(member)
        ? ask(member, command)
        : CompletableFuture.completedStage(
            new Answer.Declined(
                "%s is not a member; the members are %s"
                    .formatted(member, currentMembers.memberList()),
                false));
  }

  private static Answer best(Map<MemberId, Answer> answers, Answer otherwise) {
    return answers.values().stream()
        .filter(Answer.Accepted.class::isInstance)
        .findFirst()
        .orElse(otherwise);
  }

  private CompletionStage<Answer> ask(MemberId member, OperatorCommand command) {
    return ask(Set.of(member), new Request.ExecuteCommand(command), ORDER_TIMEOUT)
        .thenCompose(
            answers ->
                Optional.ofNullable(answers.get(member))
                    .map(CompletableFuture::completedStage)
                    .orElse(declined("%s does not answer".formatted(member))));
  }

  private static CompletionStage<Answer> declined(String reason) {
    return CompletableFuture.completedStage(new Answer.Declined(reason, true));
  }

  @Override
  public void lost(Set<MemberId> now) {
    if (!now.isEmpty()) {
      LOG.info(
          "unreachable (gossip): {}",
          now.stream().sorted().map(MemberId::name).collect(Collectors.joining(", ")));
    } else if (answers.isAnyLost() && ring != 0) {
      // The set is also empty when this node has left the gossip ring (ring == 0). In that case
      // nothing is known about the other members, so nothing is logged.
      LOG.info("all members are reachable again (gossip)");
    }
    answers.lost(now);
    coordinator.tell(new Event.GossipObserved(now));
  }

  @Override
  public void ring(long number) {
    ring = number;
    witness.tell(new Witness.JoinedRing(number));
  }

  /** Passes a member's request to the ring's failure detectors as a sign of life. */
  void heard(MemberId from, Request request) {
    liveness.heard(from, request);
    answers.heard(from);
  }

  @Override
  public void started(ActorSystem<?> system) {
    liveness.in(system);
    pages.mount(ClusterHttpManagementRoutes.readOnly(Cluster.get(system)));
  }

  @Override
  public void stopping() {
    pages.unmount();
  }

  private CompletionStage<Map<MemberId, Answer>> ask(Request request, Duration within) {
    return ask(membersIncludingSelf(), request, within);
  }

  /**
   * Returns the members of this site, including this node. Each site has its own gossip ring, so
   * only these members are asked for permission to form a new ring.
   */
  private Set<MemberId> site() {
    Set<MemberId> site = new HashSet<>(currentMembers.inMySite().names());
    site.add(currentMembers.me());
    return site;
  }

  private Set<MemberId> membersIncludingSelf() {
    Set<MemberId> all = currentMembers.members();
    // Include this node even if it is not a member, so that it can report its own status.
    all.add(currentMembers.me());
    return all;
  }

  private CompletionStage<Map<MemberId, Answer>> ask(
      Set<MemberId> recipients, Request request, Duration within) {
    return ScatterGather.ask(scatterGather, recipients, request, within);
  }
}
