package dev.regent.core.report;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.HeldSessions;
import dev.regent.core.decision.state.Pace;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.Candidate;
import dev.regent.core.decision.state.Phase.Demoting;
import dev.regent.core.decision.state.Phase.Elected;
import dev.regent.core.decision.state.Phase.HandingOver;
import dev.regent.core.decision.state.Phase.HandoverStep;
import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.Promoting;
import dev.regent.core.decision.state.Phase.PromotionStep;
import dev.regent.core.decision.state.Phase.RejoinStep;
import dev.regent.core.decision.state.Phase.Rejoining;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.decision.state.Phase.Upgrading;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.ServerFault;
import dev.regent.core.decision.state.State;
import dev.regent.core.report.PromotionProgress.Stage;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Derives history entries by comparing a member's state before and after each decision. Not
 * thread-safe.
 */
public final class ChangeRecorder {
  /** The reason in the entry for a failover that did not begin because failover is manual. */
  public static final String WITHHELD_FAILOVER = "failover-withheld";

  /**
   * The prefix of the entry for a cancelled switchover. The CLI of Regent 0.3.0 and earlier matches
   * on it.
   */
  private static final String CANCELLED = "switchover cancelled: ";

  /**
   * The prefix of the entry for a cancelled major upgrade. The CLI of Regent 0.3.0 matches on it.
   */
  private static final String UPGRADE_CANCELLED = "PostgreSQL is not upgraded: ";

  private static final String RESTORE_CANCELLED =
      "the cluster was not switched to the restored database: ";

  private final Rules rules;
  private final List<Change> changes = new ArrayList<>();
  private final Outage outage;
  private Optional<PromotionProgress> takeover = Optional.empty();
  private Lsn opened = Lsn.ZERO;

  /** Why the last rewind or clone failed, so that the same failure is reported only once. */
  private String rejoinFailure = "";

  private long undone;

  /** Whether the last rejoin was a rollback to the data from before an upgrade or a restore. */
  private boolean back;

  /** Whether the current rejoin began with a database that is to be adopted. */
  private boolean adopts;

  public ChangeRecorder(Rules rules) {
    this.rules = rules;
    this.outage = new Outage(rules);
  }

  /** Returns the possible causes of a promotion, each with its kind of change. */
  public static Map<String, Change.Kind> causes() {
    return Arrays.stream(PromotionProgress.Cause.values())
        .collect(Collectors.toMap(PromotionProgress.Cause::key, PromotionProgress.Cause::kind));
  }

  /** Returns the changes that a decision caused, usually none. Call it for every decision. */
  public List<Change> decided(State before, Event event, State after, long now) {
    record(before, event, after, now);
    List<Change> told = List.copyOf(changes);
    changes.clear();
    return told;
  }

  private void record(State before, Event event, State after, long now) {
    if (before.phase() instanceof Primary was && !(after.phase() instanceof Primary)) {
      addTakeover(was, after); // The member stepped down before its first write.
    }
    takeover = follow(before, event, after, now);
    if (after.phase() instanceof Primary primary
        && takeover.filter(way -> isOver(way, now)).isPresent()) {
      addTakeover(primary, after);
    }
    if (before.phase() instanceof Primary was && after.phase() instanceof Primary is) {
      compare(was.committed(), is.committed());
    }
    if (before.phase() != after.phase()) {
      phase(before.phase(), after);
    }
    if (event instanceof Event.Checkpointed(Optional<String> hindrance)
        && hindrance.isPresent()
        && after.phase() instanceof Primary) {
      boolean upgrade =
          before.phase() instanceof HandingOver handing && handing.upgrade().isPresent();
      boolean restore = before.phase() instanceof HandingOver stopping && stopping.isRestore();
      add(
          Change.Kind.ORDER,
          (restore ? RESTORE_CANCELLED : upgrade ? UPGRADE_CANCELLED : CANCELLED) + hindrance.get(),
          Map.of("cancelled", hindrance.get()));
    }
    if (before.phase() instanceof Upgrading upgrading
        && upgrading.step() == Phase.UpgradeStep.UPGRADING
        && after.phase() instanceof HandingOver) {
      String reason =
          event instanceof Event.Failed failed
              ? failed.reason()
              : "the upgrade exceeded its time limit, or this member is stopping";
      add(
          Change.Kind.ORDER,
          (upgrading.clusterState().isRestoring() ? RESTORE_CANCELLED : UPGRADE_CANCELLED) + reason,
          Map.of("cancelled", reason));
    }
    withheldFailover(before.facts(), after.facts());
    access(before.facts(), after);
    health(before, after);
    outage.decided(event, after, now).ifPresent(changes::add);
  }

  private void withheldFailover(Facts before, Facts after) {
    if (after.failover().awaitsCommand() && !before.failover().awaitsCommand()) {
      MemberId primary = after.clusterState().orElseThrow().primary();
      PromotionProgress.Cause cause =
          PromotionProgress.noticed(after, rules.me(), false, false, 0).cause();
      add(
          Change.Kind.OUTAGE,
          "%s would have replaced %s now, but failover is manual: %s"
              .formatted(rules.me(), primary, cause.describe(primary)),
          Map.of("reason", WITHHELD_FAILOVER, "from", primary.name(), "cause", cause.key()));
    }
  }

