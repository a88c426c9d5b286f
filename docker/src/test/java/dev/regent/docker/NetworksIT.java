package dev.regent.docker;

import static dev.regent.docker.RoutedHosts.ALL;
import static dev.regent.docker.RoutedHosts.ARBITER;
import static dev.regent.docker.RoutedHosts.FIRST;
import static dev.regent.docker.RoutedHosts.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * On each kind of network, {@code regent setup} forms a cluster, which then fails over, rejoins and
 * takes a backup. Regent and the kernel have their default settings.
 */
@OnContainers
@Order(Order.DEFAULT + 7) // The shared cluster is no longer needed.
@Area("networks")
final class NetworksIT {
  /** Far less than the 15 minutes for which the kernel retransmits. */
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final String HEALTHY = "No problems found";
  private static final String CONNECTION_TABLE =
      "ct state invalid drop; tcp flags & (syn|ack) != syn ct state new drop;";

  private final Await await = new Await(Duration.ofMillis(500));
  private final List<String> acknowledged = new ArrayList<>();
  private RoutedHosts network;
  private String password = "";
  private int attempts;

  /** The addresses at which clients reach pg-1 and pg-2. */
  private List<String> addresses = List.of("10.0.1.1", "10.0.2.1");

  @BeforeEach
  void startTheHosts(ContainerCluster cluster, TestInfo test) {
    cluster.down();
    network = new RoutedHosts(cluster.image(), test.getTestMethod().orElseThrow().getName());
  }

  @AfterEach
  void removeTheHosts() {
    if (network != null) {
      network.close();
    }
  }

  @Test
  void nameVanishesWithItsMemberAndReturnsWithAnotherAddress() {
    startNameServer();
    network.run("echo 127.0.1.1 pg-1.db.test pg-1 >>/proc/${process[1]}/root/etc/hosts");
    form("pg-1.db.test", "pg-2.db.test", "arbiter.db.test");

    network.run("sed -i /pg-1/d /tmp/zone; kill -HUP $(</tmp/dnsmasq.pid)");
    awaitDoctor(
        SECOND, "pg-1.db.test cannot be resolved, so Regent uses its last address, 10.0.1.1");
    failOver();
    network.run(
        """
        on 1 ip addr del 10.0.1.1/24 dev eth0
        on 1 ip addr add 10.0.1.21/24 dev eth0
        on 1 ip route replace default via 10.0.1.254
        echo 10.0.1.21 pg-1.db.test >>/tmp/zone; kill -HUP $(</tmp/dnsmasq.pid)""");
    addresses = List.of("10.0.1.21", "10.0.2.1");
    rejoin();

    assertThat(SECOND.type("docker compose exec member cat data/pg_hba.conf"))
        .contains("10.0.1.21/32")
        .doesNotContain("10.0.1.1/32");
    assertThat(network.run("on 2 nft list set inet regent_5432 peers4")).contains("{ 10.0.1.21 }");
    backUp();
    awaitDoctor(ARBITER, HEALTHY);
  }

  @Test
  void deadNameServerCostsNothingEvenAfterARestart() {
    startNameServer();
    form("pg-1.db.test", "pg-2.db.test", "arbiter.db.test");
    // A fault during the first restore test would be reported until its repetition in 10 min.
    await.untilAsserted(
        TIMEOUT,
        () -> assertThat(exec(ARBITER, "regent", "status").output()).contains("last verified"));

    network.run("kill -STOP $(</tmp/dnsmasq.pid)");
    failOver();
    rejoin();

    awaitDoctor(
        FIRST, "pg-1, pg-2: the host name arbiter.db.test cannot be resolved, so Regent uses");
    awaitFirstProblem("(pg-1|pg-2|arbiter)", ProblemCode.HOST_NOT_RESOLVED);
    backUp();
  }

