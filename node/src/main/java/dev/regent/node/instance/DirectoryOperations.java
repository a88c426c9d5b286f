package dev.regent.node.instance;

import dev.regent.core.values.Retention;
import dev.regent.node.api.ServerExtension;
import dev.regent.node.instance.adopt.Adoption;
import dev.regent.node.instance.adopt.InheritedSettings;
import dev.regent.node.instance.adopt.NewStandby;
import dev.regent.node.instance.adopt.StandbyAdoption;
import dev.regent.node.instance.api.Directory;
import dev.regent.node.instance.copy.BaseBackup;
import dev.regent.node.instance.copy.Cloning;
import dev.regent.node.instance.copy.CopyPreparation;
import dev.regent.node.instance.copy.FinalArchiving;
import dev.regent.node.instance.copy.Preservation;
import dev.regent.node.instance.copy.ProgramBaseBackup;
import dev.regent.node.instance.copy.RestoreSwitch;
import dev.regent.node.instance.copy.Rewinding;
import dev.regent.node.instance.copy.SqlBaseBackup;
import dev.regent.node.instance.directory.DiskSpace;
import dev.regent.node.instance.inspection.Inspection;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.instance.wal.Replay;
import dev.regent.node.jobs.PeriodicJob;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.LogicalSlots;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.directory.KeptCopies;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** Implements {@link Directory}. */
final class DirectoryOperations implements Directory {
  private static final Duration INITIALIZE_TIMEOUT = Duration.ofMinutes(5);

  private static final Duration REWIND_TIMEOUT = Duration.ofHours(12);

  /** Practically no deadline, because a clone that makes no progress cancels itself. */
  private static final Duration CLONE_TIMEOUT = Duration.ofDays(365);

  private final Installation files;
  private final ServerProcess process;
  private final ReplicationSlots slots;
  private final Inspection inspection;
  private final DiskSpace diskSpace;
  private final Adoption adoption;
  private final NewStandby newStandby;
  private final Rewinding rewinding;
  private final FinalArchiving finalArchiving;
  private final RestoreSwitch restoreSwitch;
  private final Preservation preservation;
  private final Replacements replacements;

  DirectoryOperations(
      Installation files, Connections sql, ServerProcess process, ReplicationSlots slots) {
    this.files = files;
    this.process = process;
    this.slots = slots;
    MemberId me = files.me();
    DataFolder folder = files.folder();
    Configuration configuration = files.configuration();
    Sessions sessions = sql.sessions();
    inspection = new Inspection(folder);
    diskSpace = new DiskSpace(files.data());
    InheritedSettings inherited = new InheritedSettings(folder, configuration, files.commands());
    adoption = new Adoption(me, folder, configuration, inherited, files.rolesAndDatabases());
    CopyPreparation preparation = new CopyPreparation(me, folder, configuration);
    Replay replay = new Replay(folder, configuration, files.commands());
    newStandby =
        new NewStandby(
            folder,
            new StandbyAdoption(me, folder, inherited, replay, preparation, sessions),
            cloning(sql, preparation, replay));
    rewinding =
        new Rewinding(
            me, folder, preparation, files.versions().commands(), sql.conninfo(), sessions);
    finalArchiving = new FinalArchiving(files.data(), files.commands());
    restoreSwitch = new RestoreSwitch(me, folder);
    preservation = new Preservation(folder, sessions, files.savedWal());
    replacements = new Replacements(files.extensions());
  }

  private Cloning cloning(Connections sql, CopyPreparation preparation, Replay replay) {
    Sessions sessions = sql.sessions();
    int limit = files.settings().cloneLimit();
    SqlBaseBackup bySql = new SqlBaseBackup(sessions, slots.physical()::recreateForCloneOn, limit);
    BaseBackup backup =
        files.commands().has(ProgramBaseBackup.PROGRAM)
            ? new ProgramBaseBackup(
                files.versions(),
                sql.conninfo(),
                sessions,
                slots.physical()::recreateForCloneOn,
                limit)
            : bySql;
    return new Cloning(files.me(), files.folder(), preparation, replay, backup, bySql, sessions);
  }

  /** Kills all programs that work on the data directory. */
  void cancel() throws Exception {
    files.commands().cancel();
    rewinding.cancel();
    newStandby.cancel();
    for (ServerExtension extension : files.extensions()) {
      extension.cancel();
    }
  }

  @Override
  public CompletionStage<String> version() {
    return Calls.call(
        "reading the version of PostgreSQL's binaries",
        Timeouts.SHORT,
        files.folder()::binariesVersion);
  }

  @Override
  public CompletionStage<Void> refuseForeignServer() {
    return Calls.run(
        "looking for a PostgreSQL that Regent did not start",
        Timeouts.SHORT,
        inspection::refuseForeignServer);
  }

  @Override
  public CompletionStage<DataDirectory> inspect() {
    return inspectAfter(process.cleanup()::runAtFirst);
  }

  @Override
  public CompletionStage<DataDirectory> inspectAfterFailure() {
    return inspectAfter(process.cleanup()::run);
  }

  private CompletionStage<DataDirectory> inspectAfter(Calls.Action cleanup) {
    return Calls.call(
        "reading the data directory",
        INITIALIZE_TIMEOUT,
        () -> {
          cleanup.run();
          return inspection.inspect();
        });
  }

