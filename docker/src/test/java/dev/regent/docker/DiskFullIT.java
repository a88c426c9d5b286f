package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static dev.regent.docker.Member.ARBITER;
import static dev.regent.docker.Member.PG_MASTER;
import static dev.regent.docker.Member.PG_SLAVE;
import static dev.regent.docker.Profile.SMALL_DISK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Status;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.WriterReport;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Fills the disk that holds a member's data and witness record, first on a standby. */
@OnContainers
@Order(Order.DEFAULT + 5) // It needs clusters of its own.
@Area("failover")
final class DiskFullIT {
  /** In megabytes. This is several WAL segments, and the last one does not fit. */
  private static final int MORE = 100;

  @Test
  void aStandbyWithAFullDiskRejoinsAndAPrimaryWithAFullDiskHandsOver(ContainerCluster cluster) {
    cluster.fresh(SMALL_DISK, REMOTE_APPLY);
    Status before = cluster.status();
    RunningWriter run = cluster.write();

    fill(cluster);
    cluster.sql(
        PG_MASTER,
        "select count(pg_logical_emit_message(false, 'more', repeat('x', 1 << 20)))"
            + " from generate_series(1, %d)".formatted(MORE));
    cluster.await("the standby is dropped", now -> now.inSync().isEmpty());
    run.awaitWrites();
    cluster.await(
        "the status says what ails it",
        now ->
            now.row(PG_SLAVE.service())
                .flatMap(MemberRow::trouble)
                .filter(trouble -> trouble.contains("disk almost full"))
                .isPresent());
    cluster.awaitFirstProblem(ProblemCode.DISK_ALMOST_FULL, PG_SLAVE);

    Instant begin = Instant.now();
    cluster.exec(PG_SLAVE, "rm", "ballast");
    Status after = cluster.awaitRedundant();
    Output.measured(
        "standby's disk full: from room until redundant", Duration.between(begin, Instant.now()));

    WriterReport report = run.finish().assertNothingLost();
    Output.measured("standby's disk full: outage", report.outage());
    assertThat(after.primary()).contains(PG_MASTER.service());
    assertThat(after.epoch()).isEqualTo(before.epoch());
    assertThat(after.row(PG_SLAVE.service()).flatMap(MemberRow::copy))
        .as("it streams, and is not cloned")
        .isEqualTo(before.row(PG_SLAVE.service()).flatMap(MemberRow::copy));
    assertThat(cluster.sql(PG_MASTER, "select count(*) from pg_replication_slots where active"))
        .as("the standby has its slot back")
        .isEqualTo("1");
    primarysDiskFullTheStandbyWithRoomTakesOver(cluster);
  }

  private static void primarysDiskFullTheStandbyWithRoomTakesOver(ContainerCluster cluster) {
    cluster.exec(ARBITER, "regent", "switchover");
    cluster.awaitRedundant();
    RunningWriter run = cluster.write();
    fill(cluster);
    cluster.await("who has room takes over", now -> now.serves(PG_MASTER.service()));
    WriterReport report = run.finish().assertNothingLost();
    Output.measured("primary's disk full: outage", report.outage());
    cluster.awaitFirstProblem(ProblemCode.DISK_ALMOST_FULL, PG_SLAVE);
  }

  private static void fill(ContainerCluster cluster) {
    cluster.exec(PG_SLAVE, "sh", "-c", "cat /dev/zero >ballast 2>/dev/null || test -s ballast");
  }
}