  @Test
  void statelessFirewallAdmitsOnlyTheDocumentedPortsAndNoHostTracksConnections() {
    filter(
        """
        tcp dport { 5432, 7355, 7356, 7626, 7627 } accept
        tcp sport { 5432, 7355, 7356, 7626, 7627 } tcp dport 32768-60999 tcp flags & ack == ack accept
        drop""");
    network.run(
        """
        for n in 1 2 3; do
          on $n nft 'table inet raw {
            chain in { type filter hook prerouting priority -300; notrack; }
            chain out { type filter hook output priority -300; notrack; }
          }'
        done""");
    form("10.0.1.1", "10.0.2.1", "10.0.3.1");

    failOverRejoinAndBackUp();
  }

  @Test
  void statefulFirewallForgetsItsTable() {
    filter(CONNECTION_TABLE);
    form("10.0.1.1", "10.0.2.1", "10.0.3.1");
    List<String> forgotten = connectionsBetweenNodes();
    assertThat(forgotten).hasSizeGreaterThanOrEqualTo(24);

    network.run("conntrack -F");

    await.until("a commit", TIMEOUT, () -> commits(ARBITER, String.join(",", addresses)));
    await.untilAsserted(
        TIMEOUT,
        () -> assertThat(connectionsBetweenNodes()).doesNotContainAnyElementsOf(forgotten));
    awaitRedundancy();
    failOverRejoinAndBackUp();
  }

  @Test
  void membersAreBehindOneToOneNat() {
    filter(CONNECTION_TABLE);
    network.run(
        """
        nft 'table ip edge {
          chain in { type nat hook prerouting priority -100; }
          chain out { type nat hook postrouting priority 100; }
          chain private { type filter hook prerouting priority -300; ip daddr 10.0.0.0/16 drop; }
        }'
        for n in 1 2 3; do
          nft add rule ip edge in iifname != to$n ip daddr 203.0.113.$n dnat to 10.0.$n.1
          nft add rule ip edge out ip saddr 10.0.$n.1 snat to 203.0.113.$n
        done""");
    addresses = List.of("203.0.113.1", "203.0.113.2");
    form("203.0.113.1", "203.0.113.2", "203.0.113.3");

    failOverRejoinAndBackUp();
  }

  @Test
  void membersHaveOnlyIpv6() {
    network.run("for n in 1 2 3; do on $n ip -4 addr flush dev eth0; done");
    addresses = List.of("fd00:1::1", "fd00:2::1");
    form("fd00:1::1", "fd00:2::1", "fd00:3::1");

    failOverRejoinAndBackUp();
  }

  @Test
  void membersTalkThroughWireGuardWithASmallerMtu() {
    filter("meta l4proto != udp drop");
    network.run(
        """
        cd /tmp; umask 077
        for n in 1 2 3; do wg genkey >key$n; done
        for n in 1 2 3; do
          on $n wireguard-go wg$n &>/dev/null
          on $n wg set wg$n private-key key$n listen-port 51820
          for other in 1 2 3; do
            [ $other = $n ] || on $n wg set wg$n peer $(wg pubkey <key$other) \\
              endpoint 10.0.$other.1:51820 allowed-ips 10.9.0.$other
          done
          on $n ip addr add 10.9.0.$n/24 dev wg$n
          on $n ip link set wg$n mtu 1280 up
        done""");
    addresses = List.of("10.9.0.1", "10.9.0.2");
    form("10.9.0.1", "10.9.0.2", "10.9.0.3");

    failOverRejoinAndBackUp();
  }

