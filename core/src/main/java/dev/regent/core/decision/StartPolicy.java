package dev.regent.core.decision;

import dev.regent.core.decision.primary.MembershipPolicy;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Arbiter;
import dev.regent.core.decision.state.Phase.ServerState;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.Phase.Starting;
import dev.regent.core.decision.state.Rules;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a member does after its start: it creates a new cluster, or joins the existing one as a
 * standby.
 */
final class StartPolicy {
  private StartPolicy() {}

  /**
   * The exit status of a node whose data directory or configuration does not match the cluster
   * (S13).
   */
  static final int EXIT_REFUSED = 3;

  private static final Duration INQUIRY_INTERVAL = Duration.ofMillis(250);
  private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(1);

  /**
   * An arbiter sends no inquiries for this time after a lease has expired, so that it does not slow
   * down the election.
   */
  private static final Duration ELECTION_TIME = Duration.ofSeconds(2);

  static Phase arbiter(Arbiter phase, DecisionContext context) {
    if (context.facts().stopping()) {
      return context.emit(new Effect.Exit(0, "the arbiter was asked to stop")).to(phase);
    }
    Moment leaseEnd = context.facts().witnesses().leaseEnd(context.rules().lease());
    boolean silence = leaseEnd.isOlderThan(ELECTION_TIME, context.now());
    if (!phase.inquiredAt().isOlderThan(SILENCE_TIMEOUT, context.now())) {
      return phase;
    }
    if (silence) {
      context.ask(context.rules().others(), new Request.Inquire()); // The members may have changed.
      return new Arbiter(context.now(), true);
    }
    if (phase.inquiring()) {
      // A request without recipients cancels the previous request, which would otherwise be resent
      // to a dead member for ever.
      context.ask(Set.of(), new Request.Inquire());
      return new Arbiter(phase.inquiredAt(), false);
    }
    return phase;
  }

  static Phase starting(Starting before, Event event, DecisionContext context) {
    Starting phase =
        event instanceof Event.Answered(long round, var from, Answer.Known known)
            ? before.withAnswer(from, known)
            : before;
    Facts facts = context.facts();
    if (facts.stopping()) {
      return context
          .emit(new Effect.Exit(0, "asked to stop before PostgreSQL was started"))
          .to(phase);
    }
    if (phase.askedAt().map(at -> at.isOlderThan(INQUIRY_INTERVAL, context.now())).orElse(true)) {
      context.ask(context.rules().others(), new Request.Inquire());
      phase = phase.asked(context.now());
    }
    if (!facts.witnesses().witnessed()) {
      // S2: a member does nothing until its witness has a record. In a new cluster, an unusable
      // data directory keeps every witness from creating one, so this member exits with the
      // reason.
      Optional<String> refusal =
          facts.data().directory().flatMap(Directory::foreignReason).or(facts::damage);
      return refusal.isPresent() && isUnknownToAll(phase, context.rules())
          ? context.emit(new Effect.Exit(EXIT_REFUSED, refusal.get())).to(phase)
          : phase;
    }
    if (context.rules().isArbiter() && !MembershipPolicy.isRemovalComplete(context)) {
      return context.log("arbiter is ready to vote").to(new Arbiter(context.now(), true));
    }
    // A removed member waits until it is added again.
    return facts.data().directory().isEmpty() || MembershipPolicy.isRemovalComplete(context)
        ? phase
        : joinOrCreate(phase, facts.data().directory().get(), context);
  }

  private static Phase joinOrCreate(Starting phase, Directory directory, DecisionContext context) {
    Optional<ClusterState> clusterState = context.facts().clusterState();
    Optional<String> refusal = refusal(phase, directory, context);
    if (refusal.isPresent()) { // S13: never start or change the data directory of another cluster.
      return refuse(phase, refusal.get(), directory, context);
    }
    if (clusterState.isPresent()) {
      RejoinPolicy.dropUnlistedFormer(clusterState.get(), context);
      Duration startDelay = CandidatePriorityPolicy.startDelay(clusterState.get(), context.rules());
      Moment candidateAt = context.now().plus(context.rules().lease()).plus(startDelay);
      if (!directory.isPresent()) {
        String reason = directory.damage().orElse("no data here yet");
        context.log("%s: %s", reason, nextStep(clusterState.get(), context));
        return Standby.begin(ServerState.ABSENT, context.now(), candidateAt);
      }
      return context
          .log(
              "starting PostgreSQL as a standby; last known primary %s, epoch %s",
              clusterState.get().primary(), clusterState.get().epoch())
          .emit(new Effect.Start())
          .to(Standby.begin(ServerState.STARTING, context.now(), candidateAt));
    }
    return isNew(phase, directory, context) ? PromotionPolicy.foundCluster(context) : phase;
  }

  /** Exits, unless an existing cluster may need this member's vote. */
  private static Phase refuse(
      Starting phase, String reason, Directory directory, DecisionContext context) {
    ClusterState known = context.facts().clusterState().orElse(null);
    if (known == null
        || known.systemId().isEmpty()
        || !known.voters().members().contains(context.me())
        || directory.toAdopt().isPresent()) {
      return context.emit(new Effect.Exit(EXIT_REFUSED, reason)).to(phase);
    }
    if (phase.refusal().isEmpty()) {
      context.warn("PostgreSQL is not started, and this member only votes: %s", reason);
    }
    return phase.refusing(reason);
  }

