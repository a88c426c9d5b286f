package dev.regent.core.report;

import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Resignation;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The progress of one member's promotion: its cause, its voters, and the time of each stage.
 *
 * @param since when the old primary was last heard from
 * @param stages when each stage was completed
 * @param hasFinalPosition whether the old primary has reported where its WAL ends
 * @param missing how many bytes of the old primary's WAL this member is known to lack
 */
@RecordBuilder
record PromotionProgress(
    Cause cause,
    Optional<MemberId> from,
    long since,
    Set<MemberId> voters,
    Map<Stage, Long> stages,
    boolean hasFinalPosition,
    long missing) {

  /** Why a member became a candidate. */
  enum Cause {
    FOUNDING("a new cluster begins", Change.Kind.START),
    RESTART("it was the primary before", Change.Kind.START),
    HANDOVER("%s handed over", Change.Kind.SWITCHOVER),
    UPGRADED("PostgreSQL was upgraded to another major version", Change.Kind.SWITCHOVER),
    RESTORED("the cluster was restored from a backup", Change.Kind.SWITCHOVER),
    WENT_BACK("the PostgreSQL upgrade or the restore was rolled back", Change.Kind.SWITCHOVER),
    REQUESTED("its promotion was requested", Change.Kind.SWITCHOVER),
    DATABASE("PostgreSQL on %s crashed or did not answer", Change.Kind.FAILOVER),
    UNREACHABLE("%s was unreachable", Change.Kind.FAILOVER),
    SILENT("%s sent no heartbeats", Change.Kind.FAILOVER),
    FORCED("an operator forced it", Change.Kind.FAILOVER);

    private final String sentence;
    private final Change.Kind kind;

    Cause(String sentence, Change.Kind kind) {
      this.sentence = sentence;
      this.kind = kind;
    }

    /** The name used in JSON and in metrics. */
    String key() {
      return name().toLowerCase(Locale.ROOT);
    }

    String describe(MemberId oldPrimary) {
      return sentence.formatted(oldPrimary);
    }

    Change.Kind kind() {
      return kind;
    }
  }

  /** The stages of a promotion. Each begins when the previous one ends. */
  enum Stage {
    NOTICED("noticed"),
    VOTED("voted"),
    DETACHED("detached"),
    RECORDED("recorded"),
    PROMOTED("promoted"),
    OPEN("open"),
    FIRST_WRITE("firstWrite");

    private final String key;

    Stage(String key) {
      this.key = key;
    }
  }

  PromotionProgress {
    voters = Set.copyOf(voters);
    stages = Map.copyOf(stages);
  }

  /**
   * Starts tracking when a standby becomes a candidate.
   *
   * @param back whether the standby has just restored its data from before an upgrade
   */
  static PromotionProgress noticed(
      Facts facts, MemberId me, boolean back, boolean requested, long now) {
    ClusterState known = facts.clusterState().orElseThrow();
    Optional<Resignation> resigned = facts.resignation(known.epoch());
    // An operator or another member also requests an election after the primary has failed.
    boolean isLost = facts.lost().contains(known.primary());
    boolean isPlanned = requested && !isLost && facts.witnesses().hears(known, new Moment(now));
    Cause cause =
        known.primary().equals(me)
            ? Cause.RESTART
            : resigned.isPresent()
                ? causeOf(resigned.get(), back)
                : isPlanned ? Cause.REQUESTED : isLost ? Cause.UNREACHABLE : Cause.SILENT;
    long since = facts.vacantSince(known.epoch()).nanos();
    long missing =
        facts
            .data()
            .source()
            .map(source -> source.end().lsn().bytesAfter(facts.data().position().lsn()))
            .orElse(0L);
    return new PromotionProgress(
            cause,
            Optional.of(known.primary()),
            cause == Cause.REQUESTED || cause == Cause.RESTART ? now : since,
            Set.of(),
            Map.of(),
            false,
            missing)
        .at(Stage.NOTICED, now);
  }

  private static Cause causeOf(Resignation resignation, boolean back) {
    if (resignation.isPlanned() || resignation.afterSlowShutdown()) {
      return Cause.HANDOVER;
    }
    return back ? Cause.WENT_BACK : Cause.DATABASE;
  }

  /**
   * Starts tracking a promotion that needs no vote: the first promotion in a new cluster, or a
   * forced promotion.
   */
  static PromotionProgress alone(Facts facts, long now) {
    return begin(facts.clusterState().isPresent() ? Cause.FORCED : Cause.FOUNDING, facts, now);
  }

  /**
   * Starts tracking the promotion that follows a major upgrade, or a switch to a restored database.
   */
  static PromotionProgress upgraded(Facts facts, long now) {
    boolean restores = facts.clusterState().filter(ClusterState::isRestoring).isPresent();
    return begin(restores ? Cause.RESTORED : Cause.UPGRADED, facts, now);
  }

  private static PromotionProgress begin(Cause cause, Facts facts, long now) {
    Optional<MemberId> from = facts.clusterState().map(ClusterState::primary);
    return new PromotionProgress(cause, from, now, Set.of(), Map.of(), false, 0);
  }

  PromotionProgress at(Stage stage, long now) {
    Map<Stage, Long> all = new HashMap<>(stages);
    all.putIfAbsent(stage, now);
    return PromotionProgressBuilder.from(this).stages(all).build();
  }

  /**
   * Records the votes that elected this member. A handover counts as a failover only if the old
   * primary has disappeared before it could report the end of its shutdown.
   */
  PromotionProgress withVotes(Set<MemberId> some, Facts facts) {
    Optional<Resignation> resignation = facts.witnesses().resignation();
    boolean cutShort =
        resignation.filter(it -> it.isAhead() && facts.lost().contains(it.primary())).isPresent();
    return PromotionProgressBuilder.from(this)
        .cause(cutShort && cause == Cause.HANDOVER ? Cause.DATABASE : cause)
        .hasFinalPosition(resignation.flatMap(Resignation::finalPosition).isPresent())
        .voters(some)
        .build();
  }

  boolean has(Stage stage) {
    return stages.containsKey(stage);
  }

  /** Returns the history entry for the completed promotion. */
  Change toChange(Phase.Primary primary, boolean asynchronous) {
    PromotionRecord promotion = primary.promotion();
    Map<String, Long> millis = millis();
    boolean isWalEndUnknown =
        cause.kind == Change.Kind.FAILOVER || (cause == Cause.HANDOVER && !hasFinalPosition);
    boolean atRisk = cause == Cause.FORCED || (asynchronous && isWalEndUnknown);
    Map<String, Object> facts = new HashMap<>();
    facts.put("cause", cause.key());
    from.ifPresent(old -> facts.put("from", old.name()));
    facts.put("to", promotion.primary().name());
    facts.put("epoch", promotion.epoch().number());
    facts.put("timeline", promotion.timeline());
    facts.put("lsn", promotion.switchLsn().toString());
    facts.put("votes", names(voters));
    facts.put("inSync", names(Set.copyOf(primary.committed().inSync().members())));
    facts.put("stagesMillis", millis);
    facts.put("atRisk", atRisk);
    if (atRisk) {
      facts.put("missingBytes", missing);
    }
    return new Change(cause.kind, sentence(promotion, millis, atRisk), facts);
  }

  private String sentence(PromotionRecord promotion, Map<String, Long> millis, boolean atRisk) {
    long all = millis.values().stream().mapToLong(Long::longValue).sum();
    return "%s is primary, %s ms after %s: %s; epoch %s, timeline %d from %s%s"
        .formatted(
            promotion.primary(),
            all,
            from.filter(old -> !old.equals(promotion.primary()) && cause != Cause.REQUESTED)
                .map(old -> "the last contact with " + old)
                .orElse("its election began"),
            cause.sentence.formatted(from.map(MemberId::name).orElse("")),
            promotion.epoch(),
            promotion.timeline(),
            promotion.switchLsn(),
            atRisk ? "; the last commits before it may be lost" : "");
  }

  /** How long each stage took, in order. */
  private Map<String, Long> millis() {
    Map<String, Long> millis = new LinkedHashMap<>();
    long before = since;
    for (Stage stage : Stage.values()) {
      Long at = stages.get(stage);
      if (at != null) {
        millis.put(stage.key, Math.max(0, at - before) / 1_000_000);
        before = at;
      }
    }
    return millis;
  }

  private static List<String> names(Set<MemberId> members) {
    return members.stream().map(MemberId::name).sorted().collect(Collectors.toList());
  }
}