  @Test
  void setupAndTheDoctorNameTheBrokenLink() {
    createBundles("10.0.1.1", "10.0.2.1", "10.0.3.1");
    join(SECOND);
    join(ARBITER);
    filter("ip saddr 10.0.1.1 ip daddr 10.0.2.1 tcp dport 5432 drop");
    assertThat(failedJoin()).contains("port 5432 of pg-2 (10.0.2.1) cannot be reached");
    filter("ip saddr 10.0.2.1 ip daddr 10.0.1.1 tcp dport 5432 drop");
    assertThat(failedJoin()).contains("pg-2 (10.0.2.1) cannot reach this machine on port 5432");
    filter("ip saddr 10.0.2.1 ip daddr 10.0.1.1 meta length > 1400 drop");
    assertThat(failedJoin()).contains("large packets from pg-2 (10.0.2.1) are lost", "MTU");
    filter("");
    join(FIRST);
    awaitRedundancy();

    // Neither connection is needed before the next failover.
    filter(
        """
        ip saddr 10.0.1.1 ip daddr 10.0.2.1 tcp dport 5432 drop
        ip saddr 10.0.2.1 ip daddr 10.0.3.1 tcp dport 7627 drop""");
    awaitDoctor(
        ARBITER,
        "pg-1: cannot connect to pg-2 (10.0.2.1), port 5432",
        "pg-2: cannot connect to arbiter (10.0.3.1), port 7627");
    awaitFirstProblem("pg-[12]", ProblemCode.PORT_UNREACHABLE);
    filter(
        "ip saddr { 10.0.1.1, 10.0.2.1 } ip daddr { 10.0.1.1, 10.0.2.1 } meta length > 1400 drop");
    awaitDoctor(FIRST, "pg-1: large packets to and from pg-2 (10.0.2.1) are lost", "MTU");
    awaitDoctor(ARBITER, "pg-2: large packets to and from pg-1 (10.0.1.1) are lost");
    awaitFirstProblem("pg-[12]", ProblemCode.LARGE_PACKETS_LOST);
    filter("");
    awaitDoctor(ARBITER, HEALTHY);

    assertRulesetCanBeSavedAsTheManualSays();
  }

  private void assertRulesetCanBeSavedAsTheManualSays() {
    network.run("on 1 nft add table inet mine");
    TypedPage page = TypedPage.read(Path.of("../docs/install/networks.md"));
    network.run("nft() { on 1 nft \"$@\"; }\n" + page.lines("Save an nftables ruleset"));

    assertThat(network.run("on 1 nft -f /etc/nftables.conf; on 1 nft list tables"))
        .contains("table inet mine", "table inet regent_5432");
  }

  /** Replaces the router's firewall rules for forwarded packets. */
  private void filter(String rules) {
    network.run(
        """
        nft 'destroy table inet acl; table inet acl { chain through {
          type filter hook forward priority 0;
          %s
        }; }'"""
            .formatted(rules));
  }

  private void startNameServer() {
    network.run(
        """
        printf '10.0.%s.db.test\\n' '1.1 pg-1' '2.1 pg-2' '3.1 arbiter' >/tmp/zone
        dnsmasq --no-resolv --no-hosts --local=/#/ --addn-hosts=/tmp/zone --pid-file=/tmp/dnsmasq.pid""");
  }

  private void form(String first, String second, String arbiter) {
    createBundles(first, second, arbiter);
    List.of(SECOND, ARBITER, FIRST).forEach(NetworksIT::join);
    awaitRedundancy();
    awaitDoctor(ARBITER, HEALTHY);
  }

  private void createBundles(String first, String second, String arbiter) {
    FIRST.type(
        """
        docker compose run --rm setup --data pg-1=%s --data pg-2=%s --arbiter arbiter=%s \\
          --backup arbiter:/var/lib/pgbackrest
        for member in pg-1 pg-2 arbiter; do scp regent/$member.bundle $member:; done"""
            .formatted(first, second, arbiter));
    password =
        Program.docker(
            "exec", "--user=root", FIRST.container(), "cat", "/hosts/pg-1/regent/secrets/app");
  }

  private static void join(Host host) {
    host.type(joinCommand(host) + "; docker compose up --detach");
  }

  private static String failedJoin() {
    return FIRST.tryToType(joinCommand(FIRST)).errors();
  }

  private static String joinCommand(Host host) {
    return "docker compose run --rm setup --join %s.bundle".formatted(host.name());
  }

