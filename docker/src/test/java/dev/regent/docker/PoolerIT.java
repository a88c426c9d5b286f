package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.Timed;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.TestCluster;
import dev.regent.testing.cluster.WriterReport;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests what applications behind {@code regent pooler} notice of switchovers and failovers. */
@OnContainers
@Area("clients")
final class PoolerIT {
  private static final String SERVICE = "pooler";
  private static final String ADDRESS = "pooler:6432";

  /** {@code -Dswitchovers=100} runs a hundred in a row. */
  private static final int SWITCHOVERS = Integer.getInteger("switchovers", 3);

  /** At most ten, because the writer's report lists only ten outages. */
  private static final int KILLS = Integer.getInteger("kills", 1);

  /** On an idle machine the wait is less than a second. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(3);

  /** A setting with its default value. The container is still replaced, as for a new image. */
  private static final Map<String, String> NOTHING_NEW = Map.of("timing.handover", "20s");

  /**
   * All members share this machine's CPUs, so a starting node can pause the primary's node for a
   * second. With the default lease, that is a fault of its own, which resets sessions.
   */
  private static final String LONGER_LEASE = "regent.timing.lease = 3s\n";

  private static final String PAUSE_AND_KILL =
      "psql -h /run/postgresql -p 6432 -U pgbouncer -d pgbouncer -Xc pause; kill -KILL $(pidof java)";

  @Test
  @Area(Area.VERIFY)
  void noWriteThroughThePoolerFailsDuringASwitchover(ContainerCluster cluster) {
    RunningWriter run = writeWithLongerLease(cluster);

    cluster.exec(Member.ARBITER, "regent", "switchover");

    finishWithoutErrors(run);
  }

  private static WriterReport finishWithoutErrors(RunningWriter run) {
    WriterReport report = run.finish().assertNothingLost();
    assertThat(report.errors())
        .as(
            "failed or unknown writes: %s%n%s",
            report.json(), run.log().lines().filter(line -> line.contains("lost primary")).toList())
        .isZero();
    return report;
  }

  private static RunningWriter writeWithLongerLease(ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    cluster.preventReuse(); // Later tests have the default lease.
    ConfigurationFile.add(LONGER_LEASE);
    cluster.exec(Member.ARBITER, "regent", "reload");
    cluster.awaitReconnection(cluster.primary().partner(), 7000);
    cluster.startBeside(SERVICE, SERVICE);
    return cluster.writeTo(ADDRESS);
  }

  @Test
  @Timed
  void noWriteThroughThePoolerFailsDuringPlannedChanges(ContainerCluster cluster) {
    RunningWriter run = writeWithLongerLease(cluster);

    for (int i = 0; i < SWITCHOVERS; i++) {
      cluster.exec(Member.ARBITER, "regent", "switchover");
      run.awaitWrites();
      cluster.awaitRedundant();
    }
    Member stopped = cluster.primary();
    cluster.stop(stopped);
    run.awaitWrites();
    cluster.start(stopped);
    cluster.awaitRedundant();
    cluster.exec(Member.ARBITER, "regent", "restart");
    cluster.awaitRedundant();
    cluster.renew(cluster.primary(), NOTHING_NEW);

    Output.measured(
        SWITCHOVERS + 3 + " planned changes through the pooler: longest wait",
        finishWithoutErrors(run).outage(),
        LONGEST_WAIT);
  }

  /** A client whose driver knows both databases runs at the same time, for comparison. */
  @Test
  void pooledClientsContinueOnTheNewPrimaryAfterAKill(ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    cluster.startBeside(SERVICE, SERVICE);
    RunningWriter pooled = cluster.writeTo(ADDRESS);
    RunningWriter direct = cluster.write();

    for (int i = 0; i < KILLS; i++) {
      Member old = cluster.primary();
      cluster.kill(old);
      cluster.await("another primary", now -> now.primary().filter(now::serves).isPresent());
      pooled.awaitWrites();
      direct.awaitWrites();
      cluster.start(old);
      cluster.awaitRedundant();
    }

    measure("direct", direct.finish().assertNothingLost());
    measure("through the pooler", pooled.finish().assertNothingLost());
  }

  @Test
  void theProxyFollowsASwitchover(ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    cluster.startBeside("proxy", "proxy");
    RunningWriter run = cluster.writeTo("proxy:6433");

    cluster.exec(Member.ARBITER, "regent", "switchover");
    run.awaitWrites();
    cluster.awaitRedundant();

    run.finish().assertNothingLost();
  }

  private static void measure(String way, WriterReport report) {
    report
        .longestOutages(KILLS)
        .forEach(outage -> Output.measured("primary killed, " + way + ": outage", outage));
  }

  /** Regent's pooler process dies while clients are paused, and its successor resumes them. */
  @Test
  void aPoolerThatIsKilledWhilePausedDoesNotStayPaused(ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    cluster.startBeside(SERVICE, SERVICE);
    RunningWriter run = cluster.writeTo(ADDRESS);
    String restarts = restarts();

    // The exit status says nothing, because the shell dies with its container.
    Program.Result result = cluster.execBeside(SERVICE, SERVICE, "", "sh", "-ec", PAUSE_AND_KILL);

    assertThat(result.output()).as("%s", result).startsWith("PAUSE");
    new Await()
        .until("the pooler restarts", TestCluster.TIMEOUT, () -> !restarts().equals(restarts));
    run.finish().assertNothingLost();
  }

  private static String restarts() {
    return Program.docker("inspect", "--format", "{{.RestartCount}}", Compose.container(SERVICE));
  }
}
