package dev.regent.node.postgres;

import dev.regent.node.postgres.api.DataDirectory;
import dev.regent.node.postgres.api.Upstream;
import dev.regent.node.postgres.process.Calls;
import dev.regent.protocol.values.Lsn;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** Creates, inspects and replaces the data directory. {@code Postgres} documents the methods. */
final class DirectoryOperations {
  private static final Duration INITIALIZE_TIMEOUT = Duration.ofMinutes(5);

  private static final Duration REWIND_TIMEOUT = Duration.ofHours(12);

  /** Practically no deadline, because a clone that makes no progress cancels itself. */
  private static final Duration CLONE_TIMEOUT = Duration.ofDays(365);

  private final PostgresComponents components;
  private final Replacements replacements;
  private final Generation runs;

  DirectoryOperations(PostgresComponents components, Generation runs) {
    this.components = components;
    this.replacements = new Replacements(components);
    this.runs = runs;
  }

  CompletionStage<String> version() {
    return Calls.call(
        "reading the version of PostgreSQL's binaries",
        Timeouts.SHORT,
        components.folder::binariesVersion);
  }

  CompletionStage<Void> refuseForeignServer() {
    return Calls.run(
        "looking for a PostgreSQL that Regent did not start",
        Timeouts.SHORT,
        components.inspection::refuseForeignServer);
  }

  CompletionStage<DataDirectory> inspect() {
    return Calls.call(
        "reading the data directory",
        INITIALIZE_TIMEOUT,
        () -> {
          components.startupCleanup.runAtFirst();
          return components.inspection.inspect();
        });
  }

  CompletionStage<DataDirectory.Present> initialize() {
    return Calls.call(
        "creating the database (initdb)",
        Timeouts.LONG, // Each step has its own limit, and an init script may take hours.
        () -> {
          components.startupCleanup.run();
          return components.inspection.isToBeAdopted()
              ? components.adoption.run()
              : components.bootstrap.run();
        });
  }

  CompletionStage<DataDirectory.Present> rewindTo(Upstream primary) {
    BooleanSupplier isCurrent = runs.current();
    return Calls.call(
        "rewinding to " + primary.member(),
        REWIND_TIMEOUT,
        () -> {
          prepareReplacement();
          components.finalArchiving.run();
          return components.slotCopies.reportingLostSlots(
              components.folder.data, primary, () -> components.rewinding.to(primary, isCurrent));
        });
  }

  CompletionStage<DataDirectory.Present> cloneFrom(Upstream source) {
    BooleanSupplier isCurrent = runs.current();
    return Calls.call(
        "cloning " + source.member(),
        CLONE_TIMEOUT,
        () -> {
          prepareReplacement();
          components.finalArchiving.run();
          return components.slotCopies.reportingLostSlots(
              components.folder.data, source, () -> components.newStandby.from(source, isCurrent));
        });
  }

  private void prepareReplacement() throws Exception {
    components.starts.awaitEnd();
    components.startupCleanup.runWithoutServer();
  }

  CompletionStage<Void> prepareUpgrade(int version) {
    return Calls.run(
        "preparing the upgrade to PostgreSQL " + version,
        INITIALIZE_TIMEOUT,
        () -> replacements.prepare(version));
  }

  CompletionStage<Void> drainConsumers() {
    return Calls.run("blocking writers for the upgrade", INITIALIZE_TIMEOUT, replacements::drain);
  }

  CompletionStage<DataDirectory.Present> upgrade(int version) {
    return Calls.call(
        "upgrading to PostgreSQL " + version, Timeouts.LONG, () -> replacements.complete(version));
  }

  CompletionStage<DataDirectory.Present> useUpgraded() {
    return Calls.call(
        "switching to the upgraded data directory",
        INITIALIZE_TIMEOUT,
        () -> {
          components.folder.side.adoptUpgrade();
          return components.inspection.present();
        });
  }

  CompletionStage<Void> prepareRestore(String systemId, String keptSystemId) {
    return Calls.run(
        "checking the restored database",
        Timeouts.SHORT,
        () -> components.restoreSwitch.prepare(systemId, keptSystemId));
  }

  CompletionStage<DataDirectory.Present> inspectRestored() {
    return Calls.call(
        "reading the restored database", Timeouts.SHORT, components.restoreSwitch::inspect);
  }

  CompletionStage<DataDirectory.Present> useRestored() {
    return Calls.call(
        "switching to the restored database", INITIALIZE_TIMEOUT, components.restoreSwitch::use);
  }

  CompletionStage<DataDirectory.Present> useFormer() {
    return Calls.call(
        "switching to the data from before the upgrade",
        INITIALIZE_TIMEOUT,
        () -> {
          prepareReplacement();
          replacements.prepareFormer();
          components.folder.side.adoptFormer();
          return components.inspection.present();
        });
  }

  CompletionStage<Boolean> isUnwritten() {
    return Calls.call(
        "looking for writes since the upgrade", Timeouts.SHORT, replacements::isUnwritten);
  }

  CompletionStage<Void> dropFormer() {
    return Calls.run(
        "deleting the data from before the upgrade",
        Timeouts.LONG,
        components.folder.side::deleteFormer);
  }

  String cloneProgress() {
    return components.newStandby.progress();
  }

  CompletionStage<Optional<String>> shortage() {
    return Calls.call("checking free disk space", Timeouts.SHORT, components.diskSpace::shortage);
  }

  CompletionStage<Void> saveWal(Map<Integer, Lsn> recorded, String reason) {
    return Calls.run("saving WAL", Timeouts.LONG, () -> components.savedWal.save(recorded, reason));
  }
}
