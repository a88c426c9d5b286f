package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.testing.Area;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Small WAL limits and a slow transfer stand for a large database. During one clone, clients write
 * several times as much WAL as the primary keeps for a member.
 */
@OnPlayground(patient = true, started = false)
@Area("large-database")
final class BusyCloneIT {
  private static final String SETTINGS =
      """
      regent.postgres.clone-limit = 3
      regent.postgres.settings {
        wal_keep_size = 8MB, min_wal_size = 8MB, max_wal_size = 16MB, max_slot_wal_keep_size = 24MB
      }
      """;

  private static void awaitPhase(ProcessCluster cluster, Member member, String pattern) {
    cluster.await(
        "the phase is " + pattern,
        now -> now.row(member.name()).filter(row -> row.phase().matches(pattern)).isPresent());
  }

  private static long completeClones(Member member) throws IOException {
    return Pattern.compile("cloned \\d+ MB")
        .matcher(Files.readString(member.log()))
        .results()
        .count();
  }

  /** Writes about 2 MB of WAL per second. */
  private static void write(ProcessCluster cluster, Member primary, AtomicBoolean isDone) {
    while (!isDone.get()) {
      cluster.sql(
          primary,
          "set synchronous_commit = local; select pg_sleep(0.5),"
              + " pg_logical_emit_message(true, '', repeat('x', 1048576))");
    }
  }

  @Test
  void aCloneShowsItsProgressCanBeCancelledAndCompletesWhileClientsWrite(ProcessCluster cluster)
      throws Exception {
    cluster.configure(SETTINGS);
    cluster.processes().start();
    cluster.awaitRedundant();
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    cluster.sql(
        primary,
        "create table t with (fillfactor = 10) as select n, repeat('x', 700) from generate_series(1, 5000) n");
    Operator operator = new Operator(cluster.processes(), "arbiter");
    String[] reinit = {"reinit", standby.name(), "--force", "--yes", "--timeout=1"};
    String progress = "cloning: \\d+ of \\d+ MB \\(\\d+ %\\), about .* left";

    operator.exec(reinit);
    awaitPhase(cluster, standby, progress);
    cluster.run("reinit %s --cancel".formatted(standby.name()));
    cluster.awaitRedundant();
    assertThat(completeClones(standby)).as("only the first clone").isEqualTo(1);

    AtomicBoolean isDone = new AtomicBoolean();
    CompletableFuture<Void> writes =
        CompletableFuture.runAsync(() -> write(cluster, primary, isDone));
    try {
      operator.exec(reinit);
      awaitPhase(cluster, standby, progress);
      cluster.awaitRedundant();
    } finally {
      isDone.set(true);
    }
    writes.join();
    assertThat(standby.log())
        .content()
        .contains("continuing the interrupted clone")
        .containsOnlyOnce("cloning failed");
    assertThat(completeClones(standby)).isEqualTo(2);
    cluster.await(
        "the old data is deleted", now -> Files.notExists(cluster.file(standby, "data.kept")));
  }
}
