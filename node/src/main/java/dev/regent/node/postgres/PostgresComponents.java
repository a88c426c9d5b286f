package dev.regent.node.postgres;

import dev.regent.node.addon.api.ServerExtension;
import dev.regent.node.postgres.adopt.Adoption;
import dev.regent.node.postgres.adopt.InheritedSettings;
import dev.regent.node.postgres.adopt.NewStandby;
import dev.regent.node.postgres.adopt.StandbyAdoption;
import dev.regent.node.postgres.api.Upstream;
import dev.regent.node.postgres.catalog.Caveats;
import dev.regent.node.postgres.catalog.DamagedFiles;
import dev.regent.node.postgres.catalog.Databases;
import dev.regent.node.postgres.catalog.MissingLocales;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.Conninfo;
import dev.regent.node.postgres.config.FormerConfiguration;
import dev.regent.node.postgres.config.MainFile;
import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.copy.BaseBackup;
import dev.regent.node.postgres.copy.Cloning;
import dev.regent.node.postgres.copy.CopyPreparation;
import dev.regent.node.postgres.copy.FinalArchiving;
import dev.regent.node.postgres.copy.ProgramBaseBackup;
import dev.regent.node.postgres.copy.RestoreSwitch;
import dev.regent.node.postgres.copy.Rewinding;
import dev.regent.node.postgres.copy.SqlBaseBackup;
import dev.regent.node.postgres.directory.ConfirmedWal;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.directory.DiskSpace;
import dev.regent.node.postgres.health.Probes;
import dev.regent.node.postgres.inspection.Inspection;
import dev.regent.node.postgres.process.Commands;
import dev.regent.node.postgres.process.ConnectionCheck;
import dev.regent.node.postgres.process.Initdb;
import dev.regent.node.postgres.process.InstalledVersions;
import dev.regent.node.postgres.process.InternalWriters;
import dev.regent.node.postgres.process.Postmaster;
import dev.regent.node.postgres.process.ProcessWatch;
import dev.regent.node.postgres.process.ServerSocketFolder;
import dev.regent.node.postgres.process.SingleUser;
import dev.regent.node.postgres.replication.AbandonedSlots;
import dev.regent.node.postgres.replication.ArchiveCheck;
import dev.regent.node.postgres.replication.FailoverSlots;
import dev.regent.node.postgres.replication.Impostors;
import dev.regent.node.postgres.replication.LastBackup;
import dev.regent.node.postgres.replication.ReplayWait;
import dev.regent.node.postgres.replication.ReplicationQuery;
import dev.regent.node.postgres.replication.SlotCopies;
import dev.regent.node.postgres.replication.SlotCreationPause;
import dev.regent.node.postgres.replication.SlotRecord;
import dev.regent.node.postgres.replication.SlotStatus;
import dev.regent.node.postgres.replication.Slots;
import dev.regent.node.postgres.replication.StreamCheck;
import dev.regent.node.postgres.replication.Subscriptions;
import dev.regent.node.postgres.replication.SynchronousStandbys;
import dev.regent.node.postgres.replication.WalReceiver;
import dev.regent.node.postgres.replication.WalUsageQuery;
import dev.regent.node.postgres.roles.MemberRoles;
import dev.regent.node.postgres.roles.PasswordCheck;
import dev.regent.node.postgres.roles.RolesAndDatabases;
import dev.regent.node.postgres.roles.SupervisorRole;
import dev.regent.node.postgres.server.Checkpointer;
import dev.regent.node.postgres.server.FullReplay;
import dev.regent.node.postgres.server.HbaClientAccess;
import dev.regent.node.postgres.server.LowerLimits;
import dev.regent.node.postgres.server.OwnCertificate;
import dev.regent.node.postgres.server.OwnSessions;
import dev.regent.node.postgres.server.Promotion;
import dev.regent.node.postgres.server.Reconfiguration;
import dev.regent.node.postgres.server.Reload;
import dev.regent.node.postgres.server.ReplayConflicts;
import dev.regent.node.postgres.server.ServerWatch;
import dev.regent.node.postgres.server.SettingsTrial;
import dev.regent.node.postgres.server.Shutdown;
import dev.regent.node.postgres.server.Startup;
import dev.regent.node.postgres.server.StartupCleanup;
import dev.regent.node.postgres.server.TriggerFile;
import dev.regent.node.postgres.server.Walsenders;
import dev.regent.node.postgres.sorting.TextIndexes;
import dev.regent.node.postgres.sql.Checkpoints;
import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.wal.ArchivedWal;
import dev.regent.node.postgres.wal.Replay;
import dev.regent.node.postgres.wal.SavedWal;
import dev.regent.node.postgres.wal.WalFetch;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Creates and connects the components to which {@link JdbcPostgres} delegates its work. */
final class PostgresComponents {
  private static final Duration MAINTENANCE_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(2);

  final Configuration configuration;
  private final Commands commands;
  final DataFolder folder;
  final Inspection inspection;
  final DiskSpace diskSpace;
  final Postmaster postmaster;
  final MainFile mainFile;
  final InternalWriters internalWriters;
  final OwnCertificate certificate;
  final StartupCleanup startupCleanup;
  final Starts starts = new Starts();
  final Sessions sessions;

