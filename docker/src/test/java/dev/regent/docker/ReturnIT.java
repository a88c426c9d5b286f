package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Status;
import dev.regent.protocol.status.MemberRow;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** A standby that has missed much WAL comes back. */
@OnContainers
@Area("postgres")
final class ReturnIT {
  /** In megabytes. */
  private static final int MISSED = 1100;

  @Test
  void standbyThatMissedAGigabyteStreamsIt(ContainerCluster cluster) {
    Status before = cluster.redundant(REMOTE_APPLY).status();
    Member primary = cluster.primary();
    Member standby = primary.partner();
    RunningWriter run = cluster.write();

    cluster.kill(standby);
    cluster.await("the standby is dropped", now -> now.inSync().isEmpty());
    writeMissed(cluster, primary);
    Instant begin = Instant.now();
    cluster.start(standby);
    Status after = cluster.awaitRedundant();
    Output.measured(
        "standby missed 1.1 GB: from its start until redundant",
        Duration.between(begin, Instant.now()));

    run.finish().assertNothingLost();
    assertThat(after.row(standby.service()).flatMap(MemberRow::copy))
        .as("it streams, and is not cloned")
        .isEqualTo(before.row(standby.service()).flatMap(MemberRow::copy));
    assertThat(cluster.logs().first(standby, begin, "clon|rew")).isEmpty();
  }

  /** The limit of the standby's slot is applied at checkpoints only. */
  private static void writeMissed(ContainerCluster cluster, Member primary) {
    long begin = System.nanoTime();
    cluster.sql(
        primary,
        "select count(pg_logical_emit_message(false, 'missed', repeat('x', 1 << 20)))"
            + " from generate_series(1, %d)".formatted(MISSED));
    cluster.sql(primary, "checkpoint");
    Output.measured("1.1 GB of WAL written", Duration.ofNanos(System.nanoTime() - begin));
  }
}
