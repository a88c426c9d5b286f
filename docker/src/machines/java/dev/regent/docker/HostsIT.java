package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Status;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.cluster.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** One member in a container on each of three hosts, as {@code docs/install/docker.md} says. */
@OnContainers
@Order(Order.DEFAULT + 6) // The shared cluster is no longer needed.
@Area("networks")
final class HostsIT {
  private static final Host FIRST = new Host("pg-1", 1);
  private static final Host SECOND = new Host("pg-2", 2);
  private static final Host ARBITER = new Host("arbiter", 3);
  private static final List<Host> ALL = List.of(FIRST, SECOND, ARBITER);
  private static final TypedPage PAGE = TypedPage.read(Path.of("../docs/install/docker.md"));

  /** The options that the manual gives for a second cluster. */
  private static final String OTHER_PORTS = "setup --ports 8355,8356,8626,5433 --data";

  private final Await await = new Await();
  private final MemberClient<ClusterStatus> client = MemberClient.forStatus(Duration.ofSeconds(3));

  @Test
  void aMemberOnEachHostFailsOverBesideAnotherCluster(ContainerCluster cluster) {
    cluster.down();
    Host.makeAll(ALL, cluster.image());
    List<Host> second = ALL.stream().map(each -> each.in("second", 8626)).toList();
    try {
      ALL.forEach(Host::addDockersFirewallRules);
      PAGE.type("One container per host", HostsIT::type);
      await(ALL, "pg-2 is in sync", now -> now.serves("pg-1") && now.canTakeOver("pg-2"));
      assertThat(ARBITER.type("docker compose exec member regent doctor"))
          .startsWith("No problems found");

      PAGE.type(
          "One container per host",
          (host, lines) -> named(second, host).type(lines.replace("setup --data", OTHER_PORTS)));
      await(second, "pg-2 is in sync", now -> now.serves("pg-1") && now.canTakeOver("pg-2"));

      assertThat(FIRST.letsClientsIn()).isTrue();
      // PostgreSQL keeps running.
      FIRST.type("docker compose exec member sh -c 'kill -STOP $(pidof java)'");
      await(ALL, "pg-2 serves", now -> now.serves("pg-2"));
      assertThat(FIRST.letsClientsIn()).as("past the fence").isFalse();
      FIRST.type("docker compose kill");
      assertThat(status(second).serves("pg-1")).as("the other cluster goes on").isTrue();
      FIRST.type("docker compose up --detach");
      await(ALL, "pg-1 is in sync", now -> now.serves("pg-2") && now.canTakeOver("pg-1"));
      assertThat(named(second, "arbiter").type("docker compose exec member regent doctor"))
          .startsWith("No problems found");
    } finally {
      second.forEach(Host::leave);
      Host.removeAll(ALL);
    }
  }

  private static void type(String host, String lines) {
    if (host.equals(ARBITER.name())) {
      assertNobodyJoinsWhomOthersDoNotReach();
    }
    named(ALL, host).type(lines);
  }

  private static Host named(List<Host> all, String name) {
    return all.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
  }

  /** pg-2 is already running. */
  private static void assertNobodyJoinsWhomOthersDoNotReach() {
    ARBITER.nft(
        "add table inet other; add chain inet other in { type filter hook input priority 0; };"
            + " add rule inet other in tcp dport 7355 drop");
    assertThat(ARBITER.tryToType("docker compose run --rm setup --join arbiter.bundle").errors())
        .contains("pg-2 (10.0.7.2) cannot reach this machine on port 7355: open the port");
    ARBITER.nft("delete table inet other");
  }

  private void await(List<Host> members, String what, Predicate<Status> so) {
    await.until(what, TestCluster.TIMEOUT, () -> so.test(status(members)));
  }

  private Status status(List<Host> members) {
    return Status.ask(client, members.stream().map(Host::status));
  }
}