  /** The session for queries from operators and dashboards. */
  final PersistentSession questions;

  final PersistentSession maintenanceSession;

  final SupervisorRole supervisor;
  final MemberRoles memberRoles;
  final PasswordCheck passwordCheck;
  final Bootstrap bootstrap;
  final Adoption adoption;
  final FinalArchiving finalArchiving;
  final ArchivedWal archivedWal;
  final Rewinding rewinding;
  final NewStandby newStandby;
  final ServerWatch watch;
  final Startup startup;
  final LowerLimits lowerLimits;
  final WalReceiver walReceiver;
  final StreamCheck streamCheck;
  final SynchronousStandbys synchronousStandbys;
  final Slots slots;
  final AbandonedSlots abandonedSlots;
  final SlotCopies slotCopies;
  final SlotCreationPause slotCreationPause;
  final SlotRecord slotRecord;
  final FailoverSlots failoverSlots;
  final Promotion promotion;
  final FullReplay fullReplay;
  final SavedWal savedWal;
  final ConfirmedWal confirmedWal;
  final Checkpointer checkpointer;
  final HbaClientAccess admission;
  final Checkpoints checkpoints;
  final OwnSessions ownSessions;
  final Shutdown shutdown;
  final Probes probes;
  final WalUsageQuery walUsage;
  final SlotStatus slotStatus;
  final InstalledVersions versions;
  final OwnTransactions ownTransactions = new OwnTransactions();
  final List<ServerExtension> extensions = new CopyOnWriteArrayList<>();
  final RestoreSwitch restoreSwitch;
  final LastBackup lastBackup;
  final Subscriptions subscriptions;
  final TextIndexes textIndexes;
  final ReplicationQuery replication;
  final ReplayConflicts replayConflicts;
  final ReplayWait replayWait;
  final Caveats caveats;
  final DamagedFiles damagedFiles;
  final ArchiveCheck archiveCheck;
  final MissingLocales missingLocales;
  final Reconfiguration reconfiguration;

