package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.api.MemberContext;
import dev.regent.node.addon.backup.member.Problems.Activity;
import dev.regent.node.addon.backup.member.RepositoryWatch.View;
import dev.regent.node.addon.backup.member.Schedule.DueBackup;
import dev.regent.node.addon.backup.repository.Backup;
import dev.regent.node.addon.backup.repository.Catalog;
import dev.regent.node.addon.backup.repository.Formats;
import dev.regent.node.addon.backup.repository.LiveCluster;
import dev.regent.node.addon.backup.repository.PgBackRest;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.restore.Verifier;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the backups and runs the restore tests that the {@link Schedule} assigns to this member.
 */
final class ScheduledWork {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduledWork.class);

  /** How long the operator has to restart PostgreSQL after enabling backups. */
  private static final Duration RESTART_GRACE = Duration.ofMinutes(5);

  private final MemberContext member;
  private final RepositoryWatch watch;
  private final Problems problems;
  private final Backoff backups = new Backoff(Duration.ofSeconds(10), Duration.ofHours(1));
  private final Backoff verifications = new Backoff(Duration.ofMinutes(10), Duration.ofHours(12));

  /** Limits how often the cluster's status is requested while another member does the work. */
  private final Backoff waiting = new Backoff(Duration.ofSeconds(2), Duration.ofSeconds(20));

  /**
   * Spaces out the extra full backups that are taken when the newest backup cannot be replayed to
   * the end of the archive. If a new backup did not fix that, backups would otherwise run
   * continuously.
   */
  private final Backoff newBases = new Backoff(Duration.ofMinutes(15), Duration.ofDays(1));

  /** The OIDs of the tablespaces in the newest backup, by the backup's label. */
  private Map<String, Set<String>> tablespaces = Map.of();

  private Optional<Instant> dueSince = Optional.empty();

  ScheduledWork(MemberContext member, RepositoryWatch watch, Problems problems) {
    this.member = member;
    this.watch = watch;
    this.problems = problems;
  }

  /** Does the work that is due, which may take hours. */
  void run(Repository repository) throws InterruptedException, ExecutionException {
    Optional<View> view = watch.view().filter(View::isOwn);
    if (view.isEmpty() || !status().ready()) {
      return;
    }
    Catalog catalog = view.get().catalog();
    if (!needsNewBase(repository, catalog)) {
      newBases.reset();
    }
    if (dueBackup(repository, catalog).isPresent()) {
      dueSince = dueSince.or(() -> Optional.of(Instant.now()));
      if (backups.mayTry() && waiting.mayTry()) {
        backUpIfChosen(repository);
      }
      return;
    }
    dueSince = Optional.empty();
    backups.reset();
    problems.clear(Activity.BACKUP);
    if (!isVerificationDue(repository, catalog)) {
      waiting.reset();
      verifications.reset();
      problems.clear(Activity.VERIFICATION);
    } else if (verifications.mayTry() && waiting.mayTry()) {
      verifyIfChosen(repository);
    }
  }

  private void backUpIfChosen(Repository repository)
      throws InterruptedException, ExecutionException {
    waiting.failed();
    ClusterStatus cluster = member.clusterStatus().get().toCompletableFuture().get();
    // Without TLS, a standby cannot reach the primary's pgBackRest.
    boolean standbysCan = member.settings().tls().enabled() && !repository.settings().isOnArbiter();
    boolean isChosen =
        Schedule.takesBackup(member.settings().me().name().name(), cluster, standbysCan, dueFor());
    Optional<Catalog> catalog = isChosen ? current(repository) : Optional.empty();
    Optional<DueBackup> due =
        catalog.isEmpty() ? Optional.empty() : dueBackup(repository, catalog.get());
    if (due.isEmpty()) {
      return;
    }
    try {
      LOG.info("starting a backup, because {}", due.get().reason());
      Backup backup =
          LiveCluster.of(repository, cluster)
              .backUp(due.get().type(), due.get().expires(), LOG::debug);
      LOG.info("backup {} is complete ({})", backup.label(), Formats.bytes(backup.bytes()));
      newBases.failed();
      waiting.reset();
      var unused = current(repository);
    } catch (IOException e) {
      backups.failed();
      problem(e, dueFor())
          .ifPresentOrElse(
              finding -> problems.report(Activity.BACKUP, finding),
              () -> LOG.info("the backup is postponed: {}", Failures.describe(e)));
    }
  }

  private Duration dueFor() {
    return Duration.between(dueSince.orElseThrow(), Instant.now());
  }

  /**
   * Describes why a backup failed. Returns empty if the backup only has to wait, either for another
   * backup or for the restart that turns on {@code archive_mode}.
   */
  static Optional<Finding> problem(IOException failure, Duration dueFor) {
    boolean needsRestart = PgBackRest.isArchivingOff(failure);
    if (PgBackRest.isLocked(failure) || (needsRestart && dueFor.compareTo(RESTART_GRACE) < 0)) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.warning(
            ProblemCode.BACKUP_FAILED,
            "the scheduled backup failed: " + Failures.describe(failure),
            needsRestart
                ? "run regent restart --pending to turn on archive_mode, and then regent backup"
                : "fix the cause, then wait for the retry or run regent backup on this member"));
  }

  private void verifyIfChosen(Repository repository)
      throws InterruptedException, ExecutionException {
    waiting.failed();
    if (!isWorker(member.clusterStatus().get().toCompletableFuture().get())) {
      return;
    }
    Optional<Catalog> catalog = current(repository).filter(it -> isVerificationDue(repository, it));
    if (catalog.isEmpty()) {
      return;
    }
    // Start the backoff before the test, so that a test whose result cannot be stored is not
    // repeated at once. run() resets the backoff as soon as the result is in the repository.
    verifications.failed();
    try {
      LOG.info("starting a restore test of the newest backup");
      Backup.Verification result =
          new Verifier(repository, LOG::debug).verify(catalog.get()).verification();
      LOG.info(
          "the restore test {}",
          result
              .failure()
              .map("failed: "::concat)
              .orElse("passed; the restore took " + Formats.duration(result.took())));
      var unused = current(repository);
    } catch (IOException e) {
      problems.report(
          Activity.VERIFICATION,
          Finding.warning(
              ProblemCode.BACKUP_VERIFICATION_FAILED,
              "the scheduled restore test cannot run: " + Failures.describe(e),
              "fix the cause, and run regent backup verify"));
    }
  }

  /** Reads the repository again, because another member may have done the work in the meantime. */
  private Optional<Catalog> current(Repository repository) throws InterruptedException {
    return watch.read(repository, status(), true).filter(View::isOwn).map(View::catalog);
  }

  private Optional<DueBackup> dueBackup(Repository repository, Catalog catalog)
      throws InterruptedException {
    return new Schedule(repository.settings().schedule())
        .backup(
            catalog.stanza(),
            newBases.mayTry() && needsNewBase(repository, catalog),
            Instant.now());
  }

  private static boolean isVerificationDue(Repository repository, Catalog catalog) {
    return new Schedule(repository.settings().schedule())
        .isVerificationDue(catalog.stanza(), Instant.now());
  }

  private boolean needsNewBase(Repository repository, Catalog catalog) throws InterruptedException {
    return !catalog.newestBackupReachesPresent(status().clusterState())
        || lacksTablespace(repository, catalog.backups().getLast());
  }

  /**
   * Whether the database has a tablespace that the backup lacks. Such a backup is of little use,
   * because a restore cannot replay {@code CREATE TABLESPACE}.
   */
  private boolean lacksTablespace(Repository repository, Backup backup)
      throws InterruptedException {
    File folder = member.settings().postgres().dataDirectory().resolve("pg_tblspc").toFile();
    String[] links =
        folder.list((parent, name) -> Files.isSymbolicLink(parent.toPath().resolve(name)));
    if (links == null || links.length == 0) {
      return false;
    }
    if (!tablespaces.containsKey(backup.label())) {
      try {
        tablespaces = Map.of(backup.label(), repository.tablespaces(backup).keySet());
      } catch (IOException e) {
        // Assume that no tablespace is missing. RepositoryWatch reports an unreadable repository.
        tablespaces = Map.of(backup.label(), Set.of(links));
      }
    }
    return !tablespaces.getOrDefault(backup.label(), Set.of()).containsAll(List.of(links));
  }

  private boolean isWorker(ClusterStatus cluster) {
    return Schedule.worker(cluster).equals(Optional.of(member.settings().me().name().name()));
  }

  private MemberStatus status() {
    return member.state().observe().status();
  }
}
