package dev.regent.node.addon.upgrade;

import dev.regent.core.decision.state.Effect;
import dev.regent.node.addon.upgrade.cli.RollbackCheck;
import dev.regent.node.addon.upgrade.report.RollbackReport;
import dev.regent.node.addon.upgrade.report.UpgradeExamination;
import dev.regent.node.addon.upgrade.report.UpgradeReport;
import dev.regent.node.addon.upgrade.report.UpgradeWatch;
import dev.regent.node.addon.upgrade.server.FormerCopy;
import dev.regent.node.addon.upgrade.server.UpgradeCheck;
import dev.regent.node.addon.upgrade.server.UpgradeSteps;
import dev.regent.node.api.MemberContext;
import dev.regent.node.api.MemberExtension;
import dev.regent.node.api.ServerContext;
import dev.regent.node.api.ServerExtension;
import dev.regent.node.jobs.Job;
import dev.regent.node.jobs.PeriodicJob.Plan;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Threads;
import dev.regent.node.settings.SettingsReader;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.server.Route;

/** A member's part in a major upgrade: its checks, its reports and the work on its data. */
final class UpgradeExtension implements MemberExtension {
  private final MemberContext member;
  private final MemberId me;

  /** Empty on an arbiter. */
  private final Optional<UpgradeExamination> examination;

  /** Empty on an arbiter. */
  private final Optional<UpgradeWatch> watch;

  UpgradeExtension(MemberContext member) {
    this.member = member;
    this.me = member.settings().me().name();
    this.examination = member.server().map(this::examination);
    this.watch = member.server().map(it -> new UpgradeWatch(me, it, formerCopy()));
  }

  private FormerCopy formerCopy() {
    return new FormerCopy(member.settings().postgres());
  }

  private UpgradeExamination examination(ServerContext server) {
    UpgradeCheck check =
        new UpgradeCheck(
            () -> SettingsReader.read(member.readConfiguration()).postgres(), server.sessions());
    return new UpgradeExamination(me.name(), check::run);
  }

  @Override
  public List<Route> routes() {
    return List.of(new UpgradeRoutes(this::upgradeReport, this::rollbackReport).routes());
  }

  private UpgradeReport upgradeReport() {
    return examination.map(UpgradeExamination::now).orElseGet(() -> UpgradeReport.none(me.name()));
  }

  private RollbackReport rollbackReport() {
    if (watch.isEmpty()) {
      return RollbackReport.ARBITER;
    }
    MemberStatus status = member.status();
    Optional<String> failure = markReplacedData(status);
    if (failure.isPresent()) {
      return RollbackReport.impossible(failure.get());
    }
    return RollbackReport.of(me, status.clusterState(), formerCopy())
        .completed(member.server().orElseThrow(), formerCopy());
  }

  /**
   * Marks the data directory now, because a rollback may begin before the next refresh. Returns why
   * that failed; empty if it succeeded or no mark is needed.
   */
  private Optional<String> markReplacedData(MemberStatus status) {
    try {
      if (watch.isPresent()) {
        watch.get().markReplacedData(status);
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of("the data directory cannot be written: " + Failures.describe(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of("the check was interrupted");
    }
  }

  @Override
  public CompletionStage<Optional<String>> objection(OperatorCommand command) {
    if (command instanceof OperatorCommand.ForcePromotion force && force.member().equals(me)) {
      // If the node restarts during the promotion, only the mark shows that it is a rollback.
      return CompletableFuture.supplyAsync(
          () -> markReplacedData(member.status()), Threads.virtualPerTask("checking a command"));
    }
    if (!(command instanceof OperatorCommand.UndoUpgrade(boolean force))) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    return member
        .clusterStatus()
        .thenApplyAsync(
            status -> RollbackCheck.run(member.settings(), status).objection(force),
            Threads.virtualPerTask("checking a command"));
  }

  @Override
  public List<Plan> backgroundJobs() {
    return watch
        .map(it -> new Job("checking the last upgrade", () -> it.refresh(member.status())))
        .map(job -> new Plan("upgrade-watch", job, UpgradeWatch.PERIOD, Duration.ofMinutes(30)))
        .stream()
        .toList();
  }

  @Override
  public MemberStatus describe(MemberStatus status) {
    return status.withFindings(watch.map(UpgradeWatch::findings).orElse(List.of()));
  }

  @Override
  public Optional<Answer> answer(Effect.ToAddOn effect) {
    return effect instanceof Effect.CheckUpgrade check
        ? examination.map(it -> it.begin(check.version(), check.rehearse()))
        : Optional.empty();
  }

  @Override
  public ServerExtension server() {
    return new UpgradeSteps(
        me,
        member.settings().postgres(),
        member.server().orElseThrow(),
        member::beforeForcedPromotion);
  }
}
