package dev.regent.node.addon.backup.restore;

import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.BackupException.Kind;
import dev.regent.node.addon.backup.catalog.Formats;
import dev.regent.node.addon.backup.catalog.RestorePlan;
import dev.regent.node.addon.backup.repository.PgBackRest.Watchdog;
import dev.regent.node.addon.backup.repository.Progress;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.Scratch;
import dev.regent.node.disk.Bytes;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.config.OfflineSettings;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.syntax.ParameterValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Restores a backup into a directory other than the member's data directory, and replays WAL to the
 * planned time. The restore fails if it cannot reach that time. It never writes to the repository.
 */
public final class Restore {
  /** The disk space in bytes that a restore must leave free for the member's own server. */
  private static final long RESERVE = 256L << 20;

  /** The {@code max_wal_size} of the restored server, which is also PostgreSQL's default. */
  private static final long WAL_SIZE = 1L << 30;

  /** The first version 2.x of pgBackRest that stops a restore at a page with a wrong checksum. */
  private static final int CHECKS_PAGES_SINCE = 60;

  private static final String PREPARED = "max_prepared_transactions";

  private final PostgresSettings postgres;
  private final Repository repository;
  private final Consumer<String> progress;
  private final Optional<OneDatabase> only;

  /**
   * Where a restore goes.
   *
   * @param directory the data directory, which must be absent or empty
   * @param tablespaces the parent of all tablespaces, which must be absent or empty. It is created
   *     only if the backup has tablespaces
   * @param mapped the directories of individual tablespaces, by OID, which are used instead of
   *     {@code tablespaces}. The caller must delete these directories after a failure
   */
  public record Destination(Path directory, Path tablespaces, Map<String, Path> mapped) {

    /** Returns a destination whose files are all in one folder. */
    public static Destination in(Path folder) {
      return new Destination(folder.resolve("data"), folder.resolve("tablespaces"), Map.of());
    }

    Disks disks() throws IOException {
      return Disks.of(directory, mapped.values());
    }
  }

  /**
   * Prepares to run restores. {@code progress} receives a sentence for each step, possibly from
   * other threads.
   */
  public Restore(Repository repository, Consumer<String> progress) {
    this(repository, progress, Optional.empty());
  }

  Restore(Repository repository, Consumer<String> progress, Optional<OneDatabase> only) {
    this.only = only;
    this.postgres = repository.settings().node().postgres();
    this.repository = repository;
    this.progress = progress;
  }

  /** Fails if PostgreSQL's programs or disk space are missing. Changes nothing. */
  void check(RestorePlan plan, Destination destination) throws IOException, InterruptedException {
    var unused = binaries(plan.backup());
    long omitted = only.map(OneDatabase::omittedBytes).orElse(0L);
    destination
        .disks()
        .require(Math.max(0, plan.backup().bytes() - omitted) + walSpace(plan) + RESERVE);
  }

  /**
   * Returns the most WAL that the recovery keeps on disk. It can remove WAL only at the primary's
   * checkpoints, so it keeps up to the primary's {@code max_wal_size} in addition to its own.
   */
  long walSpace(RestorePlan plan) throws IOException, InterruptedException {
    long all = plan.segments() * plan.segmentSize();
    long ofPrimary = WAL_SIZE;
    Path data = postgres.dataDirectory();
    if (all > 2 * WAL_SIZE && VersionFile.existsIn(data)) {
      Commands live = new InstalledVersions(postgres.binaries(), data).commands();
      try {
        ofPrimary = Long.parseLong(new OfflineSettings(live, data).value("max_wal_size")) << 20;
      } catch (PostgresException | NumberFormatException e) {
        // A damaged data directory must not prevent a restore. The watchdog protects the disk.
      }
    }
    return Math.min(all, WAL_SIZE + ofPrimary);
  }

  /**
   * Restores the plan for an operator, and cancels any restore test on this member. After a
   * failure, the destination's directories are deleted.
   */
  public Restored run(RestorePlan plan, Destination destination)
      throws IOException, InterruptedException {
    progress.accept(
        plan.lastCommit()
            .map(
                time ->
                    "The last commit that will be restored is from %s."
                        .formatted(Formats.time(time)))
            .orElse(
                "The restore will have no commit after backup %s."
                    .formatted(plan.backup().label())));
    RestorePriority priority = new RestorePriority(repository.settings().folder());
    try (Scratch scratch = priority.beginRestore()) {
      priority.awaitEndOfTests(progress);
      return run(plan, destination, scratch, () -> {});
    }
  }

