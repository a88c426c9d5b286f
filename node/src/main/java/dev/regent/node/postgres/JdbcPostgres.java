package dev.regent.node.postgres;

import dev.regent.core.values.FetchedWal;
import dev.regent.core.values.Health;
import dev.regent.core.values.ProcessFailure;
import dev.regent.core.values.ReplicationView;
import dev.regent.node.addon.api.ServerContext;
import dev.regent.node.addon.api.ServerExtension;
import dev.regent.node.postgres.api.DataDirectory;
import dev.regent.node.postgres.api.PendingSetting;
import dev.regent.node.postgres.api.Postgres;
import dev.regent.node.postgres.api.Running;
import dev.regent.node.postgres.api.Upstream;
import dev.regent.node.postgres.api.WalUsage;
import dev.regent.node.postgres.process.Calls;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs PostgreSQL as a child process, and connects to it by JDBC over a private Unix socket. This
 * class passes each call to the class for that kind of operation. Those classes add a deadline, and
 * leave the work to the classes in {@link PostgresComponents}.
 */
public final class JdbcPostgres implements Postgres {
  private final PostgresComponents components;
  private final DirectoryOperations directory;
  private final ServerOperations server;
  private final ReplicationOperations replication;
  private final Diagnostics diagnostics;
  private volatile Maintenance maintenance;

  /**
   * Creates the adapter without touching the data directory.
   *
   * @param peers the other data members. Only these may replicate from here and have slots. Host
   *     names are resolved at each start
   * @throws IllegalArgumentException if a setting cannot be used; the message names it
   */
  public JdbcPostgres(MemberId me, PostgresSettings settings, List<Upstream> peers) {

    components = new PostgresComponents(me, settings, peers);
    // Advances at each start and stop of the server, so that a request for one run of the server is
    // not applied to a later run.
    Generation runs = new Generation();
    directory = new DirectoryOperations(components, runs);
    replication = new ReplicationOperations(settings, components);
    server = new ServerOperations(settings, components, replication, runs);
    diagnostics = new Diagnostics(settings, components);
    maintenance = MaintenanceJobs.create(components, replication);
  }

  /** Returns the parts of this server that add-ons may use. */
  public ServerContext context() {
    return new ServerContext(
        this,
        components.folder,
        components.versions,
        components.configuration,
        components.postmaster,
        components.admission,
        components.sessions,
        components.questions,
        components.maintenanceSession,
        components.ownTransactions);
  }

  /** Registers an add-on's extension of this server. Call this before the server is started. */
  public void extend(ServerExtension extension) {
    components.extensions.add(extension);
    maintenance = MaintenanceJobs.create(components, replication);
  }

  @Override
  public CompletionStage<String> version() {
    return directory.version();
  }

  @Override
  public CompletionStage<Void> refuseForeignServer() {
    return directory.refuseForeignServer();
  }

  @Override
  public CompletionStage<DataDirectory> inspect() {
    return directory.inspect();
  }

  @Override
  public CompletionStage<DataDirectory.Present> initialize() {
    return directory.initialize();
  }

  @Override
  public CompletionStage<DataDirectory.Present> rewindTo(Upstream primary) {
    return directory.rewindTo(primary);
  }

  @Override
  public CompletionStage<DataDirectory.Present> cloneFrom(Upstream source) {
    return directory.cloneFrom(source);
  }

  @Override
  public CompletionStage<Void> prepareUpgrade(int version) {
    return directory.prepareUpgrade(version);
  }

  @Override
  public CompletionStage<Void> drainConsumers() {
    return directory.drainConsumers();
  }

  @Override
  public CompletionStage<DataDirectory.Present> upgrade(int version) {
    return directory.upgrade(version);
  }

  @Override
  public CompletionStage<DataDirectory.Present> useUpgraded() {
    return directory.useUpgraded();
  }

  @Override
  public CompletionStage<Void> prepareRestore(String systemId, String keptSystemId) {
    return directory.prepareRestore(systemId, keptSystemId);
  }

  @Override
  public CompletionStage<DataDirectory.Present> inspectRestored() {
    return directory.inspectRestored();
  }

  @Override
  public CompletionStage<DataDirectory.Present> useRestored() {
    return directory.useRestored();
  }

  @Override
  public CompletionStage<DataDirectory.Present> useFormer() {
    return directory.useFormer();
  }

  @Override
  public CompletionStage<Boolean> isUnwritten() {
    return directory.isUnwritten();
  }

  @Override
  public CompletionStage<Void> dropFormer() {
    return directory.dropFormer();
  }

  @Override
  public String cloneProgress() {
    return directory.cloneProgress();
  }

  @Override
  public Optional<Finding> cloneProblem() {
    return components.newStandby.problem();
  }

  @Override
  public CompletionStage<FetchedWal> fetchWal(List<Upstream> members) {
    return server.fetchWal(members);
  }

  @Override
  public CompletionStage<Void> saveWal(Map<Integer, Lsn> recorded, String reason) {
    return directory.saveWal(recorded, reason);
  }

  @Override
  public void recordConfirmed(Position position) {
    server.recordConfirmed(position);
  }

  @Override
  public Position confirmed() {
    return server.confirmed();
  }