  private static String nextStep(ClusterState clusterState, DecisionContext context) {
    if (!clusterState.primary().equals(context.me())) {
      return "waiting for primary %s, to clone it".formatted(clusterState.primary());
    }
    return clusterState.systemId().isEmpty()
        ? "resuming the creation of the cluster"
        : "this member was the last known primary; waiting for a new primary to clone from";
  }

  /**
   * Whether this member should create a new cluster. This member must be the first data member in
   * the member list. Every other member must have answered that it has no data and knows of no
   * cluster. An existing database that {@code regent adopt} has marked does not count as data, but
   * {@code refusal} has checked that all such databases have the same system identifier.
   */
  private static boolean isNew(Starting phase, Directory directory, DecisionContext context) {
    Rules rules = context.rules();
    return isFounder(rules)
        && !directory.isPresent()
        && directory.damage().isEmpty()
        && isUnknownToAll(phase, rules)
        && phase.known().values().stream().allMatch(it -> it.recorded() && !it.holdsData());
  }

  /** Whether every other member has answered that it knows of no cluster. */
  private static boolean isUnknownToAll(Starting phase, Rules rules) {
    return phase.known().keySet().containsAll(rules.others())
        && phase.known().values().stream().allMatch(known -> known.clusterState().isEmpty());
  }

  private static boolean isFounder(Rules rules) {
    return rules.me().equals(rules.data().getFirst());
  }

  /** Describes a member whose configured member list differs from this member's (S1). */
  private static Optional<String> configurationConflict(Starting phase, Rules rules) {
    return phase.known().entrySet().stream()
        .filter(each -> !each.getValue().configured().equals(rules.memberList().names()))
        .min(Map.Entry.comparingByKey())
        .map(
            it ->
                "%s is configured with the members %s, and this member with %s: give them the same list, in the same order"
                    .formatted(it.getKey(), it.getValue().configured(), rules.memberList()));
  }

  /**
   * Describes a conflict between the databases that the members are to adopt; empty if there is
   * none. The conflict stops the creation of the cluster, because the cluster would otherwise start
   * without the operator's database.
   */
  private static Optional<String> adoptionConflict(Starting phase, Directory directory) {
    String here = directory.toAdopt().isPresent() ? "a different one" : "none";
    return phase.known().entrySet().stream()
        .filter(each -> each.getValue().toAdopt().isPresent())
        .filter(each -> !each.getValue().toAdopt().equals(directory.toAdopt()))
        .min(Map.Entry.comparingByKey())
        .map(
            it ->
                ("%s has a database to adopt, but this member, which creates the cluster, has %s. Nothing was"
                        + " touched; put the primary's database on this member, or run regent adopt --undo on %1$s")
                    .formatted(it.getKey(), here));
  }

  /** Whether a damaged directory is known not to belong to this cluster (S13). */
  private static boolean isForeign(Starting phase, Directory directory, DecisionContext context) {
    ClusterState known = context.facts().clusterState().orElse(null);
    return known == null
        ? isUnknownToAll(phase, context.rules())
        : known.systemId().isEmpty() || !directory.systemId().map(known::hasHad).orElse(true);
  }

  private static Optional<String> refusal(
      Starting phase, Directory directory, DecisionContext context) {
    if (directory.foreignReason().isPresent()) {
      return directory.foreignReason();
    }
    Optional<ClusterState> clusterState = context.facts().clusterState();
    if (directory.damage().isPresent()) {
      return directory
          .damage()
          .filter(damage -> isForeign(phase, directory, context))
          .map(
              "%s, and the directory does not belong to a cluster that the members know. Nothing was touched"
                  ::formatted);
    }
    if (clusterState.isEmpty() && isFounder(context.rules()) && !directory.isPresent()) {
      return configurationConflict(phase, context.rules())
          .or(() -> adoptionConflict(phase, directory));
    }
    if (!directory.isPresent() && directory.toAdopt().isEmpty()) {
      return Optional.empty();
    }
    Optional<String> recorded = clusterState.flatMap(ClusterState::systemId);
    if (recorded.isPresent()
        && directory.systemId().filter(clusterState.orElseThrow()::hasHad).isEmpty()) {
      return Optional.of(
          ("the data directory belongs to another cluster: its system identifier is %s, this cluster's"
                  + " is %s. Nothing was touched; give this member an empty directory or the right"
                  + " one")
              .formatted(directory.systemId().orElse("unknown"), recorded.get()));
    }
    if (!directory.isPresent()) {
      return Optional.empty(); // The directory holds a database to adopt.
    }
    boolean unfinishedBootstrap =
        clusterState.filter(m -> m.primary().equals(context.me())).isPresent();
    if (clusterState.isPresent() && recorded.isEmpty() && !unfinishedBootstrap) {
      return Optional.of(
          "the data directory holds a database, and the cluster is just being created. Nothing was"
              + " touched; give this member an empty directory");
    }
    boolean allAnswered = phase.known().keySet().containsAll(context.rules().others());
    if (clusterState.isEmpty() && allAnswered) {
      return Optional.of(
          "the data directory holds a database that does not belong to any cluster the"
              + " members know. Nothing was touched; give this member an empty directory");
    }
    return Optional.empty();
  }
}