  /** Restores the plan, unless the watchdog cancels that. */
  Restored run(RestorePlan plan, Destination destination, Scratch scratch, Watchdog other)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    Scratch.deleteAbandoned(repository.settings().folder());
    requireEmpty(destination.directory());
    requireEmpty(destination.tablespaces());
    check(plan, destination);
    try {
      Watchdog diskSpace = destination.disks().watchdog(RESERVE);
      Watchdog watchdog =
          () -> {
            other.check();
            diskSpace.check();
          };
      restoreFiles(plan.backup(), destination, scratch, watchdog);
      List<UnusableDatabase> unusable = replay(plan, destination.directory(), watchdog);
      return new Restored(
          destination.directory(),
          plan.lastCommit(),
          unusable,
          Duration.ofNanos(System.nanoTime() - start));
    } catch (Throwable failure) {
      for (Path directory : List.of(destination.directory(), destination.tablespaces())) {
        try {
          Scratch.delete(directory);
        } catch (IOException | RuntimeException e) {
          failure.addSuppressed(e);
        }
      }
      throw failure;
    }
  }

  /** Returns the directory of the programs of the backup's major version. */
  Path binaries(Backup backup) throws BackupException {
    return binaries(backup.system().major());
  }

  Path binaries(int major) throws BackupException {
    return new InstalledVersions(postgres.binaries(), postgres.dataDirectory())
        .folder(major)
        .orElseThrow(
            () ->
                new BackupException(
                    Kind.ENVIRONMENT,
                    ("the database ran on PostgreSQL %d at that time, and that version is not"
                            + " installed on this machine: run apt install postgresql-%d, or use an"
                            + " image that has it")
                        .formatted(major, major)));
  }

  private void restoreFiles(
      Backup backup, Destination destination, Scratch scratch, Watchdog watchdog)
      throws IOException, InterruptedException {
    progress.accept(
        "Restoring backup %s (PostgreSQL %d, %s)%s."
            .formatted(
                backup.label(),
                backup.system().major(),
                Bytes.format(backup.bytes()),
                only.isPresent() ? " without the other databases" : ""));
    Files.createDirectories(destination.directory().resolveSibling(""));
    OwnerOnly.makeFolder(destination.directory());
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "restore",
                "--set=" + backup.label(),
                "--pg1-path=" + destination.directory(),
                "--tablespace-map-all=" + destination.tablespaces(),
                "--no-link-all",
                // In newer versions, restores with the same lock directory exclude each other.
                "--lock-path=" + scratch.path.resolve("locks"),
                // A restore empties the spool directory, which the member's archiver may be using.
                "--spool-path=" + scratch.path.resolve("spool"),
                // With any other recovery type, pgBackRest rejects a backup from which the newest
                // timeline cannot be reached.
                "--type=immediate"));
    only.map(OneDatabase::options).ifPresent(arguments::addAll);
    if (!repository.settings().options().containsKey("process-max")) {
      arguments.add(
          "--process-max=" + Math.clamp(Runtime.getRuntime().availableProcessors(), 2, 8));
    }
    // A damaged page must not keep the operator from restoring all other data.
    if (repository.settings().option("checksum-page-error").isEmpty()
        && repository.pgBackRest().isAtLeast(CHECKS_PAGES_SINCE)) {
      arguments.add("--no-checksum-page-error");
    }
    if (backup.hasPageErrors()) {
      progress.accept(
          "Some pages have wrong checksums: see regent explain BACKUP_VERIFICATION_FAILED.");
    }
    destination
        .mapped()
        .forEach((oid, path) -> arguments.add("--tablespace-map=%s=%s".formatted(oid, path)));
    Progress files = new Progress(progress);
    repository
        .pgBackRest()
        .copy(
            arguments,
            percent -> files.report("Restored %d %% of the files.".formatted(percent)),
            watchdog);
  }

  /** Returns the databases that reject connections after the replay. */
  private List<UnusableDatabase> replay(RestorePlan plan, Path directory, Watchdog watchdog)
      throws IOException, InterruptedException {
    progress.accept(
        "Replaying WAL to %s on timeline %d."
            .formatted(Formats.time(plan.time()), plan.timeline()));
    Recovery recovery = new Recovery(plan, directory, repository.pgBackRest().limits());
    recovery.prepare();
    Map<String, String> settings = recovery.settings(repository.pgBackRest());
    // Replay fails if the WAL has more prepared transactions than max_prepared_transactions allows,
    // and that setting may have been raised since the backup.
    String configured = postgres.own().getOrDefault(PREPARED, "").strip();
    if (ParameterValues.integer(configured).orElse(0)
        > ControlFile.of(directory).limits().getOrDefault(PREPARED, 0)) {
      settings.put(PREPARED, configured);
    }
    Progress wal = new Progress(progress);
    return recovery.run(
        binaries(plan.backup()),
        settings,
        count -> wal.report("Replaying WAL segment %d of %d.".formatted(count, plan.segments())),
        watchdog);
  }

  private static void requireEmpty(Path directory) throws IOException {
    if (Files.exists(directory) && !Folders.list(directory).isEmpty()) {
      throw new BackupException("cannot restore into %s: it is not empty".formatted(directory));
    }
  }
}
