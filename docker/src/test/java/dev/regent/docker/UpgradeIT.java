package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.WriterReport;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The package manager replaces PostgreSQL's files under running servers. */
@OnContainers
@Area("upgrade")
final class UpgradeIT {
  /** Replaces the files like a package manager, while running processes keep the old ones open. */
  private static final String REPLACE =
      "used=$(readlink /usr/local/lib/postgresql) && cp -a $used /new && rm -r $used && mv /new $used";

  private static final String PROGRAM =
      "readlink /proc/$(head -n 1 /var/lib/regent/data/postmaster.pid)/exe";

  @Test
  void aMinorUpgradeCausesNoFailoverAndTakesEffectAfterARestart(ContainerCluster cluster) {
    Status before = cluster.redundant(CommitLevel.REMOTE_APPLY).status();
    Member primary = cluster.primary();
    RunningWriter run = cluster.write();

    cluster.asRoot(primary.partner(), REPLACE);
    cluster.asRoot(primary, REPLACE);
    cluster.never("it is replaced", Duration.ofSeconds(5), now -> now.epoch() > before.epoch());
    run.awaitWrites();
    assertThat(cluster.exec(Member.ARBITER, "regent", "restart").output())
        .isEqualTo(
            "%1$s: PostgreSQL restarted%n%2$s: PostgreSQL restarted; %1$s is now primary%n"
                .formatted(primary.partner(), primary));
    for (Member each : List.of(primary.partner(), primary)) {
      assertThat(cluster.exec(each, "sh", "-c", PROGRAM).output().strip())
          .endsWith("/bin/postgres");
    }
    run.awaitWrites();
    cluster.awaitRedundant();

    WriterReport report = run.finish().assertNothingLost();
    Output.measured("PostgreSQL restarted on both: outage", report.outage());
  }
}
