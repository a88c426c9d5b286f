package dev.regent.playground;

import static dev.regent.playground.ArchivedCluster.now;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.load.Load;
import dev.regent.testing.Area;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;

/**
 * Restores the whole cluster to random times in the writer's run, and compares the rows with the
 * writer's ledger. The chosen times are in the test's log.
 */
@OnPlayground(started = false, older = true, fresh = true)
@Area("backup")
final class RestoreUnderLoadIT {
  @Test
  void restoresAcrossAFailoverARaisedLimitAndAForcedPromotionMatchTheLedger(TestCluster trial)
      throws Exception {
    ArchivedCluster archived = ArchivedCluster.start(trial);
    Instant duringFailover;
    Instant afterForce;
    try (Load load = trial.write()) {
      Instant begin = now();
      failOver(trial);
      trial.goesOn(load);
      duringFailover = randomSince(begin);

      archived.configure("regent.postgres.settings.max_connections = 200");
      archived.succeed(trial.primary(), "reload");
      archived.succeed(trial.primary(), "restart", "--pending");
      assertThat(archived.query("show max_connections")).isEqualTo("200");

      promoteByForce(archived);
      begin = now();
      trial.goesOn(load);
      afterForce = randomSince(begin);
      trial.nothingLost(load);
    }
    LedgerRun ledger = new LedgerRun(archived, 1);
    // The second time is later, so the second restore must not follow the first one's history.
    archived.restore(trial.primary(), duringFailover);
    ledger.assertAsOf(duringFailover);
    archived.restore(trial.standby(), afterForce);
    ledger.assertAsOf(afterForce);
    archived.succeed(trial.standby(), "restore", "--undo", "--yes");
    ledger.assertAsOf(now());
  }

  @Test
  void restoresAcrossAnEarlierRestoreAndItsUndoMatchTheLedger(TestCluster trial) throws Exception {
    ArchivedCluster archived = ArchivedCluster.start(trial);
    Instant first;
    Instant onRestored;
    Instant afterUndo;
    try (Load load = trial.write()) {
      first = whileWriting(trial, load);
      archived.restore(trial.primary(), first);
      trial.goesOn(load);
      var unused = load.finish(); // It reports the rows that the restore has removed as lost.
    }
    try (Load load = trial.write()) {
      onRestored = whileWriting(trial, load);
      trial.nothingLost(load);
    }
    long backups = archived.backups();
    archived.succeed(trial.primary(), "restore", "--undo", "--yes");
    archived.awaitBackups((int) backups + 1);
    try (Load load = trial.write()) {
      afterUndo = whileWriting(trial, load);
      trial.nothingLost(load);
    }

    archived.restore(trial.primary(), onRestored);
    new LedgerRun(archived, 2).assertAsOf(onRestored);
    new LedgerRun(archived, 3).assertAsOf(onRestored);
    archived.restore(trial.primary(), afterUndo);
    new LedgerRun(archived, 2).assertAsOf(first);
    new LedgerRun(archived, 3).assertAsOf(afterUndo);

    archived.succeed(trial.standby(), "restore", "--finish");
    for (Member member : trial.cluster().dataMembers()) {
      trial.await(
          "its old data is deleted", it -> !Files.exists(archived.file(member, "data.former")));
    }
  }

  @Test
  void restoresAcrossAMajorUpgradeMatchTheLedger(TestCluster trial) throws Exception {
    ArchivedCluster archived = ArchivedCluster.start(trial);
    Instant before;
    Instant after;
    try (Load load = trial.write()) {
      before = whileWriting(trial, load);
      archived.succeed(trial.primary(), "upgrade", "--to", "18");
      archived.awaitBackups(2);
      after = whileWriting(trial, load);
      trial.nothingLost(load);
    }
    assertThat(archived.run(trial.primary(), "restore", "--time", before.toString(), "--yes").err())
        .contains("regent upgrade --finish");
    archived.succeed(trial.primary(), "upgrade", "--finish");

    LedgerRun ledger = new LedgerRun(archived, 1);
    archived.restore(trial.primary(), before);
    assertThat(archived.query("show server_version")).startsWith("17");
    ledger.assertAsOf(before);
    archived.restore(trial.primary(), after);
    assertThat(archived.query("show server_version")).startsWith("18");
    ledger.assertAsOf(after);
    archived.succeed(trial.primary(), "restore", "--undo", "--yes");
    ledger.assertAsOf(now());
  }

  /** Lets the writer continue for a while, and returns a random time in that period. */
  private static Instant whileWriting(TestCluster trial, Load load) {
    Instant begin = now();
    trial.goesOn(load);
    trial.goesOn(load);
    return randomSince(begin);
  }

  private static Instant randomSince(Instant begin) {
    long micros = Duration.between(begin, now()).toNanos() / 1000;
    return begin.plusNanos(1000 * ThreadLocalRandom.current().nextLong(micros));
  }

  private static void failOver(TestCluster trial) {
    Member primary = trial.primary();
    Status before = trial.redundant();
    primary.kill();
    trial.await("the standby serves", status -> status.servedAfter(before));
    primary.start();
    trial.redundant();
  }

  private static void promoteByForce(ArchivedCluster archived) throws Exception {
    Member primary = archived.trial.primary();
    Member standby = archived.trial.standby();
    Member arbiter = archived.cluster.member("arbiter");
    arbiter.kill();
    primary.kill();
    archived.trial.await(
        "the standby misses the primary",
        status -> status.row(standby.name()).filter(row -> row.loss().isPresent()).isPresent());
    archived.succeed(
        standby,
        "promote",
        standby.name(),
        "--accept-data-loss",
        "--off",
        primary.name() + ",arbiter");
    archived.cluster.start();
    archived.trial.redundant();
  }
}
