package dev.regent.node.addon.backup.restore;

import dev.regent.node.addon.backup.repository.Backup;
import dev.regent.node.addon.backup.repository.BackupException;
import dev.regent.node.addon.backup.repository.Catalog;
import dev.regent.node.addon.backup.repository.ChildProcess.Output;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.RestorePlan;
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
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Tests the newest backup: restores it, replays all archived WAL and checks the result. */
public final class Verifier {
  private static final int MAX_REPORT_LENGTH = 400;

  private final Repository repository;
  private final Consumer<String> progress;

  /**
   * A finished test.
   *
   * @param verification the outcome. Its duration covers only the restore, not the check of the
   *     tables and indexes
   */
  public record Result(RestorePlan plan, Backup.Verification verification) {}

  public Verifier(Repository repository, Consumer<String> progress) {
    this.repository = repository;
    this.progress = progress;
  }

  /**
   * Runs the test, and stores its result in the repository.
   *
   * @throws BackupException if the test cannot start, which says nothing about the backup
   */
  public Result verify(Catalog catalog) throws IOException, InterruptedException {
    RestorePlan plan = catalog.planLatest();
    Restore restore = new Restore(repository, progress);
    Optional<String> failure = Optional.empty();
    Duration took = Duration.ZERO;
    try (Scratch scratch = new Scratch(repository.settings().folder())) {
      Destination destination = Destination.in(scratch.path);
      restore.check(plan, destination);
      try {
        took = restore.run(plan, destination).took();
        check(restore.binaries(plan.backup()), destination.directory());
      } catch (BackupException e) {
        failure = Optional.of(String.valueOf(e.getMessage()));
      }
    }
    Backup.Verification verification =
        new Backup.Verification(Instant.now().truncatedTo(ChronoUnit.SECONDS), took, failure);
    try {
      repository.record(plan.backup(), verification);
    } catch (BackupException e) {
      progress.accept("The result cannot be stored in the repository: " + e.getMessage());
    }
    return new Result(plan, verification);
  }

  /**
   * Reads every table and, if amcheck is installed, every B-tree index. Reading them also verifies
   * their page checksums.
   */
  private void check(Path binaries, Path directory) throws IOException, InterruptedException {
    try (SideServer server = new SideServer(binaries, directory, Map.of(), line -> {})) {
      server.awaitReady(() -> {});
      SideClient client = server.client();
      if (!Files.isExecutable(binaries.resolve("pg_amcheck")) || !hasAmcheck(client)) {
        progress.accept("Reading all tables with pg_dumpall, because amcheck is not installed.");
        client.run("pg_dumpall", List.of(), in -> in.transferTo(OutputStream.nullOutputStream()));
        return;
      }
      progress.accept("Checking all tables and indexes with pg_amcheck.");
      BoundedText damage = new BoundedText();
      try {
        client.run(
            "pg_amcheck", List.of("--all", "--install-missing"), in -> in.transferTo(damage));
      } catch (BackupException e) {
        String report = damage.toString().strip().replaceAll("\\s+", " ");
        throw report.isEmpty()
            ? e
            : new BackupException(
                "pg_amcheck found corruption: " + PlainText.of(report, MAX_REPORT_LENGTH), e);
      }
    }
  }

  private static boolean hasAmcheck(SideClient client) throws IOException, InterruptedException {
    BoundedText answer = new BoundedText();
    Output output = in -> in.transferTo(answer);
    client.run(
        "psql",
        List.of(
            "-XAtc",
            "select name from pg_available_extensions where name = 'amcheck'",
            "template1"),
        output);
    return !answer.toString().isBlank();
  }
}
