package dev.regent.node.addon.backup.rollback;

import dev.regent.node.addon.backup.catalog.ArchivedSystem;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.RestorePlan;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.TakeoverMark;
import dev.regent.node.addon.backup.restore.Restore;
import dev.regent.node.addon.backup.restore.Restored;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.OfflineSettings;
import dev.regent.node.postgres.config.RuntimeSettings;
import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.directory.AdoptionMark;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.PromotionMark;
import dev.regent.node.postgres.directory.RestoreFolder;
import dev.regent.node.postgres.directory.RestoreMark;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.node.postgres.programs.SingleUser;
import dev.regent.node.postgres.roles.RolesAndDatabases;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Restores a backup beside the live data, and turns it into a new database system that the node can
 * start. docs/design/restores.md explains why the database gets a new system identifier.
 */
public final class Staging {
  static final String TAKEOVER_WARNING =
      "The restored cluster takes over the backup repository. If the cluster that has used the"
          + " repository is still running, it can no longer archive WAL or take backups there.";

  private static final Duration RESET_TIMEOUT = Duration.ofMinutes(2);
  private static final String RESET_PROGRAM = "pg_resetwal";
  private static final String DATABASE = "template1";

  /** The first major version that has the directory {@code pg_wal/summaries}. */
  private static final int WITH_SUMMARIES = 17;

  /**
   * Regent's marker files in a backup. They describe the member from which the backup was taken, so
   * they are deleted from the restored database.
   */
  private static final List<String> SOURCE_FILES =
      List.of(PromotionMark.NAME, AdoptionMark.NAME, "regent.unwritten", "regent.started");

  private final Repository repository;

  private final Dialog dialog;
  private final MemberId me;
  private final PostgresSettings postgres;

  Staging(Repository repository, Dialog dialog) {
    this.repository = repository;
    this.dialog = dialog;
    this.me = repository.settings().node().me().name();
    this.postgres = repository.settings().node().postgres();
  }

  /**
   * Restores the database into {@link RestoreFolder#ready}, and checks it. Reuses the work of an
   * earlier command that had the same target time.
   *
   * @param roles the roles that get their passwords from the secrets directory
   */
  StagedRestore run(Workspace workspace, RestoreRequest request, List<String> roles)
      throws IOException, InterruptedException {
    StagedRestore staged = stage(workspace, request, roles);
    request.requireUsable(staged);
    return staged;
  }

  private StagedRestore stage(Workspace workspace, RestoreRequest request, List<String> roles)
      throws IOException, InterruptedException {
    RestoreFolder folder = workspace.folder;
    workspace.stopLeftovers();
    Optional<RestorePlan> plan =
        request.time().isEmpty() ? Optional.of(request.planner().plan()) : Optional.empty();
    Optional<String> time =
        request.time().or(() -> plan.map(RestorePlan::time)).map(Instant::toString);
    Optional<StagedRestore> earlier =
        workspace.staged().filter(it -> time.equals(Optional.of(it.time())));
    if (earlier.isPresent() && Files.isDirectory(folder.ready)) {
      // The passwords may have been rotated since the earlier command.
      setPasswords(folder.ready, new SingleUser(programs(earlier.get().postgres())), roles);
      return earlier.get();
    }
    StagedRestore recovered =
        earlier.isPresent() && isShutDown(folder.work)
            ? earlier.get()
            : recover(workspace, plan.isPresent() ? plan.get() : request.planner().plan());
    try {
      StagedRestore staged = adapt(folder, recovered, roles);
      workspace.record(staged);
      Durable.rename(folder.work, folder.ready);
      return staged;
    } catch (PostgresException e) {
      throw new BackupException(
          ("the restored database cannot be used with this member's configuration, and the cluster"
                  + " was not changed. Fix the cause, and run the command again: %s")
              .formatted(e.getMessage()),
          e);
    }
  }

  private static boolean isShutDown(Path directory) throws InterruptedException {
    return Files.exists(directory.resolve(ControlFile.PATH))
        && ControlFile.of(directory).shutDown();
  }

  private StagedRestore recover(Workspace workspace, RestorePlan plan)
      throws IOException, InterruptedException {
    RestoreFolder folder = workspace.folder;

    int major = plan.backup().system().major();
    var unused = programs(major);
    workspace.clear();
    Restore engine = new Restore(repository, dialog::tell);
    Restored restored;
    try {
      Map<String, Path> tablespaces =
          folder.begin(repository.tablespaces(plan.backup()), CopyFile.fresh(me));
      restored =
          engine.run(
              plan,
              new Restore.Destination(folder.work, folder.root.resolve("unmapped"), tablespaces));
    } catch (IOException | PostgresException e) {
      // The failed restore has deleted the work directory. Create it again, because clear() deletes
      // the restored tablespaces only if that directory exists.
      OwnerOnly.makeFolder(folder.work);
      workspace.clear();
      throw e;
    }
    StagedRestore recovered =
        new StagedRestore(
            plan.time().toString(),
            plan.backup().label(),
            major,
            restored.lastCommit().map(Instant::toString),
            newSystemId(),
            List.of(),
            List.of(),
            restored.unusableDatabases());
    workspace.record(recovered);
    return recovered;
  }

