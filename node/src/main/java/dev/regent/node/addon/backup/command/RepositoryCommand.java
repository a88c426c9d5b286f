package dev.regent.node.addon.backup.command;

import com.typesafe.config.Config;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.Catalog;
import dev.regent.node.addon.backup.catalog.Formats;
import dev.regent.node.addon.backup.catalog.RestorePlan;
import dev.regent.node.addon.backup.repository.BackupSection;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.LiveCluster;
import dev.regent.node.addon.backup.repository.Progress;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.RepositoryWriter;
import dev.regent.node.addresses.AddressFile;
import dev.regent.node.cli.command.CommandOutput;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.node.disk.Ownership;
import dev.regent.protocol.values.Member;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A command that uses the backup repository from a data member. */
abstract class RepositoryCommand extends ResultCommand {
  @Option(
      names = "--repository",
      paramLabel = "WHICH",
      description =
          "first (the default), or second for regent.backup.second.repository. Regent never uses the other one instead.")
  private @Nullable String chosen;

  RepositoryCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  /** Reads the settings, and fails if this member or user cannot run pgBackRest. */
  BackupSettings backupSettings() throws IOException {
    BackupSettings settings = BackupSection.read(configuration.get());
    Member me = settings.node().me();
    if (me.role() != Member.Role.DATA) {
      throw new BackupException(
          "%s is an arbiter: run this command on a member that has a database"
              .formatted(me.name()));
    }
    if (Ownership.ofProcess() == Ownership.ROOT) {
      // Files that root creates would be unreadable for the node, and archiving would fail.
      throw new BackupException("run this command as the user that runs the node, not as root");
    }
    new AddressFile(settings.node().witnessDirectory()).restore();
    return !choosesSecond()
        ? settings
        : settings
            .second()
            .orElseThrow(
                () ->
                    new BackupException(
                        "no second repository is configured: set regent.backup.second.repository on every member (docs/backup/second-repository.md)"));
  }

  /**
   * The option may also precede a subcommand, as in {@code regent backup --repository second list}.
   */
  private boolean choosesSecond() {
    if (chosen == null) {
      return spec.parent() != null
          && spec.parent().userObject() instanceof RepositoryCommand parent
          && parent.choosesSecond();
    }
    if (!chosen.matches("first|second")) {
      throw usageError("--repository must be first or second");
    }
    return chosen.equals("second");
  }

  Repository repository() throws IOException {
    return Repository.of(backupSettings());
  }

  /** Prints progress on standard error, so that standard output has only the result. */
  void progress(String sentence) {
    CommandOutput.error(spec, sentence);
  }

  /** Returns a writer that finds the primary through the local node, if that is running. */
  static RepositoryWriter writer(Repository repository) {
    return new RepositoryWriter(
        repository,
        () -> {
          try {
            return Optional.of(LiveCluster.status(repository));
          } catch (BackupException e) {
            return Optional.empty();
          }
        });
  }

  /** Fails unless Regent takes this cluster's backups. */
  static void requireOwn(Repository repository) throws BackupException {
    if (repository.settings().isReadOnly()) {
      throw new BackupException(
          "this cluster only reads the repository, because regent.backup.read-only is set: run the"
              + " command on the cluster that owns the repository");
    } else if (!repository.settings().takesBackups()) {
      throw new BackupException(
          "pgBackRest is configured by hand: take backups with pgbackrest, or set"
              + " regent.backup.repository (docs/backup/backups.md)");
    }
  }

  /**
   * Plans a restore. If the archive does not reach the target time yet, this method first makes the
   * primary archive its newest WAL.
   *
   * @param time empty for the latest possible time
   */
  RestorePlan plan(Repository repository, Optional<Instant> time)
      throws IOException, InterruptedException {
    Catalog catalog = repository.catalog();
    if (catalog.backups().isEmpty() && repository.settings().second().isPresent()) {
      progress("To restore from the second repository, add --repository second.");
    }
    // If the clock was set back, WAL that is not archived yet may have earlier times than the
    // archive.
    Instant now = Instant.now();
    boolean isLater =
        time.isEmpty()
            || (!time.get().isAfter(now)
                && catalog.ranges().stream()
                    .allMatch(
                        it ->
                            it.until().isAfter(now) || !Backup.isInFuture(it.until(), time.get())));
    if (isLater
        && !catalog.backups().isEmpty()
        && !repository.settings().isReadOnly()
        && archiveNow(repository)) {
      catalog = repository.catalog();
    }
    return plan(catalog, time);
  }

  /** Plans a restore from the WAL that is already archived. */
  RestorePlan plan(Catalog catalog, Optional<Instant> time)
      throws IOException, InterruptedException {
    if (time.isEmpty()) {
      RestorePlan plan = catalog.planLatest();
      progress("The latest time that can be restored is %s.".formatted(Formats.time(plan.time())));
      if (!catalog.reachesEnd()) {
        progress(
            "Warning: the archive has later WAL, but no backup can be replayed to it. The commits in"
                + " that WAL are not restored.");
      }
      return plan;
    }
    Instant now = Instant.now();
    // The primary's clock may be ahead of this member's clock.
    if (time.get().isAfter(now) && !catalog.canRestore(time.get())) {
      throw new BackupException(
          "%s is in the future: the time is now %s"
              .formatted(Formats.time(time.get()), Formats.time(now)));
    }
    return catalog.plan(time.get(), new Progress(this::progress)::report, this::progress);
  }

  /** Reads the catalog after the primary has archived its newest WAL, if it can. */
  Catalog newestCatalog(Repository repository) throws IOException, InterruptedException {
    if (!repository.settings().isReadOnly() && !repository.stanza().backups().isEmpty()) {
      var unused = archiveNow(repository);
    }
    return repository.catalog();
  }

  /**
   * Makes the primary archive its newest WAL. If that fails, prints the reason and returns false.
   */
  private boolean archiveNow(Repository repository) throws IOException, InterruptedException {
    try {
      LiveCluster cluster = LiveCluster.of(repository);
      progress("Archiving the primary's newest WAL.");
      cluster.archiveNow();
      return true;
    } catch (BackupException e) {
      progress("The newest WAL may be missing from the archive: " + e.getMessage());
      return false;
    }
  }
}
