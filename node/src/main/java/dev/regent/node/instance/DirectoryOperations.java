package dev.regent.node.instance;

import dev.regent.core.values.Retention;
import dev.regent.node.api.ServerExtension;
import dev.regent.node.instance.adopt.Adoption;
import dev.regent.node.instance.adopt.InheritedSettings;
import dev.regent.node.instance.adopt.NewStandby;
import dev.regent.node.instance.adopt.StandbyAdoption;
import dev.regent.node.instance.api.Directory;
import dev.regent.node.instance.copy.Attempt;
import dev.regent.node.instance.copy.CloneTools;
import dev.regent.node.instance.copy.Cloning;
import dev.regent.node.instance.copy.CopyPreparation;
import dev.regent.node.instance.copy.FinalArchiving;
import dev.regent.node.instance.copy.MemberLogs;
import dev.regent.node.instance.copy.Preservation;
import dev.regent.node.instance.copy.RestoreSwitch;
import dev.regent.node.instance.copy.Rewinding;
import dev.regent.node.instance.directory.DiskSpace;
import dev.regent.node.instance.inspection.Inspection;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.instance.replication.Slots;
import dev.regent.node.instance.wal.MemberSlot;
import dev.regent.node.instance.wal.ReceiverProgram;
import dev.regent.node.instance.wal.Replay;
import dev.regent.node.instance.wal.WalStreams;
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
import java.util.concurrent.locks.ReentrantLock;

/** Implements {@link Directory}. */
final class DirectoryOperations implements Directory {
  private static final Duration INITIALIZE_TIMEOUT = Duration.ofMinutes(5);

  /** Practically no deadline, because an {@link Attempt} that makes no progress cancels itself. */
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofDays(365);

  final Attempts attempts = new Attempts();
  final WalStreams walStreams;
  private final CloneTools tools;

  /** Makes a clone or a rewind wait until a cancelled one has stopped changing files. */
  private final ReentrantLock copying = new ReentrantLock();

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
    MemberSlot slot = new MemberSlot(Slots.nameOf(me), sessions);
    walStreams =
        new WalStreams(folder, new ReceiverProgram(files.versions(), sql.conninfo(), slot));
    MemberLogs logs =
        new MemberLogs(
            folder.side, () -> files.settings().own().getOrDefault("log_directory", "log"));
    tools =
        new CloneTools(
            files.versions(),
            sql.conninfo(),
            sessions,
            walStreams,
            logs,
            files.operatorFiles(),
            files.settings().cloneLimit());
    newStandby =
        new NewStandby(
            folder,
            new StandbyAdoption(me, folder, inherited, replay, preparation, sessions),
            new Cloning(preparation, replay, tools));
    rewinding = new Rewinding(preparation, tools);
    finalArchiving = new FinalArchiving(files.data(), files.commands());
    restoreSwitch = new RestoreSwitch(me, folder);
    preservation = new Preservation(folder, sessions, files.savedWal());
    replacements = new Replacements(files.extensions());
  }

  /** Kills all programs that work on the data directory. */
  void cancel() throws Exception {
    files.commands().cancel();
    attempts.cancel();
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
    return replace(
        "rewinding to ",
        primary,
        attempt -> {
          Optional<String> doubt =
              preservation.run(retention, primary, attempt).flatMap(KeptCopies.Reason::doubt);
          if (doubt.isPresent()) {
            throw new PostgresException(doubt.get());
          }
          finalArchiving.run();
          files.foreignFiles().moveUnwritable();
          return slots
              .copies()
              .reportingLostSlots(files.data(), primary, () -> rewinding.to(primary, attempt));
        });
  }

  @Override
  public CompletionStage<DataDirectory.Present> cloneFrom(Upstream source, Retention retention) {
    return replace(
        "cloning ",
        source,
        attempt -> {
          Optional<DataDirectory.Present> rewound = rewinding.resume(source, retention, attempt);
          if (rewound.isPresent()) {
            return rewound.get();
          }
          Optional<KeptCopies.Reason> aside = preservation.run(retention, source, attempt);
          Callable<DataDirectory.Present> clone =
              () -> newStandby.from(source, retention, aside, attempt);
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

  private interface Replacement {
    DataDirectory.Present run(Attempt attempt) throws Exception;
  }

  private CompletionStage<DataDirectory.Present> replace(
      String what, Upstream source, Replacement work) {
    Attempt attempt = new Attempt(process.runs().current(), () -> tools.isSilent(source));
    return Calls.call(
        what + source.member(),
        ATTEMPT_TIMEOUT,
        () -> {
          copying.lockInterruptibly();
          try {
            prepareReplacement();
            return attempts.run(attempt, () -> work.run(attempt));
          } finally {
            copying.unlock();
          }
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

  @Override
  public String progress() {
    return attempts.progress();
  }

  @Override
  public Optional<Finding> cloneProblem() {
    return attempts.problem();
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
