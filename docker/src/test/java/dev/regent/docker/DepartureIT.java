package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static dev.regent.docker.Member.ARBITER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Members that are down for a long time, or permanently. */
@OnContainers
@Order(Order.DEFAULT + 5) // It needs clusters of its own.
@Area("reconfiguration")
final class DepartureIT {
  private static final Duration GONE = Duration.ofSeconds(4);
  private static final int NOT_CONFIRMED = 2;

  /** The arbiter and then the standby are lost. The lone primary then crashes and recovers. */
  @Test
  void theLastMemberKeepsServingAfterTheOthersFailOneByOne(ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY, GONE);
    Member last = cluster.primary();
    RunningWriter run = cluster.write();

    cluster.kill(ARBITER);
    cluster.await(last + " counts alone", now -> now.witnesses().equals(Set.of(last.service())));
    cluster.kill(last.partner());
    run.awaitWrites();
    cluster.kill(last);
    cluster.start(last);
    run.awaitWrites();
    cluster.start(last.partner(), ARBITER);
    awaitEverybody(cluster);
    run.awaitWrites();

    run.finish().assertNothingLost();
    assertThat(cluster.primary()).isEqualTo(last);
  }

  /**
   * The primary and the arbiter are lost. The standby is promoted by force once an operator
   * confirms that they are off.
   */
  @Test
  void withoutAMajorityTheStandbyIsPromotedByForceAndTheOthersRejoin(ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY, GONE);
    Member old = cluster.primary();
    Member successor = old.partner();
    RunningWriter run = cluster.write();

    cluster.kill(ARBITER, old);
    cluster.never("without a majority", GONE, now -> now.serves(successor.service()));
    Program.Result asked =
        cluster.tryExec(successor, "regent", "promote", "--accept-data-loss", successor.service());
    assertThat(asked.status()).as(asked.output()).isEqualTo(NOT_CONFIRMED);
    String off = ARBITER.service() + "," + old.service();
    String told =
        cluster
            .exec(
                successor,
                "regent",
                "promote",
                "--accept-data-loss",
                successor.service(),
                "--off",
                off)
            .output();
    run.awaitWrites();
    cluster.start(old, ARBITER);
    awaitEverybody(cluster);
    run.awaitWrites();

    run.finish().assertNothingLost();
    assertThat(told)
        .contains(
            "lacks no acknowledged commit", successor + " is now primary and accepts clients");
    assertThat(cluster.primary()).isEqualTo(successor);
  }

  private static void awaitEverybody(ContainerCluster cluster) {
    cluster.awaitRedundant();
    cluster.await(
        "everybody counts", now -> now.witnesses().size() == Profile.NONE.members().size());
  }
}