  @Override
  public CompletionStage<DataDirectory.Present> initialize() {
    return Calls.call(
        "creating the database (initdb)",
        Timeouts.LONG, // Each step has its own limit, and an init script may take hours.
        () -> {
          process.cleanup().run();
          return inspection.isToBeAdopted() ? adoption.run() : files.bootstrap().run();
        });
  }

  @Override
  public CompletionStage<DataDirectory.Present> rewindTo(Upstream primary, Retention retention) {
    BooleanSupplier isCurrent = process.runs().current();
    return Calls.call(
        "rewinding to " + primary.member(),
        REWIND_TIMEOUT,
        () -> {
          prepareReplacement();
          Optional<String> doubt =
              preservation.run(retention, primary).flatMap(KeptCopies.Reason::doubt);
          if (doubt.isPresent()) {
            throw new PostgresException(doubt.get());
          }
          finalArchiving.run();
          files.foreignFiles().moveUnwritable();
          files.operatorFiles().save();
          return slots
              .copies()
              .reportingLostSlots(files.data(), primary, () -> rewinding.to(primary, isCurrent));
        });
  }

  @Override
  public CompletionStage<DataDirectory.Present> cloneFrom(Upstream source, Retention retention) {
    BooleanSupplier isCurrent = process.runs().current();
    return Calls.call(
        "cloning " + source.member(),
        CLONE_TIMEOUT,
        () -> {
          prepareReplacement();
          Optional<KeptCopies.Reason> aside = preservation.run(retention, source);
          Callable<DataDirectory.Present> clone =
              () -> newStandby.from(source, retention, aside, isCurrent);
          try {
            files.operatorFiles().save();
            finalArchiving.run();
            LogicalSlots.in(files.data());
          } catch (IOException | RuntimeException e) {
            if (aside.isEmpty()) {
              throw e;
            }
            return clone.call(); // A damaged directory must not prevent its own replacement.
          }
          return slots.copies().reportingLostSlots(files.data(), source, clone);
        });
  }

  private void prepareReplacement() throws Exception {
    process.starts().awaitEnd();
    process.cleanup().runWithoutServer();
  }

  @Override
  public CompletionStage<Void> prepareUpgrade(int version) {
    return Calls.run(
        "preparing the upgrade to PostgreSQL " + version,
        INITIALIZE_TIMEOUT,
        () -> replacements.prepare(version));
  }

  @Override
  public CompletionStage<Void> drainConsumers() {
    return Calls.run("blocking writers for the upgrade", INITIALIZE_TIMEOUT, replacements::drain);
  }

  @Override
  public CompletionStage<DataDirectory.Present> upgrade(int version) {
    return Calls.call(
        "upgrading to PostgreSQL " + version, Timeouts.LONG, () -> replacements.complete(version));
  }

  @Override
  public CompletionStage<DataDirectory.Present> useUpgraded() {
    return Calls.call(
        "switching to the upgraded data directory",
        INITIALIZE_TIMEOUT,
        () -> {
          files.folder().side.adoptUpgrade();
          return inspection.present();
        });
  }

  @Override
  public CompletionStage<Void> prepareRestore(String systemId, String keptSystemId) {
    return Calls.run(
        "checking the restored database",
        Timeouts.SHORT,
        () -> restoreSwitch.prepare(systemId, keptSystemId));
  }

  @Override
  public CompletionStage<DataDirectory.Present> inspectRestored() {
    return Calls.call("reading the restored database", Timeouts.SHORT, restoreSwitch::inspect);
  }

  @Override
  public CompletionStage<DataDirectory.Present> useRestored() {
    return Calls.call("switching to the restored database", INITIALIZE_TIMEOUT, restoreSwitch::use);
  }

  @Override
  public CompletionStage<DataDirectory.Present> useFormer() {
    return Calls.call(
        "switching to the data from before the upgrade",
        INITIALIZE_TIMEOUT,
        () -> {
          prepareReplacement();
          replacements.prepareFormer();
          files.folder().side.adoptFormer();
          return inspection.present();
        });
  }

  @Override
  public CompletionStage<Boolean> isUnwritten() {
    return Calls.call(
        "looking for writes since the upgrade", Timeouts.SHORT, replacements::isUnwritten);
  }

  @Override
  public CompletionStage<Void> dropFormer() {
    return Calls.run(
        "deleting the data from before the upgrade",
        Timeouts.LONG,
        files.folder().side::deleteFormer);
  }

  PeriodicJob.Plan cloneProgressJob() {
    return newStandby.cloning().progressJob();
  }

  @Override
  public String cloneProgress() {
    return newStandby.cloning().progress();
  }

  @Override
  public Optional<Finding> cloneProblem() {
    return newStandby.cloning().problem();
  }

  @Override
  public CompletionStage<Optional<String>> shortage() {
    return Calls.repeat(
        "checking free disk space",
        Timeouts.SHORT,
        () -> {
          Optional<String> shortage = diskSpace.shortage();
          return shortage.isEmpty()
              ? shortage
              : Optional.of(shortage.get() + files.folder().side.kept.usage());
        });
  }
}