  private void addTakeover(Primary primary, State after) {
    back = false;
    Rules.Commits commits = rules.with(after.facts().commits()).commits();
    Optional<PromotionProgress> over = takeover;
    takeover = Optional.empty();
    over.ifPresent(way -> changes.add(way.toChange(primary, commits.asynchronous())));
  }

  private Optional<PromotionProgress> follow(State before, Event event, State after, long now) {
    Optional<PromotionProgress> way = takeover;
    if (before.phase() instanceof Standby standby && after.phase() instanceof Candidate) {
      PromotionProgress begun =
          PromotionProgress.noticed(
              after.facts(), rules.me(), back, standby.candidacyRequest().isPresent(), now);
      // If the candidate lost an election and runs again during the same outage, keep the earlier
      // timings.
      way = way.filter(same -> same.since() == begun.since()).or(() -> Optional.of(begun));
    }
    if (before.phase() instanceof Candidate candidate
        && (after.phase() instanceof Elected || after.phase() instanceof Promoting)) {
      Set<MemberId> voters = new HashSet<>(candidate.voteRound().granted().keySet());
      if (event instanceof Event.Answered(long round, MemberId from, Answer.VoteGranted granted)) {
        voters.add(from);
      }
      way = way.map(it -> it.withVotes(voters, after.facts()).at(Stage.VOTED, now));
    }
    if (before.phase() instanceof Elected && after.phase() instanceof Promoting) {
      way = way.map(it -> it.at(Stage.DETACHED, now));
    }
    if (after.phase() instanceof Promoting promoting) {
      boolean elected =
          before.phase() instanceof Candidate
              || before.phase() instanceof Elected
              || before.phase() instanceof Promoting;
      way =
          elected
              ? way
              : Optional.of(
                  before.phase() instanceof Upgrading
                      ? PromotionProgress.upgraded(before.facts(), now)
                      : PromotionProgress.alone(before.facts(), now));
      if (promoting.step() != PromotionStep.RECORDING_ELECTION) {
        way = way.map(it -> it.at(Stage.RECORDED, now));
      }
    }
    if (event instanceof Event.Promoted) {
      way = way.map(it -> it.at(Stage.PROMOTED, now));
    }
    if (after.phase() instanceof Primary) {
      return trackClientAccess(way, event, after.facts(), now);
    }
    boolean underWay =
        after.phase() instanceof Standby
            || after.phase() instanceof Candidate
            || after.phase() instanceof Elected
            || after.phase() instanceof Promoting;
    return underWay ? way : Optional.empty();
  }

  private Optional<PromotionProgress> trackClientAccess(
      Optional<PromotionProgress> way, Event event, Facts facts, long now) {
    if (way.isEmpty() || !facts.fence().open()) {
      return way;
    }
    Lsn lsn = facts.data().position().lsn();
    if (!way.get().has(Stage.OPEN)) {
      opened = lsn;
      return way.map(it -> it.at(Stage.OPEN, now));
    }
    return event instanceof Event.ReplicationSeen && lsn.isAfter(opened)
        ? way.map(it -> it.at(Stage.FIRST_WRITE, now))
        : way;
  }

  private static boolean isOver(PromotionProgress way, long now) {
    Long open = way.stages().get(Stage.OPEN);
    return way.has(Stage.FIRST_WRITE)
        || !way.has(Stage.PROMOTED)
        || (open != null && now - open > Pace.FIRST_WRITE_PERIOD.toNanos());
  }

  /**
   * Reports the differences between two revisions of this primary's cluster state. A majority has
   * stored both revisions.
   */
  private void compare(ClusterState before, ClusterState after) {
    if (!before.inSync().equals(after.inSync())) {
      List<String> members = after.inSync().members().stream().map(MemberId::name).toList();
      add(
          Change.Kind.IN_SYNC,
          members.isEmpty()
              ? "no standby is in sync: commits are on the primary only"
              : "in sync: " + String.join(", ", members),
          Map.of("inSync", members, "confirmations", after.inSync().acks()));
    }
    if (before.paused() != after.paused()) {
      add(
          Change.Kind.CLUSTER,
          after.paused() ? "automatic failover is paused" : "automatic failover is resumed",
          Map.of("paused", after.paused()));
    }
    if (!before.voters().equals(after.voters())) {
      add(
          Change.Kind.CLUSTER,
          "the voters are " + after.voters(),
          Map.of("voters", after.voters().members().stream().map(MemberId::name).toList()));
    }
    if (!before.memberList().equals(after.memberList()) && after.memberList().isPresent()) {
      add(
          Change.Kind.CLUSTER,
          "the members are " + after.memberList().get(),
          Map.of(
              "members", after.memberList().get().names().stream().map(MemberId::name).toList()));
    }
  }

