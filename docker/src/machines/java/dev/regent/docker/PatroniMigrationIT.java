package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.SECOND;
import static dev.regent.docker.MachineCluster.TIMEOUT;
import static dev.regent.docker.PatroniMachines.CONTROL;
import static dev.regent.docker.PatroniMachines.DATA;
import static dev.regent.docker.PatroniMachines.PAGE;
import static dev.regent.docker.PatroniMachines.YAML;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.PhaseCode;
import dev.regent.testing.Area;
import dev.regent.testing.SpeedLimit;
import dev.regent.testing.Timed;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.WriterReport;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Follows the manual from Patroni to Regent and back, under load and behind an unchanged HAProxy.
 * Patroni has Debian's layout, synchronous mode, permanent slots and an API with a password.
 */
@Area("patroni-layouts")
@Timed
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class PatroniMigrationIT {
  private static final String AUTHENTICATION =
      "s/^#\\(  authentication:\\|    username: username\\|    password: password\\)$/\\1/";

  private static final String SLOTS =
      "select string_agg(slot_name, ' ' order by slot_name) from pg_replication_slots";

  private static final MachineCluster CLUSTER = new MachineCluster();
  private static RunningWriter everywhere;

  @BeforeAll
  static void begin() throws IOException {
    PatroniMachines.begin(AUTHENTICATION);
    FIRST.type(
        CONTROL
            + "edit-config --force --set slots.barman.type=physical --pg max_slot_wal_keep_size=4GB"
            + " --pg work_mem=7MB");
    PatroniMachines.makeSynchronous(FIRST, SECOND);
    everywhere = PatroniMachines.onEveryServer();
  }

  /** The machines are removed at the end, so a failure could not be examined otherwise. */
  @AfterEach
  void saveLogs() throws IOException {
    String logs = "journalctl --no-pager; tail -n 2000 /var/log/postgresql/*.log";
    for (Machine each : Machine.running(MachineCluster.ALL).toList()) {
      String text = each.tryToType(logs).output();
      Files.writeString(Output.file("logs", "patroni-" + each.name() + "-journal.log"), text);
    }
  }

  @AfterAll
  static void end() {
    Machine.removeAll();
  }

  private static String rejection(Machine machine, String command) {
    Program.Result result = machine.tryToType(command + " 2>&1");
    assertThat(result.succeeded()).as(result.output()).isFalse();
    return result.output();
  }

  private static String files() {
    return FIRST.type(
        "find /etc /root /var/lib/regent /var/lib/postgresql/17/main/{*.conf,regent*} -type f"
            + " -printf '%p %T@\\n' 2>/dev/null | sort; "
            + CONTROL
            + "show-config");
  }

  @Test
  @Order(1)
  void setupRecognizesPatroniAndTheCheckChangesNothing() {
    String before = files();
    String plain = "regent setup --data pg-1=10.0.7.1 --data pg-2=10.0.7.2 --arbiter a=10.0.7.3";
    assertThat(rejection(FIRST, plain + " --accept-changes"))
        .contains("Patroni is running", "--from-patroni");
    assertThat(rejection(FIRST, "regent setup --from-patroni --dry-run"))
        .contains("add --arbiter", "the role app would get a new password");
    assertThat(files()).isEqualTo(before);

    PatroniMachines.keepPassword();
    before = files();
    String report = FIRST.type(PatroniMachines.commands("Check the cluster", FIRST).getFirst());

    assertThat(report)
        .contains("regent.cluster = 17-main", "health-port = 8008", "the permanent slot barman")
        .containsPattern("host all all \\S+/24 md5")
        .doesNotContain("rep-pass");
    assertThat(files()).isEqualTo(before);
  }

  @Test
  @Order(2)
  void theMigrationLosesNoCommitAndClonesNothing() {
    List<String> inodes = PatroniMachines.inodes();
    RunningWriter balanced = PatroniMachines.throughHaproxy();

    CLUSTER.type(PAGE, "Migrate");
    CLUSTER.awaitRedundant();

    List<Duration> outages = balanced.finish().assertNothingLost().longestOutages(2);
    assertThat(PatroniMachines.inodes()).isEqualTo(inodes);
    assertThat(FIRST.sql(SLOTS + " where slot_name <> 'regent__rewind'"))
        .isEqualTo("barman regent_pg_2");
    assertThat(SECOND.sql(SLOTS)).doesNotContain("barman").doesNotContainPattern("\\bpg_1");
    assertThat(SECOND.sql("show work_mem")).isEqualTo("7MB");
    assertThat(PatroniMachines.health(SECOND, "/replica")).isEqualTo("200");
    Duration longest = outages.stream().max(Duration::compareTo).orElseThrow();
    Output.measured("from Patroni to Regent, through HAProxy", longest, Duration.ofSeconds(10));
    outages.stream()
        .sorted(Comparator.reverseOrder())
        .skip(1)
        .forEach(second -> SpeedLimit.check("a second outage", second, Duration.ofSeconds(2)));
  }

  @Test
  @Order(3)
  void patroniCannotStartAndTheDoctorReportsItsRestoredConfiguration() {
    for (Machine each : DATA) {
      assertThat(rejection(each, "systemctl start patroni@17-main")).contains("Assertion");
      rejection(each, "timeout 20 runuser -u postgres -- patroni " + YAML);
    }
    assertThat(doctor()).doesNotContain("SECOND_SUPERVISOR");

    SECOND.type("cp -p %1$s.disabled-by-regent %1$s".formatted(YAML));
    CLUSTER.await.until("a finding", TIMEOUT, () -> doctor().contains("SECOND_SUPERVISOR"));
    SECOND.type("regent setup --protect-data");
    CLUSTER.await.until("no finding", TIMEOUT, () -> !doctor().contains("SECOND_SUPERVISOR"));
  }

  private static String doctor() {
    return ARBITER.tryToType("regent doctor").output();
  }

  @Test
  @Order(4)
  void regentFailsOverOnCommandAndAutomatically() {
    RunningWriter balanced = PatroniMachines.throughHaproxy();
    FIRST.kill();
    CLUSTER.await.until("the failover awaits a command", TIMEOUT, () -> awaitsCommand(SECOND));
    SECOND.type("regent failover");
    FIRST.start();
    CLUSTER.awaitRedundant();
    assertThat(CLUSTER.primary()).isEqualTo(SECOND);
    balanced.finish().assertNothingLost();

    SECOND.type("regent config set failover automatic");
    balanced = PatroniMachines.throughHaproxy();
    SECOND.kill();
    CLUSTER.await.until("a failover", TIMEOUT, () -> CLUSTER.status().serves(FIRST.name()));
    Output.measured(
        "power loss under Regent, through HAProxy", balanced.finish().assertNothingLost().outage());
    SECOND.start();
    CLUSTER.awaitRedundant();
  }

  /** The text of the status names the command even while the primary still serves. */
  private static boolean awaitsCommand(Machine standby) {
    return CLUSTER
        .status()
        .row(standby.name())
        .filter(row -> row.phaseCode() == PhaseCode.AWAITING_FAILOVER)
        .isPresent();
  }

  @Test
  @Order(5)
  void patroniStaysDownWhenEveryMachineReboots() {
    RunningWriter balanced = PatroniMachines.throughHaproxy();
    for (Machine each : List.of(ARBITER, SECOND, FIRST)) {
      each.reboot();
      CLUSTER.await.until(
          each.name() + " runs its node",
          TIMEOUT,
          () -> each.tryToType("systemctl is-active regent && regent status").succeeded());
      CLUSTER.awaitRedundant();
      rejection(each, "systemctl is-active patroni@17-main");
    }
    Output.measured(
        "reboots under Regent, through HAProxy", balanced.finish().assertNothingLost().outage());
  }

  /** The primary is the former replica, so the page's names are swapped. */
  @Test
  @Order(6)
  void theReturnKeepsAllWritesAndRejectsAnUnsafeOrder() {
    CLUSTER.makePrimary(SECOND, FIRST);
    List<String> inodes = PatroniMachines.inodes();
    RunningWriter balanced = PatroniMachines.throughHaproxy();
    assertThat(rejection(FIRST, "regent setup --to-patroni")).contains("on the primary first");
    assertThat(rejection(SECOND, "regent setup --to-patroni")).contains("elect a second primary");

    MachineCluster.page(PAGE)
        .type(
            "Return to Patroni",
            (name, lines) ->
                (name.equals("pg-1") ? SECOND : name.equals("pg-2") ? FIRST : ARBITER).type(lines));
    PatroniMachines.awaitReplica(SECOND, FIRST);

    Output.measured(
        "from Regent to Patroni, through HAProxy", balanced.finish().assertNothingLost().outage());
    assertThat(PatroniMachines.inodes()).isEqualTo(inodes);
    for (Machine each : DATA) {
      assertThat(each.sql(SLOTS)).doesNotContain("regent");
      assertThat(each.type("pg_lsclusters; ls /var/lib/postgresql/17/main"))
          .contains("patroni")
          .doesNotContain("regent");
      assertThat(each.type("dpkg --remove regent")).contains("not a member");
    }
  }

  @Test
  @Order(7)
  void patroniFailsOverAndNoServerEverWroteBesideAnother() {
    PatroniMachines.makeSynchronous(SECOND, FIRST);
    RunningWriter balanced = PatroniMachines.throughHaproxy();

    SECOND.kill();

    assertThat(PatroniMachines.awaitLeader()).isEqualTo(FIRST);
    Output.measured(
        "power loss under Patroni, through HAProxy",
        balanced.finish().assertNothingLost().outage());
    WriterReport report = everywhere.finish().assertNothingLost();
    assertThat(report.json().path("hosts").findValues("lastAcknowledgedAt")).hasSize(2);
  }
}
