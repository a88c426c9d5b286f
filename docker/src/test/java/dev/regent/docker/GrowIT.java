package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static dev.regent.docker.Member.ARBITER;
import static dev.regent.docker.Member.ARBITER_NEW;
import static dev.regent.docker.Member.PG_SLAVE_NEW;
import static dev.regent.docker.Profile.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.WriterReport;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * Two data members become three, and members are removed, while clients write and no other member
 * is restarted.
 */
@OnContainers
@Order(Order.DEFAULT + 4) // Other tests cannot reuse the cluster that it leaves.
@Area("reconfiguration")
final class GrowIT {
  @Test
  void membersAreAddedAndRemovedUnderLoadWithoutLosingACommit(ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    Member old = cluster.primary();
    RunningWriter run = cluster.write();

    cluster.kill(old.partner());
    cluster.grow(QUORUM);
    add(cluster, ARBITER_NEW, "arbiter");
    add(cluster, PG_SLAVE_NEW, "data");
    cluster.await(
        "it does not wait for the dead one", now -> now.inSync().contains(PG_SLAVE_NEW.service()));
    cluster.start(old.partner());
    Status grown = cluster.awaitRedundant();
    assertThat(grown.inSync()).contains(PG_SLAVE_NEW.service()).hasSize(2);
    WriterReport growing = run.finish().assertNothingLost();
    Output.measured("two databases become three: outage", growing.outage());
    assertThat(cluster.primary()).isEqualTo(old);

    RunningWriter next = cluster.write();
    cluster.kill(old);
    next.awaitWrites();
    cluster.exec(ARBITER, "regent", "remove", old.service());
    assertThat(cluster.status().witnesses()).doesNotContain(old.service()).hasSize(4);

    cluster.start(old);
    add(cluster, old, "data");
    cluster.awaitRedundant();
    next.finish().assertNothingLost();
  }

  private static void add(ContainerCluster cluster, Member member, String role) {
    cluster.exec(
        ARBITER, "regent", "add", member.service(), "--host", member.address(), "--role", role);
  }
}
