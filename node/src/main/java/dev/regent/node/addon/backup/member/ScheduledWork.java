package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.BackupException.Kind;
import dev.regent.node.addon.backup.catalog.Catalog;
import dev.regent.node.addon.backup.catalog.Formats;
import dev.regent.node.addon.backup.member.BackupProblems.Activity;
import dev.regent.node.addon.backup.member.RepositoryWatch.View;
import dev.regent.node.addon.backup.member.Schedule.DueBackup;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.LiveCluster;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.RepositoryWriter;
import dev.regent.node.addon.backup.restore.TestPostponedException;
import dev.regent.node.addon.backup.restore.Verifier;
import dev.regent.node.api.MemberContext;
import dev.regent.node.disk.Bytes;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the backups and runs the restore tests that the {@link Schedule} assigns to this member.
 */
final class ScheduledWork {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduledWork.class);

  /** How long the operator has to restart PostgreSQL after enabling backups. */
  private static final Duration RESTART_GRACE = Duration.ofMinutes(5);

  /** After this time, the primary has certainly examined a new backup. */
  private static final Duration EXAMINED_AFTER = Duration.ofMinutes(5);

  private final MemberContext member;
  private final RepositoryWatch watch;
  private final BackupProblems problems;

  /**
   * Keeps the two repositories from being tested at once, which would need twice the disk space.
   */
  private final Semaphore restoreTest;

  private final Backoff backups = new Backoff(Duration.ofSeconds(10), Duration.ofHours(1));
  private final Backoff verifications = new Backoff(Duration.ofMinutes(10), Duration.ofHours(12));

  /** Limits how often the cluster's status is requested while another member does the work. */
  private final Backoff waiting = new Backoff(Duration.ofSeconds(2), Duration.ofSeconds(20));

  /**
   * Spaces out the extra full backups that are taken when the newest backup cannot be replayed to
   * the end of the archive. If a new backup did not fix that, backups would otherwise run
   * continuously.
   */
  private final Backoff newBases = new Backoff(Duration.ofMinutes(1), Duration.ofDays(1));

  /** Limits how often a standby asks whether the primary needs an extra backup. */
  private final Deadline nextQuestion = Deadline.expired(Duration.ofSeconds(20));

  /** The label of the backup that cannot be replayed to the present, according to the primary. */
  private Optional<String> toReplace = Optional.empty();

  /** The backup after which the expiry failed. */
  private Optional<String> notExpired = Optional.empty();

  private Optional<Instant> dueSince = Optional.empty();

  /** The monotonic time of {@link #dueSince}. */
  private long dueSinceNanos;

  ScheduledWork(
      MemberContext member, RepositoryWatch watch, BackupProblems problems, Semaphore restoreTest) {
    this.restoreTest = restoreTest;
    this.member = member;
    this.watch = watch;
    this.problems = problems;
  }

  /** Does the work that is due, which may take hours. */
  void run(Repository repository) throws InterruptedException, ExecutionException {
    Optional<View> view = watch.view().filter(View::isOwn);
    if (view.isEmpty() || !member.status().ready()) {
      return;
    }
    Catalog catalog = view.get().catalog();
    if (!member.status().role().equals("primary")
        && !repository.settings().isSecond()
        && nextQuestion.hasPassed()) {
      nextQuestion.renew();
      toReplace = clusterStatus().flatMap(BackupFindings::backupToReplace);
    }
    Optional<Backup> newest = catalog.backups().reversed().stream().findFirst();
    if (!needsNewBase(view.get())
        && newest.filter(it -> it.stop().plus(EXAMINED_AFTER).isAfter(Instant.now())).isEmpty()) {
      newBases.reset();
    }
    if (!notExpired.equals(newest.map(Backup::label))) {
      problems.clear(Activity.EXPIRY);
    }
    if (dueBackup(repository, view.get()).isPresent()) {
      if (dueSince.isEmpty()) {
        dueSince = Optional.of(Instant.now());
        dueSinceNanos = System.nanoTime();
      }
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
    } else if (verifications.mayTry() && waiting.mayTry() && restoreTest.tryAcquire()) {
      try {
        verifyIfChosen(repository);
      } finally {
        restoreTest.release();
      }
    }
  }

  private void backUpIfChosen(Repository repository)
      throws InterruptedException, ExecutionException {
    waiting.postpone();
    ClusterStatus cluster = member.clusterStatus().toCompletableFuture().get();
    // Without TLS, a standby cannot reach the primary's pgBackRest.
    boolean standbysCan =
        member.settings().tls().enabled() && !repository.settings().requiresPrimary();
    boolean isChosen =
        Schedule.takesBackup(member.settings().me().name().name(), cluster, standbysCan, dueFor());
    Optional<View> view = isChosen ? current(repository) : Optional.empty();
    Optional<DueBackup> due = view.flatMap(it -> dueBackup(repository, it));
    if (due.isEmpty()) {
      return;
    }
    try {
      LOG.info("starting a backup to {}, because {}", repository, due.get().reason());
      Backup backup = LiveCluster.of(repository, cluster).backUp(due.get().type(), LOG::debug);
      LOG.info("backup {} is complete ({})", backup.label(), Bytes.format(backup.bytes()));
      if (needsNewBase(view.orElseThrow())) {
        newBases.postpone();
      }
      waiting.reset();
      // If this member's clock is ahead of the primary's, the next backup is due at once.
      backups.postpone();
      if (due.get().expires()) {
        expireAfter(repository, backup);
      }
      var unused = current(repository);
    } catch (IOException e) {
      backups.postpone();
      problem(e, dueSince.orElseThrow(), dueFor(), repository.settings().schedule())
          .ifPresentOrElse(
              finding -> {
                LOG.warn("{}", finding.problem());
                problems.report(Activity.BACKUP, finding);
              },
              () -> LOG.info("the backup is postponed: {}", Failures.describe(e)));
    }
  }

  private void expireAfter(Repository repository, Backup backup) throws InterruptedException {
    try {
      new RepositoryWriter(repository, this::clusterStatus).expire(LOG::info);
    } catch (IOException e) {
      notExpired = Optional.of(backup.label());
      problems.report(
          Activity.EXPIRY,
          Finding.warning(
              ProblemCode.BACKUP_FAILED,
              "backup %s is complete, but older backups cannot be deleted: %s"
                  .formatted(backup.label(), Failures.describe(e)),
              remedy(e, "regent backup")));
    }
  }

  private static String remedy(Throwable failure, String command) {
    String advice =
        failure instanceof IOException e && BackupException.Kind.STALLED.matches(e)
            ? "Regent tries again. If that hangs too, check the repository's storage, the network link, and whether a checkpoint on the primary ends"
            : RepositoryRemedies.of(Failures.describe(failure));
    return "%s. Then run %s on this member".formatted(advice, command);
  }

  private Duration dueFor() {
    return Duration.ofNanos(System.nanoTime() - dueSinceNanos);
  }

  /**
   * Describes why a backup failed. Returns empty if the backup may still wait, either for another
   * backup or for the restart that turns on {@code archive_mode}.
   */
  static Optional<Finding> problem(
      IOException failure, Instant dueSince, Duration dueFor, BackupSettings.Schedule schedule) {
    if (Kind.LOCKED.matches(failure)) {
      return schedule
          .allowedDelay()
          .filter(allowed -> dueFor.compareTo(allowed) > 0)
          .map(
              allowed ->
                  Finding.warning(
                      ProblemCode.BACKUP_FAILED,
                      "the backup that has been due since %s waits for another pgBackRest command, which holds the lock"
                          .formatted(Formats.time(dueSince.truncatedTo(ChronoUnit.SECONDS))),
                      "look for pgbackrest processes on all members, and kill the one that hangs"));
    }
    boolean needsRestart = Kind.ARCHIVING_OFF.matches(failure);
    if (needsRestart && dueFor.compareTo(RESTART_GRACE) < 0) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.warning(
            ProblemCode.BACKUP_FAILED,
            "the scheduled backup failed: " + Failures.describe(failure),
            needsRestart
                ? "run regent restart --pending to turn on archive_mode, and then regent backup"
                : remedy(failure, "regent backup")));
  }

  private void verifyIfChosen(Repository repository)
      throws InterruptedException, ExecutionException {
    waiting.postpone();
    if (!isWorker(member.clusterStatus().toCompletableFuture().get())) {
      return;
    }
    if (current(repository).filter(it -> isVerificationDue(repository, it.catalog())).isEmpty()) {
      return;
    }
    // Start the backoff before the test, so that a test whose result cannot be stored is not
    // repeated at once. run() resets the backoff as soon as the result is in the repository.
    verifications.postpone();
    try {
      LOG.info("starting a restore test of the newest backup in {}", repository);
      Backup.Verification result =
          new Verifier(new RepositoryWriter(repository, this::clusterStatus), LOG::debug)
              .verify(this::requireNoClone)
              .verification();
      LOG.info(
          "the restore test {}",
          result
              .failure()
              .map("failed: "::concat)
              .orElse("passed; the restore took " + Formats.duration(result.took())));
      var unused = current(repository);
    } catch (TestPostponedException e) {
      LOG.info("{}; it will be repeated", e.getMessage());
    } catch (IOException e) {
      problems.report(
          Activity.VERIFICATION,
          Finding.warning(
              ProblemCode.BACKUP_NOT_VERIFIED,
              "the scheduled restore test cannot run: " + Failures.describe(e),
              remedy(e, "regent backup verify")));
    }
  }

  /** Cancels a test while this member clones the primary, which needs the disk space. */
  private void requireNoClone() throws TestPostponedException {
    if (member.status().phaseCode() == PhaseCode.CLONING) {
      throw new TestPostponedException("this member is cloning the primary");
    }
  }

  /** Reads the repository again, because another member may have done the work in the meantime. */
  private Optional<View> current(Repository repository) throws InterruptedException {
    return watch.read(repository, member.status(), true).filter(View::isOwn);
  }

  private Optional<DueBackup> dueBackup(Repository repository, View view) {
    return new Schedule(repository.settings().schedule())
        .backup(view.catalog().stanza(), newBases.mayTry() && needsNewBase(view), Instant.now());
  }

  private static boolean isVerificationDue(Repository repository, Catalog catalog) {
    return new Schedule(repository.settings().schedule())
        .isVerificationDue(catalog.stanza(), Instant.now());
  }

  private boolean needsNewBase(View view) {
    MemberStatus status = member.status();
    List<Backup> all = view.catalog().backups();
    return status.role().equals("primary")
        ? BackupFindings.needForNewBackup(view, status, Instant.now()).isPresent()
        : !all.isEmpty() && toReplace.equals(Optional.of(all.getLast().label()));
  }

  private Optional<ClusterStatus> clusterStatus() {
    return member
        .clusterStatus()
        .handle((status, failure) -> Optional.ofNullable(status))
        .toCompletableFuture()
        .join();
  }

  private boolean isWorker(ClusterStatus cluster) {
    return Schedule.worker(cluster).equals(Optional.of(member.settings().me().name().name()));
  }
}