  @Override
  public CompletionStage<Position> start() {
    return server.start();
  }

  @Override
  public void onExit(Runnable listener) {
    server.onExit(listener);
  }

  @Override
  public void onComplaint(Consumer<ProcessFailure> listener) {
    replication.onComplaint(listener);
  }

  @Override
  public void onReplicationLogLine(Runnable listener) {
    replication.onReplicationLogLine(listener);
  }

  @Override
  public CompletionStage<Void> follow(Upstream primary) {
    return replication.follow(primary);
  }

  @Override
  public CompletionStage<Position> detach() {
    return replication.detach();
  }

  @Override
  public CompletionStage<Lsn> setSyncStandbys(InSyncSet list) {
    return replication.setSyncStandbys(list);
  }

  @Override
  public CompletionStage<PromotionRecord> promote(Epoch epoch, int timeline) {
    return server.promote(epoch, timeline);
  }

  @Override
  public void admitInside(boolean clients) {
    server.admitInside(clients);
  }

  @Override
  public void discardHeldRequests() {
    server.discardHeldRequests();
  }

  @Override
  public CompletionStage<Void> checkpoint() {
    return server.checkpoint();
  }

  @Override
  public CompletionStage<Void> awaitCopiedSlots(Upstream successor, Duration patience) {
    return replication.awaitCopiedSlots(successor, patience, false);
  }

  @Override
  public CompletionStage<Void> handOverSlots(Upstream successor, Duration patience) {
    return replication.awaitCopiedSlots(successor, patience, true);
  }

  @Override
  public CompletionStage<Optional<Position>> stop() {
    return server.stop();
  }

  @Override
  public CompletionStage<Optional<Position>> demote(Copy successor, Consumer<Position> shutDown) {
    return server.demote(successor, shutDown);
  }

  @Override
  public CompletionStage<Void> kill() {
    return server.kill();
  }

  @Override
  public CompletionStage<Boolean> admit(boolean clients) {
    return server.admit(clients);
  }

  @Override
  public CompletionStage<Health> probe() {
    return diagnostics.probe();
  }

  @Override
  public CompletionStage<List<Finding>> caveats() {
    return diagnostics.caveats();
  }

  @Override
  public Optional<Finding> loginProblem() {
    return diagnostics.loginProblem();
  }

  @Override
  public boolean refusesLogins() {
    return diagnostics.refusesLogins();
  }

  @Override
  public Optional<Finding> settingsProblem() {
    return diagnostics.settingsProblem();
  }

  @Override
  public List<Finding> standbyProblems() {
    return diagnostics.standbyProblems();
  }

  @Override
  public void lowerLimitsAtNextStart(boolean lower) {
    components.lowerLimits.request(lower);
  }

  @Override
  public CompletionStage<List<List<String>>> ask(String query) {
    return diagnostics.ask(query);
  }

  @Override
  public List<MemberStatus.Slot> logicalSlots() {
    return diagnostics.logicalSlots();
  }

  @Override
  public CompletionStage<WalUsage> walUsage() {
    return diagnostics.walUsage();
  }

  @Override
  public CompletionStage<List<PendingSetting>> configure(PostgresSettings next) {
    return Calls.call(
        "changing PostgreSQL's settings",
        Timeouts.SHORT,
        () -> {
          List<PendingSetting> pending = components.reconfiguration.to(next);
          replication.correctUpstream();
          return pending;
        });
  }

  @Override
  public CompletionStage<List<Finding>> passwordProblems(Optional<Upstream> primary) {
    return diagnostics.passwordProblems(primary);
  }

  @Override
  public CompletionStage<Boolean> validate(PostgresSettings next) {
    return Calls.call(
        "validating PostgreSQL's settings",
        Timeouts.SHORT,
        () -> components.reconfiguration.validate(next));
  }

  @Override
  public CompletionStage<List<PendingSetting>> pendingSettings() {
    return Calls.call(
        "reading PostgreSQL's settings", Timeouts.SHORT, components.reconfiguration::pending);
  }

  @Override
  public CompletionStage<Void> confirmFromMemory() {
    return replication.confirmFromMemory();
  }

  @Override
  public CompletionStage<Void> relyOnMemory() {
    return Calls.run(
        "setting synchronous_commit", Timeouts.SHORT, components.reconfiguration::relyOnMemory);
  }

  @Override
  public Running running() {
    return server.running();
  }

  @Override
  public String synchronousCommit() {
    return components.replayWait.level();
  }

  @Override
  public Map<String, Duration> confirmationDelays() {
    return replication.confirmationDelays();
  }

  @Override
  public CompletionStage<ReplicationView> replication() {
    return replication.replication();
  }

  @Override
  public void catchUp(boolean wanted) {
    replication.catchUp(wanted);
  }

  @Override
  public void locate(Function<String, Optional<Upstream>> others) {
    replication.locate(others);
  }

  @Override
  public CompletionStage<Optional<String>> shortage() {
    return directory.shortage();
  }

  @Override
  public CompletionStage<Void> peers(List<Upstream> others) {
    return replication.peers(others);
  }

  @Override
  public CompletionStage<Void> runMaintenance() {
    return maintenance.run();
  }
}
