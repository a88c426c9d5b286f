package dev.regent.node.addon.upgrade.server;

import dev.regent.node.addon.upgrade.after.AfterUpgrade;
import dev.regent.node.addon.upgrade.after.CurrentPasswords;
import dev.regent.node.addon.upgrade.after.FirstWrite;
import dev.regent.node.addon.upgrade.after.RollbackMark;
import dev.regent.node.addon.upgrade.after.RolledBackReplication;
import dev.regent.node.api.ServerContext;
import dev.regent.node.api.ServerExtension;
import dev.regent.node.jobs.Job;
import dev.regent.node.jobs.LongJob;
import dev.regent.node.postgres.roles.Passwords;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Connects the steps of a major upgrade and of its rollback to a data member's PostgreSQL. */
public final class UpgradeSteps implements ServerExtension {
  private final ServerContext server;
  private final MajorUpgrade majorUpgrade;
  private final FirstWrite firstWrite;
  private final AfterUpgrade afterUpgrade;
  private final FormerCopy formerCopy;
  private final RollbackMark rollbackMark;
  private final RolledBackReplication replication;
  private final CurrentPasswords passwords;
  private final Supplier<Optional<ClusterState>> beforeForcedPromotion;

  /**
   * Creates the steps.
   *
   * @param beforeForcedPromotion returns the cluster state that a forced promotion in progress
   *     replaces; empty during any other promotion
   */
  public UpgradeSteps(
      MemberId me,
      PostgresSettings settings,
      ServerContext server,
      Supplier<Optional<ClusterState>> beforeForcedPromotion) {
    this.server = server;
    this.beforeForcedPromotion = beforeForcedPromotion;
    majorUpgrade = new MajorUpgrade(me, server);
    firstWrite = new FirstWrite(server.folder().data, server.questions());
    afterUpgrade = new AfterUpgrade(server, firstWrite);
    formerCopy = new FormerCopy(settings);
    rollbackMark = new RollbackMark(me, server);
    replication = new RolledBackReplication(me, server);
    passwords = new CurrentPasswords(server.folder(), new Passwords(settings));
    server.ownTransactions().onBegin(firstWrite::except);
  }

  @Override
  public List<Job> maintenanceJobs() {
    return List.of(
        new Job("completing the major upgrade", afterUpgrade::keep),
        new Job("recording which passwords a rollback keeps", passwords::recordRoles));
  }

  @Override
  public List<LongJob> longJobs() {
    return List.of(afterUpgrade.job());
  }

  @Override
  public boolean isAnalyzingAllTables() {
    return afterUpgrade.isPending();
  }

  @Override
  public Optional<Replacement> replacement(int version) {
    return Optional.of(majorUpgrade);
  }

  @Override
  public boolean isUnwritten() throws Exception {
    return server.isRunning()
        ? firstWrite.flushAndCheckUnwritten()
        : firstWrite.scanAndCheckUnwritten();
  }

  @Override
  public void prepareFormer() throws IOException {
    formerCopy.dropLogicalSlots();
    passwords.prepareRollback();
    rollbackMark.setIn(server.folder().side.former);
  }

  @Override
  public void afterPromotion() throws IOException, SQLException, InterruptedException {
    // This member may have learned of the upgrade too recently to have marked its data.
    Optional<ClusterState> before = beforeForcedPromotion.get();
    if (before.isPresent()) {
      rollbackMark.setIfReplaced(before.get());
    }
    passwords.apply(rollbackMark.isSet());
    replication.stopIfMarked();
  }

  @Override
  public void cancel() throws Exception {
    majorUpgrade.cancel();
  }
}