  PostgresComponents(MemberId me, PostgresSettings settings, List<Upstream> peers) {
    Path data = settings.dataDirectory().toAbsolutePath().normalize();
    configuration = new Configuration(me, settings, peers);
    Secrets secrets = new Secrets(settings.secrets(), data);
    Conninfo conninfo =
        new Conninfo(
            secrets,
            settings.tls(),
            () -> configuration.settings().clients().certificate().isPresent(),
            () -> configuration.settings().timeouts());
    versions = new InstalledVersions(settings.binaries(), data);
    commands = versions.commands();
    folder = new DataFolder(me, data, versions);
    inspection = new Inspection(folder);
    diskSpace = new DiskSpace(data);
    postmaster = new Postmaster(data, commands);
    mainFile = new MainFile(data);
    postmaster.beforeReload(mainFile::restorePrecedenceIfPresent);
    certificate = new OwnCertificate(configuration::settings, postmaster);
    startupCleanup = new StartupCleanup(folder, postmaster);
    ServerSocketFolder sockets = new ServerSocketFolder(data, settings.port());
    sessions =
        new Sessions(configuration::settings, sockets.socket, () -> Databases.in(data), secrets);
    internalWriters = new InternalWriters(postmaster::children, sessions::mayServe);
    maintenanceSession = new PersistentSession(sessions, MAINTENANCE_TIMEOUT);
    questions = new PersistentSession(sessions, QUERY_TIMEOUT);
    supervisor = new SupervisorRole(sessions, maintenanceSession);
    slots = new Slots(me, peers.stream().map(Upstream::member).toList(), sessions);
    slotCopies = new SlotCopies(sessions);
    slotCreationPause = new SlotCreationPause(sessions, ownTransactions);
    abandonedSlots = new AbandonedSlots(sessions, maintenanceSession);
    RolesAndDatabases rolesAndDatabases = new RolesAndDatabases(secrets, new SingleUser(commands));

    memberRoles =
        new MemberRoles(secrets, rolesAndDatabases, maintenanceSession, sessions, ownTransactions);
    passwordCheck = new PasswordCheck(secrets, sessions);
    lastBackup = new LastBackup(maintenanceSession, sessions, ownTransactions);
    subscriptions = new Subscriptions(maintenanceSession, this::synchronousCommit);
    textIndexes =
        new TextIndexes(data, sessions, maintenanceSession, new FormerConfiguration(data)::isKept);
    InheritedSettings inheritedSettings = new InheritedSettings(folder, configuration, commands);
    Initdb initdb = new Initdb(commands, secrets.superuserFile());
    bootstrap = new Bootstrap(me, folder, configuration, commands, initdb, rolesAndDatabases);
    adoption = new Adoption(me, folder, configuration, inheritedSettings, rolesAndDatabases);
    SqlBaseBackup completion =
        new SqlBaseBackup(sessions, slots::recreateForCloneOn, settings.cloneLimit());
    BaseBackup backup =
        commands.has(ProgramBaseBackup.PROGRAM)
            ? new ProgramBaseBackup(
                versions, conninfo, sessions, slots::recreateForCloneOn, settings.cloneLimit())
            : completion;
    CopyPreparation adaptation = new CopyPreparation(me, folder, configuration);
    Replay replay = new Replay(folder, configuration, commands);
    StandbyAdoption attaching =
        new StandbyAdoption(me, folder, inheritedSettings, replay, adaptation, sessions);
    newStandby =
        new NewStandby(
            folder, attaching, new Cloning(me, folder, adaptation, backup, completion, sessions));
    finalArchiving = new FinalArchiving(data, commands);
    archivedWal = new ArchivedWal(data, configuration, commands, sessions, slots::recreateOn);
    rewinding = new Rewinding(me, folder, adaptation, versions.commands(), conninfo, sessions);
    // This session stays open, so that its commands need no new login. They must be fast, because
    // clients may be waiting for them, for example during a failover.
    PersistentSession orders = new PersistentSession(sessions, COMMAND_TIMEOUT);
    ConnectionCheck connection = new ConnectionCheck(sockets.socket, settings.port());
    Reload reload = new Reload(folder, postmaster, connection, orders, commands);
    admission =
        new HbaClientAccess(
            folder, configuration, postmaster, sessions, reload, settings.startsOpen());
    watch = new ServerWatch(folder, postmaster);
    // Stopping the server kills the programs that the shared Commands instance is running. The
    // programs that test settings use this separate instance, so that they can finish.
    Commands untilDone = versions.commands();
    SettingsTrial trial = new SettingsTrial(data, configuration, untilDone);
    lowerLimits = new LowerLimits(data, configuration, postmaster);
    startup =
        new Startup(
            folder,
            configuration,
            sockets,
            postmaster,
            orders,
            admission,
            watch,
            trial,
            lowerLimits);
    walReceiver =
        new WalReceiver(folder, configuration, conninfo, slots, slotCopies, reload, watch, orders);
    slotRecord = new SlotRecord(data, sessions, maintenanceSession, ownTransactions);
    failoverSlots =
        new FailoverSlots(
            data, configuration, sessions, maintenanceSession, slotRecord, walReceiver);
    Impostors impostors = new Impostors(configuration, questions);
    postmaster.onReplicationLogLine(impostors::checkNow);
    replication =
        new ReplicationQuery(
            sessions, settings.probeDeadline(), watch, this::synchronousCommit, impostors);
    replayWait = new ReplayWait(data, configuration, reload);
    replayConflicts = new ReplayConflicts(postmaster, watch, questions, lowerLimits);
    Walsenders walsenders = new Walsenders(postmaster, replication::sender);
    streamCheck = new StreamCheck(data, sessions);
    checkpointer = new Checkpointer(orders, new ProcessWatch(postmaster::children, "checkpointer"));
    synchronousStandbys =
        new SynchronousStandbys(
            folder, configuration, reload, watch, orders, checkpointer, walsenders);
    TriggerFile trigger = new TriggerFile(settings.triggerFile());
    promotion = new Promotion(me, data, trigger, postmaster, watch, configuration);
    fullReplay =
        new FullReplay(
            new WalFetch(data, commands, configuration, sessions), watch, postmaster, orders);
    savedWal = new SavedWal(data);
    confirmedWal = new ConfirmedWal(me, data);
    checkpoints = new Checkpoints(sessions);
    walUsage = new WalUsageQuery(questions, configuration::archivesAgain);
    slotStatus = new SlotStatus(data, walUsage);
    probes = new Probes(postmaster, connection, sessions, data, settings.probeDeadline());
    damagedFiles = new DamagedFiles(data);
    archiveCheck = new ArchiveCheck(questions, configuration::archiveCommand);
    missingLocales = new MissingLocales(sessions, questions);
    caveats = new Caveats(data, this::synchronousCommit, questions);

    restoreSwitch = new RestoreSwitch(me, folder);
    ownSessions =
        new OwnSessions(
            sessions,
            postmaster,
            List.of(
                questions::closeIfIdle,
                maintenanceSession::closeIfIdle,
                orders::closeIfIdle,
                replication::closeIfIdle,
                probes::closeIfIdle,
                textIndexes::interrupt));
    shutdown = new Shutdown(folder, postmaster, sessions, walsenders);
    reconfiguration =
        new Reconfiguration(
            folder, configuration, untilDone, postmaster, admission, sessions, reload, trial);
  }

  String synchronousCommit() {
    return configuration.synchronousCommit();
  }

  /**
   * Discards everything that was cached about the previous run of the server. Called at each start.
   */
  void forgetServer() {
    sessions.serverStarts();
    if (!postmaster.runs()) {
      watch.forget();
      certificate.noteVersion();
    }
    synchronousStandbys.forget();
    failoverSlots.forget();
    slotStatus.forget();
    replication.drop();
  }

  /** Kills all programs that work on the data directory. */
  void cancel() throws Exception {
    commands.cancel();
    rewinding.cancel();
    newStandby.cancel();
    for (ServerExtension extension : extensions) {
      extension.cancel();
    }
  }
}
