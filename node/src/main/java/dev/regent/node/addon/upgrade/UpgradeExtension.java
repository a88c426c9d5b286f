package dev.regent.node.addon.upgrade;

import dev.regent.node.addon.api.MemberContext;
import dev.regent.node.addon.api.MemberExtension;
import dev.regent.node.addon.api.ServerContext;
import dev.regent.node.addon.api.ServerExtension;
import dev.regent.node.addon.upgrade.report.RollbackReport;
import dev.regent.node.addon.upgrade.report.UpgradeExamination;
import dev.regent.node.addon.upgrade.report.UpgradeReport;
import dev.regent.node.addon.upgrade.server.FormerCopy;
import dev.regent.node.addon.upgrade.server.UpgradeCheck;
import dev.regent.node.addon.upgrade.server.UpgradeSteps;
import dev.regent.node.core.decision.state.Effect;
import dev.regent.node.settings.SettingsReader;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.MemberId;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.http.javadsl.server.Route;

/** A member's part in a major upgrade: its checks, its reports and the work on its data. */
final class UpgradeExtension implements MemberExtension {
  private final MemberContext member;
  private final MemberId me;

  /** Empty on an arbiter. */
  private final Optional<UpgradeExamination> examination;

  UpgradeExtension(MemberContext member) {
    this.member = member;
    this.me = member.settings().me().name();
    this.examination = member.server().map(this::examination);
  }

  private UpgradeExamination examination(ServerContext server) {
    UpgradeCheck check =
        new UpgradeCheck(
            () -> SettingsReader.read(member.configuration().get()).postgres(),
            server.postgres()::ask);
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
    return member.server().isEmpty()
        ? RollbackReport.ARBITER
        : RollbackReport.of(
            me,
            member.state().observe().status().clusterState(),
            new FormerCopy(member.settings().postgres()));
  }

  @Override
  public Optional<Answer> answer(Effect.ToAddOn effect) {
    return effect instanceof Effect.CheckUpgrade check
        ? examination.map(it -> it.begin(check.version(), check.rehearse()))
        : Optional.empty();
  }

  @Override
  public ServerExtension server() {
    return new UpgradeSteps(me, member.settings().postgres(), member.server().orElseThrow());
  }
}
