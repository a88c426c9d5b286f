package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A primary whose node is slow keeps its role and its sessions, with the default settings. {@code
 * stalls.count} sets how often each stall is repeated.
 */
@OnContainers
@Area("failover")
final class StallIT {
  private static final int COUNT = Integer.getInteger("stalls.count", 1);

  private static final String TEN_DOCTORS =
      "for i in $(seq 10); do REGENT_JAVA_OPTIONS=-Xmx64m regent doctor & done; wait";

  @Test
  void aStallOfUpToFourSecondsEndsNoSession(Cluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    forEachStall(cluster, () -> {});
  }

  @Test
  void aStallJustAfterAnElectionEndsNoSession(Cluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    forEachStall(
        cluster, () -> cluster.exec(Member.ARBITER, "regent", "switchover", "--warm-up", "0"));
  }

  @Test
  void aStallJustAfterTheStandbysRestartEndsNoSession(Cluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    forEachStall(cluster, () -> restart(cluster, cluster.primary().partner()));
  }

  @Test
  void tenDoctorsOnANodeThatHasJustStartedCauseNoFailover(Cluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    for (int run = 0; run < COUNT; run++) {
      Member restarted = cluster.primary().partner();
      restart(cluster, restarted);
      cluster.awaitRedundant();
      cluster.exec(restarted, "regent", "switchover", "--warm-up", "0");
      long epoch = cluster.awaitRedundant().epoch();

      cluster.exec(restarted, "sh", "-c", TEN_DOCTORS);

      assertThat(cluster.awaitRedundant().epoch()).isEqualTo(epoch);
    }
  }

  @Test
  void onlyTheNodeHasPriority(Cluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    String nice = "for p in $(pidof $0); do cut -d ' ' -f 19 /proc/$p/stat; done | sort -u";
    assertThat(List.of("java", "postgres"))
        .map(name -> cluster.exec(cluster.primary(), "sh", "-c", nice, name).output())
        .map(String::strip)
        .containsExactly("-15", "0");
  }

  private static void forEachStall(Cluster cluster, Runnable before) {
    for (int run = 0; run < 4 * COUNT; run++) {
      int seconds = 4 - run / COUNT; // The long ones come first, before the lease has adapted.
      before.run();
      Status status = cluster.awaitRedundant();
      Member primary = status.primary().orElseThrow();

      cluster.exec(primary, "sh", "-c", stall(primary, seconds));

      assertThat(cluster.awaitRedundant().epoch())
          .as("after %d s", seconds)
          .isEqualTo(status.epoch());
    }
  }

  /** Stops the node in the middle of a transaction, which must commit afterwards. */
  private static String stall(Member primary, int seconds) {
    return """
      PGPASSWORD=$(cat /run/regent/secrets/app) psql -h %s -U app -Xq -v ON_ERROR_STOP=1 <<'END'
      begin; create temporary table stalled ();
      \\! kill -STOP $(pidof java); sleep %d; kill -CONT $(pidof java)
      commit;
      END"""
        .formatted(primary.address(), seconds);
  }

  private static void restart(Cluster cluster, Member member) {
    cluster.stop(member);
    cluster.start(member);
  }
}
