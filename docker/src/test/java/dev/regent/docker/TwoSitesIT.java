package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static dev.regent.docker.Member.ARBITER;
import static dev.regent.docker.Member.PG_MASTER;
import static dev.regent.docker.Member.PG_SLAVE;
import static dev.regent.docker.Member.PG_SLAVE_NEW;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Status;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.TestCluster;
import dev.regent.testing.cluster.WriterReport;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests a disaster recovery site as the manual sets it up and uses it, behind a network link with
 * 20 ms of latency each way and 1 % packet loss.
 */
@OnContainers
@Area("networks")
final class TwoSitesIT {
  private static final TypedPage PAGE =
      TypedPage.read(Path.of("../docs/backup/disaster-recovery.md"));

  private static final Pattern FOLLOWS =
      Pattern.compile("site b: pg-slave-new follows, \\S+ behind");

  private static final Member[] HERE = {PG_MASTER, PG_SLAVE, ARBITER};
  private static final Member THERE = PG_SLAVE_NEW;

  @Test
  void theClusterSurvivesTheLossAndReturnOfEachSite(ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY).addSite();
    exec(cluster, PAGE.lines("Add a remote standby"));
    assertThat(cluster.status().witnesses()).map(Member::named).containsExactlyInAnyOrder(HERE);
    assertThat(cluster.status().inSync()).doesNotContain(THERE.service());
    cluster.await(
        "its lag is known",
        now -> now.row(THERE.service()).flatMap(MemberRow::lagBytes).isPresent());
    for (String command : List.of("status", "doctor")) {
      new Await()
          .until(
              "regent %s names the lag".formatted(command),
              TestCluster.TIMEOUT,
              () -> FOLLOWS.matcher(cluster.tryExec(ARBITER, "regent", command).output()).find());
    }

    theOtherSiteDiesAndNobodyNotices(cluster);
    aPlannedChangeThereAndBackAndAFailoverHereLoseNothing(cluster);
    thisSiteDiesAndTheOtherOneServes(cluster);
    itComesBackServesNobodyAndTakesOverAgain(cluster);

    cluster.exec(ARBITER, "regent", "remove", THERE.service());
    cluster.removeSite();
  }

  private static void theOtherSiteDiesAndNobodyNotices(ContainerCluster cluster) {
    Status before = cluster.status();
    RunningWriter run = cluster.write();
    cluster.kill(THERE);
    run.awaitWrites();
    cluster.start(THERE);
    Status after = cluster.await("it follows again", now -> follows(now, THERE));
    WriterReport report = run.finish().assertNothingLost();
    Output.measured("a copy in another site dies and returns: outage", report.outage());
    assertThat(after.epoch()).as("nobody is elected").isEqualTo(before.epoch());
    assertThat(after.inSync()).as("who confirms commits").isEqualTo(before.inSync());
  }

  private static void aPlannedChangeThereAndBackAndAFailoverHereLoseNothing(
      ContainerCluster cluster) {
    RunningWriter run = cluster.write();
    List<String> lines = PAGE.lines("Planned site switchover").lines().toList();
    assertThat(lines).hasSize(2);
    assertThat(exec(cluster, lines.getFirst())).contains("the old site may be switched off now");
    assertThat(cluster.status().witnesses()).containsExactly(THERE.service());
    run.awaitWrites();
    exec(cluster, lines.getLast());
    run.awaitWrites();
    cluster.await("a failover is possible", now -> now.inSync().contains(PG_SLAVE.service()));
    cluster.kill(PG_MASTER); // The other site follows the member that takes over in this site.
    run.awaitWrites();
    cluster.start(PG_MASTER);
    WriterReport report = run.finish().assertNothingLost();
    assertThat(report.firstAcknowledgedBy(THERE.writerAddress())).isPresent();
    Output.measured(
        "planned change to another site, back, and a failover: outage", report.outage());
    cluster.await("both follow", now -> now.inSync().size() == 1 && follows(now, THERE));
  }

  private static void thisSiteDiesAndTheOtherOneServes(ContainerCluster cluster) {
    RunningWriter run = cluster.write();
    cluster.network().cut(THERE, HERE);
    run.awaitWrites(); // What is written now does not leave this site.
    cluster.kill(HERE);
    cluster.network().heal(THERE);
    // All three members explain the lost quorum, so they are listed in their configured order.
    cluster.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, PG_MASTER);

    Instant begin = Instant.now();
    assertThat(
            cluster.type(
                Output.folder("site"), PAGE.lines("Site failover"), "pg-master pg-slave arbiter\n"))
        .containsPattern(
            "(amount is unknown|bytes are missing); this copy was last known to be up to date \\d+\\.\\d s ago")
        .contains("the last contact with the primary was")
        .contains("pg-slave-new has replayed the WAL that it could fetch")
        .contains("pg-slave-new is now primary and accepts clients");
    Output.measured(
        "from an order until another site serves", Duration.between(begin, Instant.now()));
    assertThat(run.finish().json().path("lost").asLong()).as("rows that never left").isPositive();
  }

  private static void itComesBackServesNobodyAndTakesOverAgain(ContainerCluster cluster) {
    RunningWriter run = cluster.write();
    Instant begin = Instant.now();
    exec(cluster, PAGE.lines("Restart the lost site"));
    cluster.await(
        "both have set the rows that never left aside, and follow",
        now ->
            Stream.of(PG_MASTER, PG_SLAVE)
                .allMatch(it -> now.keepsData(it.service()) && follows(now, it)));
    for (String line : PAGE.lines("Failback").lines().toList()) {
      exec(cluster, line);
      run.awaitWrites();
    }
    Output.measured(
        "from the return of a site until it serves", Duration.between(begin, Instant.now()));
    WriterReport report =
        run.finish()
            .assertNothingLost()
            .assertOneAfterTheOther(THERE.writerAddress(), PG_MASTER.writerAddress());
    assertThat(report.firstAcknowledgedBy(PG_SLAVE.writerAddress())).isEmpty();
  }

  private static boolean follows(Status now, Member member) {
    return now.row(member.service())
        .filter(MemberRow::isStandby)
        .filter(MemberRow::ready)
        .isPresent();
  }

  private static String exec(ContainerCluster cluster, String lines) {
    return cluster.type(Output.folder("site"), lines, "");
  }
}
