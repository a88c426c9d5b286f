package dev.regent.core.report;

import dev.regent.core.decision.FailingLoginsPolicy;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.ServerFault;
import dev.regent.core.decision.state.ServerFault.Verdict;
import dev.regent.core.values.Health;
import dev.regent.core.values.PostgresMessage;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.MemberId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes a damaged server: what each member has, what Regent does, and what is left to do. */
final class DamageFinding {
  private DamageFinding() {}

  static Finding of(Phase phase, DecisionContext context) {
    ServerFault fault = context.facts().health().fault();
    Rules rules = context.rules();
    boolean isPrimary = phase instanceof Phase.Serving;
    List<MemberId> others = rules.data().stream().filter(it -> !it.equals(rules.me())).toList();
    String meaning =
        Stream.concat(
                others.stream().map(it -> it + copy(fault.verdictOf(it))),
                Stream.of(consequence(fault, isPrimary)))
            .collect(Collectors.joining("; "));
    String remedy =
        PostgresMessage.SHARED_MEMORY_DELETED.isIn(fault.reason())
            ? "a program has deleted or changed PostgreSQL's files in /dev/shm: set RemoveIPC=no in /etc/systemd/logind.conf, and exclude them from cleanup jobs"
            : remedy(fault, others, phase, context);
    return Finding.of(
        ProblemCode.POSTGRES_DAMAGED,
        Tone.WARNING,
        "PostgreSQL is damaged: " + fault.reason(),
        meaning,
        remedy);
  }

  private static String copy(Verdict verdict) {
    return switch (verdict) {
      case UNKNOWN -> " has not examined its copy";
      case INTACT -> " has an intact copy";
      case SAME_DAMAGE -> " has the same damage";
      case OTHER_DAMAGE -> " has other damage";
    };
  }

  private static String consequence(ServerFault fault, boolean isPrimary) {
    String repair = isPrimary ? "switches over" : "clones this member";
    String step =
        switch (fault.step()) {
          case OBSERVING, COMPARING ->
              "Regent %s only if %s has an intact copy"
                  .formatted(repair, isPrimary ? "an in-sync standby" : "the primary");
          case DISABLED ->
              "Regent changes nothing, because of a pause or the setting repair or failover";
          case BOTH_DAMAGED -> "Regent changes nothing, because no repair would help";
          case RATE_LIMITED ->
              "Regent waits, because damage causes at most one switchover per hour";
          case WAITING, SWITCHING_OVER, LEAVING_IN_SYNC_SET, CLONING ->
              "Regent %s as soon as it can".formatted(repair);
          case RESTARTING -> "Regent restarts PostgreSQL";
          case EXHAUSTED -> "Regent changes nothing, because a clone does not remove this fault";
        };
    return fault.hasLostRows()
        ? "this member serves no clients and is not promoted, so only a member with an intact copy can be the primary; "
            + step
        : step;
  }

  private static String remedy(
      ServerFault fault, List<MemberId> others, Phase phase, DecisionContext context) {
    MemberId me = context.me();
    Optional<ClusterState> known = context.facts().clusterState();
    boolean hasPrimary = phase instanceof Phase.Serving || known.filter(context::hears).isPresent();
    if (!hasPrimary
        && known.filter(it -> FailingLoginsPolicy.preventsElection(it, context)).isPresent()) {
      return ("start the other data members, because %s is not elected while its logins fail. If"
              + " they are lost, run regent explain %s")
          .formatted(me, ProblemCode.POSTGRES_DAMAGED);
    }
    if (!fault.isOfData()) {
      return "correct this on %s, then run regent restart".formatted(me);
    }
    String disks =
        Stream.concat(
                Stream.of(me),
                others.stream().filter(it -> fault.verdictOf(it) == Verdict.SAME_DAMAGE))
            .map(MemberId::name)
            .collect(Collectors.joining(" and ", "check the disk of ", ""));
    List<MemberId> intact =
        others.stream().filter(it -> fault.verdictOf(it) == Verdict.INTACT).toList();
    if (!intact.isEmpty() && hasPrimary) {
      return disks + ". " + manualRepair(intact, others, phase, context);
    }
    if (fault.hasLostRows()) {
      return ("%s, and start the other data members. If none has an intact copy, stop them and run"
              + " regent promote --accept-data-loss %s")
          .formatted(disks, me);
    }
    return others.stream().allMatch(it -> fault.verdictOf(it) == Verdict.SAME_DAMAGE)
        ? disks
            + ". No member has an intact copy, except perhaps in data that it has set aside: rebuild a damaged index with REINDEX, or run regent restore"
        : disks + ", and run regent explain " + ProblemCode.POSTGRES_DAMAGED;
  }

  /** Names only commands that the cluster accepts in its present state. */
  private static String manualRepair(
      List<MemberId> intact, List<MemberId> others, Phase phase, DecisionContext context) {
    MemberId me = context.me();
    ClusterState known = context.facts().clusterState().orElseThrow();
    String run =
        "To repair this member yourself, run " + (known.paused() ? "regent resume, and then " : "");
    List<MemberId> inSync = intact.stream().filter(known.inSync().members()::contains).toList();
    List<MemberId> ready = inSync.stream().filter(it -> isStreaming(it, phase)).toList();
    boolean needsSwitchover = !intact.contains(known.primary());
    if (needsSwitchover && ready.isEmpty()) {
      return withoutSuccessor((inSync.isEmpty() ? intact : inSync).getFirst(), known, context);
    }
    String switchover =
        "regent switchover"
            + (ready.equals(others) || !needsSwitchover ? "" : " --to " + ready.getFirst());
    if (phase instanceof Phase.Serving) {
      return run + switchover;
    }
    // A clone copies the primary, so an intact member must have that role first.
    if (needsSwitchover) {
      return run + switchover + ", and then regent reinit " + me;
    }
    if (!known.inSync().members().equals(List.of(me))) {
      return run + "regent reinit " + me;
    }
    return run
        + (context.rules().commits().strict()
            ? "regent config set replication.strict false, and then "
            : "")
        + "regent reinit %s --force".formatted(me);
  }

  /** Only the primary sees the standbys' connections. */
  private static boolean isStreaming(MemberId member, Phase phase) {
    return !(phase instanceof Phase.Primary primary)
        || primary.replication().standbys().streaming(member).isPresent();
  }

  private static String withoutSuccessor(
      MemberId intact, ClusterState known, DecisionContext context) {
    if (!known.primary().equals(context.me())
        || !context.facts().health().fault().affects(Health.Extent.SERVER)) {
      return "A switchover is possible as soon as %s is in sync".formatted(intact);
    }
    return known.inSync().members().contains(intact)
        ? "To let %s be elected, stop Regent on %s".formatted(intact, context.me())
        : ("%s is not in sync, and cannot stream while logins fail. Restore the damaged file; or"
                + " stop Regent on %s, and then run regent promote --accept-data-loss %1$s")
            .formatted(intact, context.me());
  }
}
