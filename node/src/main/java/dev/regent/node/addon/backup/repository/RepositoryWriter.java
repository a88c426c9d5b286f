package dev.regent.node.addon.backup.repository;

import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.BackupException.Kind;
import dev.regent.node.addon.backup.catalog.Catalog;
import dev.regent.node.addon.backup.catalog.Stanza;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.text.PlainText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Expires backups, and stores the results of restore tests. The primary runs these commands for the
 * other members, because pgBackRest locks only its own machine, and every backup holds the
 * primary's lock. On another member, an expiry could delete a running backup, and the end of a
 * running backup would overwrite a test's result.
 *
 * @param cluster supplies the current status; empty to run the commands on this member
 */
public record RepositoryWriter(Repository repository, Supplier<Optional<ClusterStatus>> cluster) {
  private static final int MAX_ANNOTATION = 500;
  private static final String RETENTION = "repo1-retention-full";

  /** pgBackRest expires no WAL until there are this many full backups. */
  private static final String KEEP_ALL_WAL = "--repo1-retention-archive=9999999";

  /** Creates an instance for a member that is known to be the primary. */
  public static RepositoryWriter onPrimary(Repository repository) {
    return new RepositoryWriter(repository, Optional::empty);
  }

  /** Deletes the backups and the WAL that the recovery window does not need. */
  public void expire(Consumer<String> progress) throws IOException, InterruptedException {
    if (delegate(new PrimaryTask(PrimaryTask.EXPIRE, ""), progress)) {
      return;
    }
    Catalog catalog = repository.catalog(repository.stanza());
    BackupSettings settings = repository.settings();
    Instant now = Instant.now();
    boolean isByTime = settings.option(RETENTION + "-type").orElse("time").equals("time");
    long configured =
        settings
            .option(RETENTION)
            .filter(it -> isByTime && it.matches("\\d{1,7}"))
            .map(Integer::parseInt)
            .orElse(settings.retentionDays());
    long days =
        new RecoveryWindow(catalog.backups(), settings.schedule().interval()).days(configured, now);
    if (catalog.stanza().unresolvedFailure().isPresent()) {
      progress.accept(
          "No older backup was deleted, because the last restore test failed. Run regent backup"
              + " verify to test the new backup.");
    } else if (!catalog.needsExpiringBackup(now.minus(Duration.ofDays(days)))) {
      List<String> arguments = new ArrayList<>(List.of("expire"));
      if (isByTime) {
        arguments.add("--%s=%d".formatted(RETENTION, days));
      }
      if (catalog.stanza().hasBackupAcrossArchives()) {
        arguments.add(KEEP_ALL_WAL);
      }
      try {
        repository.pgBackRest().copy(arguments, percent -> {}, () -> {});
      } catch (BackupException e) {
        if (!Kind.LOCKED.matches(e)) { // Otherwise the expiry follows the backup that has the lock.
          throw e;
        }
      }
    }
  }

  /** Stores the result of a restore test with the backup, where every member can read it. */
  public void record(Backup backup, Backup.Verification result, Consumer<String> progress)
      throws IOException, InterruptedException {
    String outcome =
        result
            .failure()
            .map(it -> PlainText.of(it, MAX_ANNOTATION).replaceAll("[^ -~]", "?"))
            .orElse(Stanza.PASSED);
    String argument =
        "%s %s %d %s".formatted(backup.label(), result.time(), result.took().toMillis(), outcome);
    if (!delegate(new PrimaryTask(PrimaryTask.ANNOTATE, argument), progress)) {
      annotate(argument, progress);
    }
  }

  /** Runs a task of the kind {@link PrimaryTask#ANNOTATE}, after any backup that is running. */
  public void annotate(String argument, Consumer<String> progress)
      throws IOException, InterruptedException {
    String[] fields = argument.split(" ", 4);
    if (fields.length < 4) {
      throw new BackupException("the test result needs a label, a time, a duration and an outcome");
    }
    List<String> arguments =
        List.of(
            "annotate",
            "--set=" + fields[0],
            "--annotation=%s=%s".formatted(Stanza.VERIFIED_AT, fields[1]),
            "--annotation=%s=%s".formatted(Stanza.VERIFIED_MILLIS, fields[2]),
            "--annotation=%s=%s".formatted(Stanza.VERIFY_RESULT, fields[3]));
    PgBackRest.whenUnlocked(
        () -> progress.accept("Waiting for a backup to finish, to store the result of the test."),
        () -> {
          repository.pgBackRest().run(arguments);
          return true;
        });
  }

  /** Has the primary run the task. Returns false if this member must run it. */
  private boolean delegate(PrimaryTask task, Consumer<String> progress)
      throws BackupException, InterruptedException {
    NodeSettings node = repository.settings().node();
    Optional<MemberRow> primary =
        cluster
            .get()
            .flatMap(ClusterStatus::servingPrimary)
            .filter(row -> !row.member().equals(node.me().name().name()));
    if (primary.isEmpty() || !repository.settings().takesBackups()) {
      return false;
    }
    try {
      var unused =
          task.in(repository.settings())
              .runOn(primary.get(), MemberHttp.ofOperator(node), progress);
      return true;
    } catch (BackupException e) {
      if (Kind.PRIMARY_UNANSWERED.matches(e)) {
        return false;
      }
      throw e;
    }
  }
}
