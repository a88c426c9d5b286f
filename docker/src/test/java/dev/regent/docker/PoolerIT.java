package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import dev.regent.testing.Timed;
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
  @Area(Area.CORE)
  void noWriteThroughThePoolerFailsDuringASwitchover(Cluster cluster) {
    RunningWriter run = writeWithLongerLease(cluster);

    cluster.exec(Member.ARBITER, "regent", "switchover");

    finishWithoutErrors(run);
  }

  private static Report finishWithoutErrors(RunningWriter run) {
    Report report = run.finish().assertNothingLost();
    assertThat(report.errors())
        .as("failed or unknown writes: %s%n%s", report.json(), run.alarms())
        .isZero();
    return report;
  }

  private static RunningWriter writeWithLongerLease(Cluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    cluster.spoil(); // Later tests have the default lease.
    ConfigurationFile.add(LONGER_LEASE);
    cluster.exec(Member.ARBITER, "regent", "reload");
    cluster.awaitReconnection(cluster.primary().partner(), 7000);
    cluster.startBeside(SERVICE, SERVICE);
    return cluster.write().through(ADDRESS).start();
  }

  @Test
  @Timed
  void noWriteThroughThePoolerFailsDuringPlannedChanges(Cluster cluster) {
    RunningWriter run = writeWithLongerLease(cluster);

    for (int i = 0; i < SWITCHOVERS; i++) {
      cluster.exec(Member.ARBITER, "regent", "switchover");
      run.goesOn();
      cluster.awaitRedundant();
    }
    Member stopped = cluster.primary();
    cluster.stop(stopped);
    run.goesOn();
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
  void pooledClientsContinueOnTheNewPrimaryAfterAKill(Cluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    cluster.startBeside(SERVICE, SERVICE);
    RunningWriter pooled = cluster.write().through(ADDRESS).start();
    RunningWriter direct = cluster.write().start();

    for (int i = 0; i < KILLS; i++) {
      Member old = cluster.primary();
      cluster.kill(old);
      cluster.await("another primary", now -> now.primary().filter(now::serves).isPresent());
      pooled.goesOn();
      direct.goesOn();
      cluster.start(old);
      cluster.awaitRedundant();
    }

    measure("direct", direct.finish().assertNothingLost());
    measure("through the pooler", pooled.finish().assertNothingLost());
  }

  @Test
  void theProxyFollowsASwitchover(Cluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    cluster.startBeside("proxy", "proxy");
    RunningWriter run = cluster.write().through("proxy:6433").start();

    cluster.exec(Member.ARBITER, "regent", "switchover");
    run.goesOn();
    cluster.awaitRedundant();

    run.finish().assertNothingLost();
  }

  private static void measure(String way, Report report) {
    report
        .longestOutages(KILLS)
        .forEach(outage -> Output.measured("primary killed, " + way + ": outage", outage));
  }

  /** Regent's pooler process dies while clients are paused, and its successor resumes them. */
  @Test
  void aPoolerThatIsKilledWhilePausedDoesNotStayPaused(Cluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    cluster.startBeside(SERVICE, SERVICE);
    RunningWriter run = cluster.write().through(ADDRESS).start();
    String restarts = restarts();

    // The exit status says nothing, because the shell dies with its container.
    Program.Result result = cluster.execBeside(SERVICE, SERVICE, "", "sh", "-ec", PAUSE_AND_KILL);

    assertThat(result.output()).as("%s", result).startsWith("PAUSE");
    cluster
        .waiting()
        .until("the pooler restarts", Cluster.TIMEOUT, () -> !restarts().equals(restarts));
    run.finish().assertNothingLost();
  }

  private static String restarts() {
    return Program.docker("inspect", "--format", "{{.RestartCount}}", Compose.container(SERVICE));
  }
}