  private void failOverRejoinAndBackUp() {
    failOver();
    rejoin();
    backUp();
    awaitDoctor(ARBITER, HEALTHY);
  }

  /** S10: the frozen node's PostgreSQL keeps running, and a client on pg-2's machine is fenced. */
  private void failOver() {
    // With the default lease, an earlier fault or a busy machine may have changed the primary.
    if (exec(SECOND, "curl", "-fsm2", "127.0.0.1:7626/primary").succeeded()) {
      awaitRedundancy();
      ARBITER.type("docker compose exec member regent switchover --to pg-1");
    }
    await.until("pg-2's machine commits", TIMEOUT, () -> commits(SECOND, addresses.getFirst()));
    awaitRedundancy();
    FIRST.type("docker compose exec member sh -c 'kill -STOP $(pidof java)'");
    await.until("pg-2 is promoted", TIMEOUT, () -> commits(ARBITER, addresses.getLast()));
    assertThat(psql(SECOND, addresses.getFirst(), "select 1").errors()).contains("refused");
    FIRST.type("docker compose kill");
  }

  private void rejoin() {
    FIRST.type("docker compose up --detach");
    awaitRedundancy();
    await.until("a commit from pg-1's machine", TIMEOUT, () -> commits(FIRST, addresses.getLast()));
    await.untilAsserted(
        TIMEOUT,
        () ->
            assertThat(psql(SECOND, addresses.getFirst(), "table ledger").output().lines())
                .containsAll(acknowledged));
  }

  private static void backUp() {
    FIRST.type("docker compose exec member regent backup");
    assertThat(FIRST.type("docker compose exec member regent backup list")).contains("Restorable");
  }

  /** Waits until the primary has a synchronous standby, which then answers {@code /sync}. */
  private void awaitRedundancy() {
    await.until(
        "a standby is in sync",
        TIMEOUT,
        () ->
            ALL.stream()
                .anyMatch(it -> exec(it, "curl", "-fsm2", "127.0.0.1:7626/sync").succeeded()));
  }

  private void awaitDoctor(Host host, String... texts) {
    await.untilAsserted(
        TIMEOUT,
        () ->
            assertThat(host.tryToType("docker compose exec member regent doctor").output())
                .contains(texts));
  }

  /** Waits until the doctor on each host prints this problem of a matching member first. */
  private void awaitFirstProblem(String member, ProblemCode code) {
    for (Host host : ALL) {
      await.untilAsserted(
          TIMEOUT,
          () ->
              assertThat(host.tryToType("docker compose exec member regent doctor").output())
                  .as(host.name())
                  .containsPattern("\\A.*\\n\\n%s[,:] .*\\[%s]".formatted(member, code)));
    }
  }

  private boolean commits(Host client, String servers) {
    String row = Integer.toString(++attempts);
    String sql =
        "create table if not exists ledger (n int); insert into ledger values (%s)".formatted(row);
    return psql(client, servers + " target_session_attrs=read-write", sql).succeeded()
        && acknowledged.add(row);
  }

  private Program.Result psql(Host client, String server, String sql) {
    String login = "user=app connect_timeout=2 password=%s host=%s".formatted(password, server);
    return exec(client, "timeout", "20", "psql", "-XAt", login, "-c", sql);
  }

  private static Program.Result exec(Host host, String... command) {
    List<String> words = new ArrayList<>(List.of("exec", host.container()));
    words.addAll(List.of(command));
    return Program.docker(TIMEOUT, "", words.toArray(String[]::new));
  }

  /** Returns both ends of each connection for votes, heartbeats and gossip. */
  private List<String> connectionsBetweenNodes() {
    return network
        .run(
            """
            for n in 1 2 3; do
              on $n ss -Htn state established '( sport 7355 or sport 7356 or dport 7355 or dport 7356 )'
            done | while read -r _ _ from to; do echo $from $to; done""")
        .lines()
        .toList();
  }
}
