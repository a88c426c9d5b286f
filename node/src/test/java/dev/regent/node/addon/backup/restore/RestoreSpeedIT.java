package dev.regent.node.addon.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.catalog.Formats;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.restore.Restore.Destination;
import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares a restore with the same restore by hand, on an otherwise idle machine. Both replay 5 %
 * of the database's size as WAL, and end with a promoted copy that is shut down.
 */
@NeedsPostgres
@Timeout(value = 1, unit = TimeUnit.DAYS)
@Area("speed")
class RestoreSpeedIT {
  private static final int GIGABYTES = Integer.getInteger("regent.gigabytes", 1);
  private static final int ROWS = GIGABYTES * 910_000;

  /** Planning takes about a second, which exceeds a tenth of a small restore. */
  private static final double PLANNING_SECONDS = 2;

  @TempDir Path folder;

  @Test
  void takesAtMostATenthOrTwoSecondsLongerThanPgBackRestByHand() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      one.commit("create table t (n int, x text)");
      one.commit(insert(ROWS));
      one.backUp();
      Instant time = one.commit(insert(ROWS / 20));
      one.commit("drop table t");
      one.archiveNow();

      double byHand = 0;
      double regent = 0;
      for (int round = 0; round < 2; round++) {
        byHand += byHand(one, time) / 2;
        regent += withRegent(one, time) / 2;
      }

      System.out.printf(
          "%d GB: by hand %.1f s, Regent %.1f s, ratio %.2f%n",
          GIGABYTES, byHand, regent, regent / byHand);
      assertThat(regent - byHand).isLessThanOrEqualTo(Math.max(byHand / 10, PLANNING_SECONDS));
    }
  }

  private static String insert(int rows) {
    return "insert into t select n, repeat(md5(n::text), 32) from generate_series(1, %d) n"
        .formatted(rows);
  }

  private double withRegent(BackedUp one, Instant time) throws Exception {
    long start = System.nanoTime();
    Repository repository = Repository.of(one.repository.settings()); // It has no cached WAL.
    new Restore(repository, line -> {})
        .run(repository.catalog().plan(time), Destination.in(folder.resolve("copy")));
    return finish(start);
  }

  private double byHand(BackedUp one, Instant time) throws Exception {
    long start = System.nanoTime();
    Path copy = Files.createDirectories(folder.resolve("copy")).resolve("data");
    one.repository
        .pgBackRest()
        .run(
            List.of(
                "restore",
                "--pg1-path=" + copy,
                "--archive-mode=off",
                "--type=time",
                "--target=" + Formats.time(time),
                "--target-action=promote"));
    new Commands(one.member.settings.binaries())
        .run(
            Duration.ofHours(1),
            List.of(
                "postgres", "--single", "-D", copy.toString(), "--hot_standby=off", "template1"));
    return finish(start);
  }

  private double finish(long start) throws Exception {
    double seconds = (System.nanoTime() - start) / 1e9;
    Durable.deleteTree(folder.resolve("copy"));
    return seconds;
  }
}
