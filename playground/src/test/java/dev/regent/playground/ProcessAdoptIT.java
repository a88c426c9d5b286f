package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.cluster.RunningWriter;
import java.nio.file.Files;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An existing primary and its standby are adopted in place. */
@OnPlayground(started = false)
@Area("postgres")
final class ProcessAdoptIT {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessAdoptIT.class);
  private static final String ROWS = "select count(*) from sale";

  @Test
  void runningPrimaryAndItsStandbyBecomeAClusterAndFailOver(ProcessCluster cluster)
      throws Exception {
    Member first = cluster.member("pg-1");
    Member second = cluster.member("pg-2");
    UnmanagedServer primary = new UnmanagedServer(cluster.processes(), first);
    UnmanagedServer standby = new UnmanagedServer(cluster.processes(), second);
    primary.make();
    standby.becomeStandbyOf(primary);
    standby.touch("keepsake");
    primary.start();
    try (SqlSession owner = primary.session()) {
      owner.run("create table sale as select generate_series(1, 1000) as n");
    }

    leavesAlone(first, primary);
    Outcome declined = exec(cluster, first, "adopt");
    assertThat(declined.status()).isOne();
    assertThat(declined.err()).contains("its PostgreSQL is running", "--stop");
    assertThat(exec(cluster, first, "adopt", "--dry-run", "--stop").status()).isZero();
    assertThat(primary.runs()).isTrue();
    assertThat(exec(cluster, first, "adopt", "--stop").status()).isZero();
    assertThat(exec(cluster, second, "adopt").status()).isZero();
    cluster.processes().start();
    Status before = cluster.awaitRedundant();

    assertThat(before.primary()).contains("pg-1");
    assertThat(standby.has("keepsake")).as("no clone took its place").isTrue();
    try (SqlSession owner = primary.session()) {
      assertThat(owner.text(ROWS)).isEqualTo("1000");
      assertThat(owner.text("show work_mem")).isEqualTo("7MB");
    }
    try (RunningWriter writer = cluster.write()) {
      first.kill();
      cluster.await("the former standby serves", now -> now.servedAfter(before));
      writer.awaitWrites();
      first.start();
      cluster.awaitRedundant();
      writer.finish().assertNothingLost();
    }
    try (SqlSession owner = standby.session()) {
      assertThat(owner.text(ROWS)).isEqualTo("1000");
    }
  }

  /** S13: a node that is started by mistake touches neither its processes nor its clients. */
  private static void leavesAlone(Member member, UnmanagedServer former) throws Exception {
    member.start();
    new Await().until("the member exits", Duration.ofMinutes(3), () -> !member.runs());
    assertThat(member.runs()).isFalse();
    assertThat(Files.readString(member.log()))
        .contains("a PostgreSQL that Regent did not start is running in");
    assertThat(former.runs()).isTrue();
  }

  private static Outcome exec(ProcessCluster cluster, Member member, String... words)
      throws Exception {
    Outcome outcome = new Operator(cluster.processes(), member.name()).exec(words);
    LOG.info("{}: {}", member.name(), outcome);
    return outcome;
  }
}
