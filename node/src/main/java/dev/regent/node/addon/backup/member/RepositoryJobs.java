package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.member.BackupProblems.Activity;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.LiveCluster;
import dev.regent.node.addon.backup.repository.PrimaryTask;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.RepositoryWriter;
import dev.regent.node.api.MemberContext;
import dev.regent.node.jobs.Job;
import dev.regent.node.jobs.PeriodicJob.Plan;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** Everything that a member does for one of its repositories. */
final class RepositoryJobs {
  static final Duration TICK = Duration.ofSeconds(1);

  final BackupProblems problems;
  final RepositoryWatch watch;
  private final MemberContext member;
  private final ScheduledWork work;

  /** Empty on an arbiter, and unless Regent takes backups to this repository. */
  private volatile Optional<Repository> repository = Optional.empty();

  RepositoryJobs(
      MemberContext member,
      BackupProblems problems,
      Optional<WalRelay> relay,
      Semaphore restoreTest) {
    this.member = member;
    this.problems = problems;
    this.watch =
        new RepositoryWatch(
            problems, member.settings().postgres().dataDirectory(), member::server, relay);
    this.work = new ScheduledWork(member, watch, problems, restoreTest);
  }

  Optional<Repository> repository() {
    return repository;
  }

  /** Returns the repository unless the last attempt to read it has failed. */
  Optional<Repository> ifAvailable() {
    return repository.filter(it -> !problems.has(Activity.READING));
  }

  boolean isOpen() {
    return repository.isPresent();
  }

  /** Forgets what is known about the repository, because its settings have changed. */
  void forget() {
    problems.clear();
    watch.forget();
  }

  /** Writes pgBackRest's configuration, or stops using the repository if it has no settings. */
  void open(Optional<BackupSettings> settings) {
    try {
      repository =
          settings.filter(BackupSettings::takesBackups).isPresent() && member.server().isPresent()
              ? Optional.of(Repository.ofNode(settings.get()))
              : Optional.empty();
    } catch (IOException e) {
      repository = Optional.empty();
      problems.report(
          Activity.READING,
          Finding.warning(
              ProblemCode.BACKUP_REPOSITORY_UNAVAILABLE,
              "pgBackRest's configuration cannot be generated: " + Failures.describe(e),
              "correct that file or its permissions, or free disk space"));
    }
  }

  /** Returns the background jobs. {@code which} is empty for the first repository. */
  List<Plan> plans(String which) {
    String words = which.replace('-', ' ');
    Job read = new Job("reading the %sbackup repository".formatted(words), this::readRepository);
    Job schedule = new Job("running the %sbackup schedule".formatted(words), this::runSchedule);
    return List.of(
        new Plan(which + "repository-watch", read, TICK, Duration.ofHours(1), this::isOpen),
        // A large backup over a slow link takes weeks. One that hangs is canceled much earlier.
        new Plan(which + "backup-schedule", schedule, TICK, Duration.ofDays(90), this::isOpen));
  }

  private void readRepository() throws InterruptedException {
    Optional<Repository> current = repository;
    if (current.isPresent()) {
      watch.poll(current.get(), member.status());
    }
  }

  private void runSchedule() throws Exception {
    Optional<Repository> current = repository;
    if (current.isPresent()) {
      work.run(current.get());
    }
  }

  /** Runs a task for another process, and returns the label of its backup. */
  Optional<String> run(PrimaryTask task, Consumer<String> progress)
      throws IOException, InterruptedException {
    Optional<Repository> current = repository;
    if (current.isEmpty() || !member.serves()) {
      throw new BackupException(
          "this member does not accept clients, or has no %sbackup repository: see regent status"
              .formatted(task.isForSecond() ? "second " : ""));
    }
    LiveCluster cluster = LiveCluster.onPrimary(current.get());
    RepositoryWriter writer = RepositoryWriter.onPrimary(current.get());
    switch (task.action()) {
      case PrimaryTask.ARCHIVE -> cluster.archiveNow();
      case PrimaryTask.EXPIRE -> writer.expire(progress);
      case PrimaryTask.ANNOTATE -> writer.annotate(task.argument(), progress);
      case PrimaryTask.INIT -> watch.startAgain(current.get(), member.status());
      default -> {
        Backup backup = cluster.backUp(task.action(), progress);
        if (task.expires()) {
          writer.expire(progress);
        }
        return Optional.of(backup.label());
      }
    }
    return Optional.empty();
  }
}
