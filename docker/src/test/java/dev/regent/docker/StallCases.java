package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Status;
import dev.regent.testing.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A primary whose node is slow keeps its role and its sessions, with the default settings. {@code
 * stalls.count} sets how often each stall is repeated.
 */
abstract class StallCases<M> {
  private static final int COUNT = Integer.getInteger("stalls.count", 1);
  private static final String SWITCHOVER = "switchover --warm-up 0";
  private static final String TEN_DOCTORS =
      "for i in $(seq 10); do REGENT_JAVA_OPTIONS=-Xmx64m regent doctor | tail -n 1 & done; wait";

  abstract TestCluster<M> cluster();

  /** Runs a script on the member. The script must succeed. */
  abstract String shell(M member, String script);

  abstract String address(M member);

  abstract String passwordFile();

  @Test
  void aStallOfUpToFourSecondsEndsNoSession() {
    forEachStall(() -> {});
  }

  @Test
  void aStallJustAfterAnElectionEndsNoSession() {
    forEachStall(() -> cluster().run(SWITCHOVER));
  }

  @Test
  void aStallJustAfterTheStandbysRestartEndsNoSession() {
    forEachStall(this::restartStandby);
  }

  @Test
  void tenDoctorsOnANodeThatHasJustStartedCauseNoFailover() {
    for (int run = 0; run < 2 * COUNT; run++) {
      restartStandby();
      cluster().run(SWITCHOVER);
      long epoch = cluster().awaitRedundant().epoch();

      assertThat(shell(cluster().primary(), TEN_DOCTORS)).hasLineCount(10);

      assertThat(cluster().awaitRedundant().epoch()).isEqualTo(epoch);
    }
  }

  @Test
  void thePrimaryThatServesAfterAPowerCutOfTheSiteIsNotReplaced() {
    List<M> members =
        List.of(cluster().member("arbiter"), cluster().primary(), cluster().standby());
    cluster().sql(cluster().primary(), "create table before_power_cut as select 1");
    members.forEach(cluster()::kill);

    members.forEach(cluster()::start);

    long epoch = cluster().await("a primary serves clients", Status::served).epoch();
    cluster().awaitRedundant();
    cluster().never("a failover", Duration.ofSeconds(15), now -> now.epoch() > epoch);
    assertThat(cluster().sql(cluster().standby(), "table before_power_cut")).isEqualTo("1");
  }

  @Test
  void onlyTheNodeHasPriority() {
    String nice = "for p in $(pidof $1); do cut -d ' ' -f 19 /proc/$p/stat; done | sort -u";
    assertThat(List.of("java", "postgres"))
        .map(name -> shell(cluster().primary(), "set " + name + "; " + nice).strip())
        .containsExactly("-15", "0");
  }

  private void forEachStall(Runnable before) {
    for (int run = 0; run < 4 * COUNT; run++) {
      int seconds = 4 - run / COUNT; // The long ones come first, before the lease has adapted.
      before.run();
      long epoch = cluster().awaitRedundant().epoch();
      M primary = cluster().primary();

      shell(primary, stall(primary, seconds));

      assertThat(cluster().awaitRedundant().epoch()).as("after %d s", seconds).isEqualTo(epoch);
    }
  }

  private void restartStandby() {
    M standby = cluster().standby();
    cluster().stop(standby);
    cluster().start(standby);
    cluster().awaitRedundant();
  }

  /** Stops the node in the middle of a transaction, which must commit afterwards. */
  private String stall(M primary, int seconds) {
    return """
      PGPASSWORD=$(cat %s) psql -h %s -U app -Xq -v ON_ERROR_STOP=1 <<'END'
      begin; create temporary table stalled ();
      \\! kill -STOP $(pidof java); sleep %d; kill -CONT $(pidof java)
      \\if :SHELL_ERROR
      the node was not stopped;
      \\endif
      commit;
      END"""
        .formatted(passwordFile(), address(primary), seconds);
  }
}
