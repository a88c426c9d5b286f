package dev.regent.playground;

import static dev.regent.playground.ArchivedCluster.now;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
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
  void restoresAcrossAFailoverARaisedLimitAndAForcedPromotionMatchTheLedger(ProcessCluster cluster)
      throws Exception {
    ArchivedCluster archived = ArchivedCluster.start(cluster);
    Instant duringFailover;
    Instant afterForce;
    try (RunningWriter writer = cluster.write()) {
      Instant begin = now();
      failOver(cluster);
      writer.awaitWrites();
      duringFailover = randomSince(begin);

      archived.configure("regent.postgres.settings.max_connections = 200");
      archived.succeed(cluster.primary(), "reload");
      archived.succeed(cluster.primary(), "restart", "--pending");
      assertThat(archived.query("show max_connections")).isEqualTo("200");

      promoteByForce(archived);
      begin = now();
      writer.awaitWrites();
      afterForce = randomSince(begin);
      writer.finish().assertNothingLost();
    }
    LedgerRun ledger = new LedgerRun(archived, 1);
    // The second time is later, so the second restore must not follow the first one's history.
    archived.restore(cluster.primary(), duringFailover);
    ledger.assertAsOf(duringFailover);
    archived.restore(cluster.standby(), afterForce);
    ledger.assertAsOf(afterForce);
    archived.succeed(cluster.standby(), "restore", "--undo", "--yes");
    ledger.assertAsOf(now());
  }

  @Test
  void restoresAcrossAnEarlierRestoreAndItsUndoMatchTheLedger(ProcessCluster cluster)
      throws Exception {
    ArchivedCluster archived = ArchivedCluster.start(cluster);
    Instant first;
    Instant onRestored;
    Instant afterUndo;
    try (RunningWriter writer = cluster.write()) {
      first = whileWriting(writer);
      archived.restore(cluster.primary(), first);
      writer.awaitWrites();
      var unused = writer.stop(); // It reports the rows that the restore has removed as lost.
    }
    try (RunningWriter writer = cluster.write()) {
      onRestored = whileWriting(writer);
      writer.finish().assertNothingLost();
    }
    long backups = archived.backups();
    archived.succeed(cluster.primary(), "restore", "--undo", "--yes");
    archived.awaitBackups((int) backups + 1);
    try (RunningWriter writer = cluster.write()) {
      afterUndo = whileWriting(writer);
      writer.finish().assertNothingLost();
    }

    archived.restore(cluster.primary(), onRestored);
    new LedgerRun(archived, 2).assertAsOf(onRestored);
    new LedgerRun(archived, 3).assertAsOf(onRestored);
    archived.restore(cluster.primary(), afterUndo);
    new LedgerRun(archived, 2).assertAsOf(first);
    new LedgerRun(archived, 3).assertAsOf(afterUndo);

    archived.succeed(cluster.standby(), "restore", "--finish");
    for (Member member : cluster.processes().dataMembers()) {
      cluster.await(
          "its old data is deleted", it -> !Files.exists(archived.file(member, "data.former")));
    }
  }

  @Test
  void restoresAcrossAMajorUpgradeMatchTheLedger(ProcessCluster cluster) throws Exception {
    ArchivedCluster archived = ArchivedCluster.start(cluster);
    Instant before;
    Instant after;
    try (RunningWriter writer = cluster.write()) {
      before = whileWriting(writer);
      archived.succeed(cluster.primary(), "upgrade", "--to", "18");
      archived.awaitBackups(2);
      after = whileWriting(writer);
      writer.finish().assertNothingLost();
    }
    assertThat(
            archived.run(cluster.primary(), "restore", "--time", before.toString(), "--yes").err())
        .contains("regent upgrade --finish");
    archived.succeed(cluster.primary(), "upgrade", "--finish");

    LedgerRun ledger = new LedgerRun(archived, 1);
    archived.restore(cluster.primary(), before);
    assertThat(archived.query("show server_version")).startsWith("17");
    ledger.assertAsOf(before);
    archived.restore(cluster.primary(), after);
    assertThat(archived.query("show server_version")).startsWith("18");
    ledger.assertAsOf(after);
    archived.succeed(cluster.primary(), "restore", "--undo", "--yes");
    ledger.assertAsOf(now());
  }

  /** Lets the writer continue for a while, and returns a random time in that period. */
  private static Instant whileWriting(RunningWriter writer) {
    Instant begin = now();
    writer.awaitWrites();
    writer.awaitWrites();
    return randomSince(begin);
  }

  private static Instant randomSince(Instant begin) {
    long micros = Duration.between(begin, now()).toNanos() / 1000;
    return begin.plusNanos(1000 * ThreadLocalRandom.current().nextLong(micros));
  }

  private static void failOver(ProcessCluster cluster) {
    Member primary = cluster.primary();
    Status before = cluster.awaitRedundant();
    primary.kill();
    cluster.await("the standby serves", status -> status.servedAfter(before));
    primary.start();
    cluster.awaitRedundant();
  }

  private static void promoteByForce(ArchivedCluster archived) throws Exception {
    Member primary = archived.cluster.primary();
    Member standby = archived.cluster.standby();
    Member arbiter = archived.processes.member("arbiter");
    arbiter.kill();
    primary.kill();
    archived.cluster.await(
        "the standby misses the primary",
        status -> status.row(standby.name()).filter(row -> row.loss().isPresent()).isPresent());
    archived.succeed(
        standby,
        "promote",
        standby.name(),
        "--accept-data-loss",
        "--off",
        primary.name() + ",arbiter");
    archived.processes.start();
    archived.cluster.awaitRedundant();
  }
}