  /** Generates an identifier as initdb does: from the time and the process ID. */
  private static String newSystemId() {
    Instant now = Instant.now();
    long micros = now.getNano() / 1000;
    return Long.toUnsignedString(
        now.getEpochSecond() << 32 | micros << 12 | (ProcessHandle.current().pid() & 0xFFF));
  }

  /** Adapts the recovered database to this cluster. Can be repeated after an interruption. */
  private StagedRestore adapt(RestoreFolder folder, StagedRestore recovered, List<String> roles)
      throws IOException, InterruptedException {
    Path work = folder.work;
    Commands programs = programs(recovered.postgres());
    Copy copy = CopyFile.fresh(me);
    renewIdentity(folder, recovered, programs, copy);
    for (String file : SOURCE_FILES) {
      Durable.delete(work.resolve(file));
    }
    Configuration configuration = new Configuration(me, postgres, List.of());
    configuration.changeRuntime(work, old -> RuntimeSettings.EMPTY);
    configuration.generate(work, recovered.postgres(), Map.of());
    // This call loads shared_preload_libraries, so a missing library is detected before clients are
    // blocked.
    var unused = new OfflineSettings(programs, work).sharedMemory();
    // Starting the server has a necessary side effect. It writes the configured wal_level and
    // limits, such as max_connections, to pg_control, where pg_resetwal has reset them.
    SingleUser server = new SingleUser(programs);
    setPasswords(work, server, roles);
    List<String> prepared = server.ask(work, DATABASE, "select gid from pg_prepared_xacts");
    // Disable the subscriptions, because they would silently miss changes. A publisher does not
    // resend the changes that this cluster confirmed after the target time.
    List<String> subscriptions =
        server.ask(
            work,
            DATABASE,
            "update pg_subscription set subenabled = false where subenabled returning subname");
    new RestoreMark(work).set("");
    // Without the stanza's owner, the database cannot take over even if the setting changes later.
    Optional<ArchivedSystem> owner =
        repository.settings().isReadOnly() ? Optional.empty() : repository.stanza().current();
    new TakeoverMark(work).set(owner.map(ArchivedSystem::id).orElse(""));
    new CopyFile(me, work).write(copy);
    return new StagedRestore(
        recovered.time(),
        recovered.backup(),
        recovered.postgres(),
        recovered.lastCommit(),
        recovered.systemId(),
        subscriptions,
        prepared,
        recovered.unusableDatabases());
  }

  private void setPasswords(Path directory, SingleUser server, List<String> roles)
      throws IOException, InterruptedException {
    new RolesAndDatabases(new Secrets(postgres.secrets(), postgres.dataDirectory()), server)
        .setPasswords(directory, roles);
  }

  /**
   * Sets the new system identifier, and discards the WAL and the timeline history. The database was
   * shut down cleanly, so it needs neither of them to start.
   */
  private static void renewIdentity(
      RestoreFolder folder, StagedRestore recovered, Commands programs, Copy copy)
      throws IOException, InterruptedException {
    Path work = folder.work;
    ControlFile.renewIdentity(work, Long.parseUnsignedLong(recovered.systemId()));
    folder.emptyWal(copy);
    OwnerOnly.makeFolder(work.resolve("pg_wal/archive_status"));
    if (recovered.postgres() >= WITH_SUMMARIES) {
      OwnerOnly.makeFolder(work.resolve("pg_wal/summaries"));
    }
    programs.run(RESET_TIMEOUT, List.of(RESET_PROGRAM, "-D", work.toString()));
    Durable.syncFolder(work.resolve("pg_wal"));
  }

  private Commands programs(int major) throws BackupException {
    return new InstalledVersions(postgres.binaries(), postgres.dataDirectory())
        .folder(major)
        .map(Commands::new)
        .filter(programs -> programs.has(RESET_PROGRAM))
        .orElseThrow(
            () ->
                new BackupException(
                    ("the database ran on PostgreSQL %d at that time, and this machine lacks that"
                            + " version or its %s: install postgresql-%1$d on every data member")
                        .formatted(major, RESET_PROGRAM)));
  }
}