  private void phase(Phase before, State after) {
    if (after.phase() instanceof Demoting demoting && !(before instanceof Demoting)) {
      add(
          Change.Kind.DEMOTION,
          switch (demoting.reason()) {
            case REPLACED -> "no longer primary: another member was elected";
            case CRASHED -> "no longer primary: PostgreSQL crashed or did not answer";
            case FAILED -> "not promoted: the promotion failed";
          },
          Map.of(
              "reason",
              demoting.reason().name().toLowerCase(Locale.ROOT),
              "epoch",
              demoting.clusterState().epoch().number()));
    }
    if (after.phase() instanceof HandingOver handing
        && handing.step() == HandoverStep.STOPPING
        && !(before instanceof HandingOver old && old.step() == HandoverStep.STOPPING)) {
      add(
          Change.Kind.DEMOTION,
          handing.upgrade().isPresent()
              ? "clients are blocked: "
                  + (handing.isRestore()
                      ? "switching to the restored database"
                      : "PostgreSQL is being upgraded")
              : "no longer primary: handing over"
                  + handing
                      .target()
                      .map(to -> " to " + to)
                      .orElse(", but no standby can take over"),
          Map.of("reason", "handover", "epoch", handing.before().committed().epoch().number()));
    }
    if (after.phase() instanceof Rejoining rejoining
        && !(before instanceof Rejoining old && old.step() == rejoining.step())) {
      adopts = after.facts().data().isToBeAdopted();
      back = rejoining.step() == RejoinStep.ROLLING_BACK;
      switch (rejoining.step()) {
        case REWINDING -> rejoin("rewinding the data to the primary's timeline", "rewind", after);
        case CLONING ->
            rejoin(
                adopts
                    ? "comparing the existing database with the primary's"
                    : "cloning the primary's data",
                "clone",
                after);
        case ROLLING_BACK ->
            rejoin("using the data from before the upgrade or restore again", "back", after);
        case STOPPING_TO_REWIND,
            STOPPING_TO_CLONE,
            STOPPING_TO_REINITIALIZE,
            STOPPING_TO_ROLL_BACK -> {}
      }
    }
    if (before instanceof Rejoining && after.phase() instanceof Standby) {
      String failure = after.facts().data().rejoinAttempts().failure().orElse("");
      if (failure.isEmpty()) {
        rejoin(
            (adopts ? "the standby's data is ready" : "the standby has new data")
                + takeDiscardedWalNote(after),
            "done",
            after);
      } else if (!failure.equals(rejoinFailure)) {
        rejoin("the rewind or clone failed: " + failure, "failed", after);
      }
      rejoinFailure = failure;
    }
  }

  private String takeDiscardedWalNote(State after) {
    long bytes = after.facts().data().rejoinAttempts().discardedBytes();
    boolean news = bytes != undone && bytes > 0;
    undone = bytes;
    return news
        ? "; %d bytes of WAL that only this member had are no longer in its data directory"
            .formatted(bytes)
        : "";
  }

  private void rejoin(String sentence, String step, State after) {
    long givenUp = after.facts().data().rejoinAttempts().discardedBytes();
    add(Change.Kind.REJOIN, sentence, Map.of("step", step, "walGivenUpBytes", givenUp));
  }

  private void access(Facts before, State after) {
    boolean open = after.facts().fence().open();
    if (before.fence().open() != open) {
      String lsn = after.facts().data().position().lsn().toString();
      add(
          Change.Kind.ACCESS,
          open ? "clients are let in" : "clients are blocked",
          Map.of("open", open, "lsn", lsn));
    }
    HeldSessions.between(before.fence(), after.facts().fence())
        .ifPresent(
            held ->
                add(
                    Change.Kind.SESSIONS,
                    held.sentence(),
                    Map.of("state", held.name().toLowerCase(Locale.ROOT))));
  }

  private void health(State before, State after) {
    if (after.facts().health().exited() && !before.facts().health().exited()) {
      add(Change.Kind.DATABASE, "PostgreSQL exited", Map.of("state", "exited"));
    }
    ServerFault fault = after.facts().health().fault();
    if (fault.found().isPresent() && before.facts().health().fault().found().isEmpty()) {
      add(
          Change.Kind.DATABASE,
          "PostgreSQL is damaged: " + fault.reason(),
          Map.of("state", "damaged", "reason", fault.reason()));
    }
    if (isUnresponsive(after) && !isUnresponsive(before)) {
      String reason = after.facts().health().reason();
      add(
          Change.Kind.DATABASE,
          "PostgreSQL does not answer: " + reason,
          Map.of("state", "unresponsive", "reason", reason));
    }
    if (isUnresponsive(before) && !isUnresponsive(after)) {
      add(
          Change.Kind.DATABASE,
          "PostgreSQL answers again, or has been stopped",
          Map.of("state", "over"));
    }
  }

  /**
   * Whether PostgreSQL should respond but does not. It is not expected to respond while it is
   * starting or being cloned.
   */
  private static boolean isUnresponsive(State state) {
    return Observation.isUp(state.phase()) && state.facts().health().since().isPresent();
  }

  private void add(Change.Kind kind, String sentence, Map<String, Object> facts) {
    changes.add(new Change(kind, sentence, facts));
  }
}
