package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.SECOND;
import static dev.regent.docker.MachineCluster.WEB;
import static dev.regent.docker.MachineCluster.page;
import static dev.regent.docker.VirtualMachine.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.cluster.RunningWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Runs the data member pg-2 as a virtual machine with Debian 12's kernel, systemd and the package.
 * During each fault, clients check their rows and their reads.
 */
@Area("virtual-machine")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class VirtualMachineIT {
  private static final Duration LEASE = Duration.ofSeconds(5);

  private static final String HOSTS = FIRST.address() + ":5432," + SECOND.address() + ":5432";

  /** The usual rate of rows would saturate the emulated machine. */
  private static final String[] LIGHT_LOAD = {"--rate", "20", "--connections", "2"};

  /** The usual rate of status requests would saturate it too. */
  private static final Await RARELY = new Await(Duration.ofSeconds(5));

  private static final String ALLOW_FOR_EMULATION =
      """
      cat >>/etc/regent/application.conf <<END
      regent.timing { lease = 5s, heartbeat-interval = 1s, probe-interval = 2s }
      regent.postgres.probe-deadline = 10s
      regent.replication.drop-after = 10s
      regent.postgres.settings.shared_buffers = 64MB
      regent.fence.primary-port = 5433
      END""";

  private final MachineCluster cluster = new MachineCluster();
  private final VirtualMachine guest = new VirtualMachine(SECOND, WEB);
  private String password = "";

  @BeforeAll
  void begin() throws IOException {
    Machine.createNetwork();
    MachineCluster.boot(Debian.BOOKWORM.withKernel(), FIRST, SECOND, ARBITER, WEB);
    List<Machine> members = List.of(FIRST, SECOND, ARBITER);
    members.forEach(each -> each.type("pg_dropcluster --stop 15 main"));
    WEB.type("pg_dropcluster --stop 15 main; apt install ./regent.deb");
    cluster.type("install/debian.md", "Create the cluster");
    cluster.awaitRedundant();
    password = FIRST.type("cat /etc/regent/secrets/app").strip();
    assertThat(query(FIRST, 5432, StaleReads.TABLE).succeeded()).isTrue();

    TypedPage disks = page("administration/data-directory.md");
    SECOND.type(disks.lines("Move the data directory to another disk"));
    SECOND.type("echo '%s' >>/etc/fstab".formatted(disks.code("LABEL=data .*")));
    members.reversed().forEach(cluster::stop);
    members.forEach(each -> each.type(ALLOW_FOR_EMULATION));
    guest.createDisks();
    guest.powerOn();
    guest.attachDataDisk();
    List.of(ARBITER, FIRST).forEach(cluster::start);
    awaitRedundant();
    assertThat(guest.type("uname -r; systemd-detect-virt")).startsWith("6.1.").endsWith("qemu");
  }

  @AfterEach
  void saveLogs() throws IOException {
    Files.writeString(Output.file("logs", "virtual-machine-console.log"), guest.console());
    for (Machine each : List.of(FIRST, ARBITER)) {
      Files.writeString(
          Output.file("logs", "virtual-machine-" + each.name() + ".log"),
          each.type("journalctl --unit=regent"));
    }
  }

  @AfterAll
  void end() {
    Machine.removeAll();
  }

  /** Debian's /etc/nftables.conf begins with "flush ruleset", which removes the fence here. */
  @Test
  @Order(1)
  void aFirewallReloadLeavesTheStandbyReadable() {
    withClients(FIRST, this::reloadFirewall);

    assertThat(health("replica")).isEqualTo("200");
    assertThat(query(SECOND, 5432, "select pg_is_in_recovery()").output()).isEqualTo("t\n");
    assertThat(query(SECOND, 5433, "select 1").errors()).contains("Connection refused");
  }

  @Test
  @Order(2)
  void aFirewallReloadLeavesThePrimaryWritable() {
    withClients(SECOND, this::reloadFirewall);

    assertThat(health("primary")).isEqualTo("200");
    assertThat(query(SECOND, 5433, "select pg_is_in_recovery()").output()).isEqualTo("f\n");
  }

  @Test
  @Order(3)
  void anIsolatedPrimaryIsFencedBeforeItIsReplaced() {
    withClients(
        SECOND,
        () -> {
          guest.isolateFrom(FIRST, ARBITER);
          try {
            awaitPrimary(FIRST);
            assertThat(query(SECOND, 5432, "select 1").errors()).contains("Connection refused");
            assertThat(health("primary")).isEqualTo("503");
          } finally {
            guest.endIsolation();
          }
        });
  }

  /** The guest's clocks stop with it, so its lease continues after the pause. */
  @Test
  @Order(4)
  void aPausedPrimaryServesStaleReadsForAtMostOneLease() {
    StaleReads reads =
        observe(
            SECOND,
            client -> {
              guest.pause();
              try {
                awaitPrimary(FIRST);
                client.awaitWrite();
              } finally {
                guest.resume();
              }
            });

    Output.measured("%d stale reads after a pause".formatted(reads.count()), reads.span());
    assertThat(reads.span()).isLessThanOrEqualTo(LEASE);
  }

  @Test
  @Order(5)
  void firewalldKeepsTheFenceAndTheDoctorReportsThePrimaryPort() {
    try {
      withClients(
          SECOND,
          () -> {
            guest.type("firewall-offline-cmd --add-port={7355,7356,7626,5432}/tcp");
            guest.type("systemctl start firewalld");
            String fence = fenceHandle();
            guest.type(page("install/networks.md").blocks("Firewalls").get(1));
            assertThat(fenceHandle()).isEqualTo(fence);
          });
      cluster.await.untilAsserted(
          TIMEOUT,
          () ->
              assertThat(ARBITER.tryToType("regent doctor").output())
                  .contains("[PRIMARY_PORT_UNFILTERED]", "table inet firewalld"));

      makePrimary(FIRST);
      assertThat(query(SECOND, 5433, "select 1").succeeded()).isFalse();
    } finally {
      guest.type("systemctl stop firewalld");
    }
  }

  @Test
  @Order(6)
  void aPrimaryThatRebootsSwitchesOverAndRejoins() {
    withClients(SECOND, () -> reboot("reboot"));

    assertThat(guest.console()).contains("reboot: Restarting system");
  }

  @Test
  @Order(7)
  void aPrimaryWhoseKernelPanicsIsReplacedAndRejoins() {
    withClients(SECOND, () -> reboot("echo c >/proc/sysrq-trigger"));

    assertThat(guest.console()).contains("Kernel panic");
  }

  /** Without the manual's line in /etc/fstab, systemd gives up after 90 s. */
  @Test
  @Order(8)
  void aMemberStartsWhenItsDataVolumeArrivesLateAfterAPowerCut() {
    withClients(
        SECOND,
        () -> {
          guest.cutPower();
          awaitPrimary(FIRST);
          guest.powerOn();
          guest.bootId();
          Await.elapse(Duration.ofSeconds(100));
          assertThat(guest.tryToType("systemctl is-system-running; true").output())
              .isEqualTo("starting\n");
          assertThat(guest.tryToType("systemctl is-active regent").output())
              .isEqualTo("inactive\n");
          guest.attachDataDisk();
        });
  }

  private void withClients(Machine primary, Runnable fault) {
    assertThat(observe(primary, reads -> fault.run()).count()).as("stale reads").isZero();
  }

  /** Fails if a row is lost, or if the guest does not rejoin and answer reads after the fault. */
  private StaleReads observe(Machine primary, Consumer<StaleReads> fault) {
    makePrimary(primary);
    try (RunningWriter writer = RemoteWriter.start(WEB, password, HOSTS, LIGHT_LOAD);
        StaleReads reads = new StaleReads(password, SECOND, FIRST)) {
      reads.awaitProgress();
      fault.accept(reads);
      awaitRedundant();
      reads.awaitProgress();
      writer.finish().assertNothingLost();
      return reads;
    }
  }

  private void reloadFirewall() {
    String before = fenceHandle();
    guest.type("systemctl restart nftables");
    RARELY.until(
        "the node installs its table again",
        TIMEOUT,
        this::fenceHandle,
        handle -> !handle.isEmpty() && !handle.equals(before));
  }

  /** Returns a text that changes whenever the table is created again; empty if there is none. */
  private String fenceHandle() {
    return guest.type("nft --handle list ruleset | grep '^table inet regent_5432' || true");
  }

  private void reboot(String command) {
    String before = guest.bootId();
    guest.tryToType(command); // The connection may end before the command has returned.
    awaitPrimary(FIRST);
    cluster.await.until("the guest boots again", TIMEOUT, () -> !guest.bootId().equals(before));
  }

  private void makePrimary(Machine member) {
    if (!awaitRedundant().serves(member.name())) {
      cluster.run("switchover --to " + member.name());
      awaitPrimary(member);
      awaitRedundant();
    }
  }

  private void awaitPrimary(Machine member) {
    await(member.name() + " is the primary", now -> now.serves(member.name()));
  }

  private Status awaitRedundant() {
    return await(
        "the cluster is redundant",
        now -> now.served() && (now.canTakeOver("pg-1") || now.canTakeOver("pg-2")));
  }

  private Status await(String what, Predicate<Status> condition) {
    return RARELY.until(what, TIMEOUT, cluster::status, condition);
  }

  private String health(String check) {
    return WEB.type("curl -so /dev/null -w '%{http_code}' http://pg-2:7626/" + check);
  }

  private Program.Result query(Machine member, int port, String statement) {
    return WEB.tryToType(
        "PGPASSWORD='%s' PGCONNECT_TIMEOUT=60 psql -XAt -h %s -p %d -U app -c '%s'"
            .formatted(password, member.name(), port, statement));
  }
}
