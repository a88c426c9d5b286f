package dev.regent.node.addon.backup.restore;

import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.BackupException.Kind;
import dev.regent.node.addon.backup.catalog.Catalog;
import dev.regent.node.addon.backup.catalog.RestorePlan;
import dev.regent.node.addon.backup.repository.PgBackRest.Watchdog;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.RepositoryWriter;
import dev.regent.node.addon.backup.repository.Scratch;
import dev.regent.node.addon.backup.restore.Restore.Destination;
import dev.regent.protocol.text.BoundedText;
import dev.regent.protocol.text.PlainText;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Tests the newest backup: restores it, replays all archived WAL and checks the result. */
public final class Verifier {
  private static final int MAX_REPORT_LENGTH = 400;

  private static final String CORRUPTION = "pg_amcheck found corruption: ";

  private final Repository repository;
  private final RepositoryWriter writer;
  private final Consumer<String> progress;

  /**
   * A finished test.
   *
   * @param verification the outcome. Its duration covers only the restore, not the check of the
   *     tables and indexes
   */
  public record Result(RestorePlan plan, Backup.Verification verification) {}

  public Verifier(RepositoryWriter writer, Consumer<String> progress) {
    this.repository = writer.repository();
    this.writer = writer;
    this.progress = progress;
  }

  /**
   * Runs the test, and stores its result in the repository unless that is read-only.
   *
   * @param watchdog may cancel the test with a {@link TestPostponedException}
   * @throws IOException if the test cannot run to its end, which says nothing about the backup, or
   *     if its result cannot be stored
   */
  public Result verify(Watchdog watchdog) throws IOException, InterruptedException {
    Catalog catalog = repository.catalog();
    RestorePlan plan = catalog.planLatest();
    if (!catalog.reachesEnd()) {
      throw new BackupException(
          ("no backup can be replayed to the end of the WAL archive, because WAL is missing, a"
                  + " tablespace is new or PostgreSQL was upgraded: see %s for the times that can be"
                  + " restored, and take a new backup with %s")
              .formatted(
                  repository.settings().command("backup list"),
                  repository.settings().command("backup")));
    }
    Backup.Verification result = test(plan, watchdog);
    try {
      if (!repository.settings().isReadOnly()) {
        writer.record(plan.backup(), result, progress);
      }
    } catch (BackupException e) {
      throw new BackupException(
          "the test of backup %s %s, but the result cannot be stored: %s"
              .formatted(
                  plan.backup().label(),
                  result.failure().map("failed (%s)"::formatted).orElse("passed"),
                  e.getMessage()),
          e);
    }
    return new Result(plan, result);
  }

  private Backup.Verification test(RestorePlan plan, Watchdog other)
      throws IOException, InterruptedException {
    RestorePriority priority = new RestorePriority(repository.settings().folder());
    Watchdog watchdog =
        () -> {
          other.check();
          priority.requireNoRestore();
        };
    Restore restore = new Restore(repository, progress);
    Optional<String> failure = Optional.empty();
    Duration took = Duration.ZERO;
    try (Scratch scratch = priority.beginTest()) {
      watchdog.check();
      Destination destination = Destination.in(scratch.path);
      took = restore.run(plan, destination, scratch, watchdog).took();
      check(restore.binaries(plan.backup()), destination.directory(), watchdog);
    } catch (BackupException e) {
      // An unknown error counts against the backup, because that stops the expiry of older ones.
      // A repository that has disappeared, or a backup that has expired, looks like missing files.
      if (Kind.ENVIRONMENT.matches(e)
          || Kind.STALLED.matches(e)
          || repository.stanza().backups().stream()
              .noneMatch(it -> it.label().equals(plan.backup().label()))) {
        throw e;
      }
      failure = Optional.of(String.valueOf(e.getMessage()));
    }
    return new Backup.Verification(Instant.now().truncatedTo(ChronoUnit.SECONDS), took, failure);
  }

  /**
   * Reads every table and, if amcheck is installed, every B-tree index. Reading them also verifies
   * their page checksums.
   */
  private void check(Path binaries, Path directory, Watchdog watchdog)
      throws IOException, InterruptedException {
    try (SideServer server = SideServer.startWithoutPreparedTransactions(binaries, directory)) {
      server.awaitReady(watchdog);
      SideClient client = server.client();
      for (UnusableDatabase skipped : UnusableDatabase.closeInvalidLocales(client)) {
        progress.accept("Skipping a database, because %s.".formatted(skipped.describe()));
      }
      if (!Files.isExecutable(binaries.resolve("pg_amcheck")) || !hasAmcheck(client)) {
        progress.accept("Reading all tables with pg_dumpall, because amcheck is not installed.");
        client.run(
            "pg_dumpall",
            List.of(),
            in -> in.transferTo(OutputStream.nullOutputStream()),
            watchdog);
        return;
      }
      progress.accept("Checking all tables and indexes with pg_amcheck.");
      BoundedText damage = new BoundedText();
      try {
        client.run(
            "pg_amcheck",
            List.of("--all", "--install-missing"),
            in -> in.transferTo(damage),
            watchdog);
      } catch (BackupException e) {
        String report = damage.toString().strip().replaceAll("\\s+", " ");
        if (report.isEmpty()) {
          throw e;
        }
        // Corruption counts against the backup, even if pg_amcheck has also run out of memory.
        BackupException corruption =
            new BackupException(CORRUPTION + PlainText.of(report, MAX_REPORT_LENGTH));
        corruption.addSuppressed(e);
        throw corruption;
      }
    }
  }

  private static boolean hasAmcheck(SideClient client) throws IOException, InterruptedException {
    String query = "select name from pg_available_extensions where name = 'amcheck'";
    return client.query("template1", query).contains("amcheck");
  }
}
