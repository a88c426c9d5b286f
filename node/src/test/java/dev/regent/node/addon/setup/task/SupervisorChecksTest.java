package dev.regent.node.addon.setup.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.setup.FakeMachine;
import dev.regent.node.addon.setup.bundle.MemberFiles;
import dev.regent.node.addon.setup.host.SupervisorGuard;
import dev.regent.node.observation.doctor.check.SecondSupervisor;
import dev.regent.node.postgres.supervisors.Supervisor;
import dev.regent.protocol.status.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Setup and the doctor find other supervisors in the files that their packages install. */
class SupervisorChecksTest {
  private static final String DATA = "/var/lib/postgresql/17/main";
  private static final String YAML = "etc/patroni/17-main.yml";
  private static final String ENABLED = "etc/systemd/system/multi-user.target.wants/";

  @TempDir Path root;
  private FakeMachine machine;
  private Supervisor.Database database;

  @BeforeEach
  void installPackages() throws IOException {
    machine = new FakeMachine(root, "192.0.2.1");
    Files.createDirectories(root.resolve("etc/regent"));
    unit("patroni@", "ExecStart=/usr/bin/patroni /etc/patroni/%i.yml");
    unit("patroni", "ExecStart=/usr/bin/patroni /etc/patroni/config.yml");
    machine.write(ENABLED + "patroni.service", "");
    machine.write("etc/patroni/dcs.yml", "etcd3:\n  hosts: 192.0.2.3:2379\n");
    machine.write("etc/default/repmgrd", "REPMGRD_ENABLED=no\n#REPMGRD_CONF=\"/path\"\n");
    Path data = database(DATA, "system A");
    database = new Supervisor.Database(List.of(data), Set.of(), Optional.of(5432));
  }

  private void unit(String name, String service) throws IOException {
    machine.write("usr/lib/systemd/system/" + name + ".service", "[Service]\n" + service + "\n");
  }

  private Path database(String directory, String system) throws IOException {
    machine.write(directory.substring(1) + "/global/pg_control", system);
    return root.resolve(directory.substring(1));
  }

  private void patroni(String data, int port) throws IOException {
    machine.write(
        YAML, "postgresql:\n  listen: \"*:%d\"\n  data_dir: %s # Data\n".formatted(port, data));
  }

  private void process(int id, String unit, String... words) throws IOException {
    machine.write("proc/%d/cmdline".formatted(id), String.join("\0", words) + "\0");
    machine.write("proc/%d/cgroup".formatted(id), "0::/system.slice/" + unit + ".service\n");
  }

  private SupervisorChecks checks() {
    return new SupervisorChecks(machine.host(), database);
  }

  private List<String> doctor() {
    return new SecondSupervisor(new SupervisorGuard(machine.host())::find, () -> database)
        .findings().stream().map(Finding::problem).toList();
  }

  private void assertRejected(String... texts) {
    assertThatThrownBy(() -> checks().requireNone(true)).hasMessageContainingAll(texts);
    assertThat(doctor()).singleElement().asString().contains(texts[0]);
  }

  @Test
  void unconfiguredPackagesAndProgramsThatOnlyNameASupervisorAreIgnored() throws IOException {
    process(7, "ssh", "journalctl", "-u", "patroni");
    unit("exporter", "ExecStart=/usr/bin/exporter --config /etc/patroni");
    machine.write(ENABLED + "exporter.service", "");

    checks().requireNone(false);

    assertThat(doctor()).isEmpty();
  }

  @Test
  void patroniIsRejectedWhetherItIsEnabledOrRunning() throws IOException {
    patroni(DATA, 5432);
    machine.write(ENABLED + "patroni@17-main.service", "");
    assertRejected("Patroni is enabled (unit patroni@17-main", "--from-patroni");

    Files.delete(root.resolve(ENABLED + "patroni@17-main.service"));
    process(492, "patroni@17-main", "/usr/bin/python3", "/usr/bin/patroni", "/" + YAML);
    assertRejected("Patroni is running (unit patroni@17-main, process 492");
  }

  @Test
  void aReplicaOnAnotherPortOrOnTheArbiterIsRecognizedByItsSystemIdentifier() throws IOException {
    patroni("/srv/replica", 5433);
    machine.write(ENABLED + "patroni@17-main.service", "");
    database("/srv/replica", "system B");
    checks().requireNone(false);
    assertThat(doctor()).isEmpty();

    database("/srv/replica", "system A");
    Files.write(root.resolve(MemberFiles.SYSTEM_ID), checks().systemIds());
    database =
        new Supervisor.Database(
            List.of(), new MemberFiles(root).adoptedSystemIds(), Optional.empty());
    assertRejected("Patroni is enabled");
  }

  @Test
  void aSupervisorOfAnUnknownDatabaseNeedsConsentAndIsNeverBlocked() throws IOException {
    process(9, "cron", "python3", "-m", "patroni");

    assertThatThrownBy(() -> checks().requireNone(false)).hasMessageContaining("--accept-changes");
    checks().requireNone(true);
    checks().blockAll();
    assertThat(machine.printed).isEmpty();

    machine.write(DATA.substring(1) + "/patroni.dynamic.json", "{}");
    assertRejected("Patroni is running (process 9)");
  }

  @Test
  void repmgrIsFoundBehindDebiansInitScriptAndBehindAUnit() throws IOException {
    machine.write("srv/repmgr.conf", "data_directory='%s'\n".formatted(DATA));
    machine.write("etc/default/repmgrd", "REPMGRD_ENABLED=yes\nREPMGRD_CONF=\"/srv/repmgr.conf\"");
    machine.write("etc/rc2.d/S01repmgrd", "");
    assertRejected("repmgr is enabled (unit repmgrd", "repmgr service pause");

    machine.write("etc/default/repmgrd", "");
    unit("repmgr-17", "Environment=CONF=/srv/repmgr.conf\nExecStart=/bin/repmgrd \\\n -f ${CONF}");
    machine.write(ENABLED + "repmgr-17.service", "");
    assertRejected("repmgr is enabled (unit repmgr-17");
  }

  @Test
  void pgAutoFailoverIsFoundButItsMonitorIsIgnored() throws IOException {
    database("/srv/monitor", "system B");
    unit("monitor", "ExecStart = /usr/bin/pg_autoctl run --pgdata /srv/monitor");
    unit("ha", "Environment = 'PGDATA=%s'\nExecStart = /usr/bin/pg_autoctl run".formatted(DATA));
    machine.write(ENABLED + "monitor.service", "");
    machine.write(ENABLED + "ha.service", "");

    assertRejected("pg_auto_failover is enabled (unit ha)", "enable maintenance");
  }

  @Test
  void aStoppedPatroniIsRejectedIfItMayHaveFailedOver() throws IOException {
    patroni(DATA, 5432);
    machine.write(DATA.substring(1) + "/patroni.dynamic.json", "{\"ttl\": 30}");
    assertRejected("Patroni is configured", "outside maintenance mode");

    machine.write(DATA.substring(1) + "/patroni.dynamic.json", "{\"pause\": true}");
    checks().requireNone(false);
  }

  @Test
  void aBlockedSupervisorIsReportedAgainWhenItsConfigurationReturns() throws IOException {
    patroni(DATA, 5432);
    machine.write(ENABLED + "patroni@17-main.service", "");
    String dropIn = "etc/systemd/system/patroni@17-main.service.d/" + Supervisor.DROP_IN;
    SupervisorGuard guard = new SupervisorGuard(machine.host());
    Supervisor patroni = guard.find().getFirst();

    checks().blockAll();

    assertThat(machine.read(dropIn)).contains("AssertPathExists=!" + root.resolve(dropIn));
    assertThat(root.resolve(YAML)).doesNotExist();
    assertThat(doctor()).isEmpty();
    guard.explain();
    assertThat(machine.printed.getLast()).contains("rm " + root.resolve(dropIn), "mv ");

    patroni(DATA, 5432);
    assertThat(doctor()).singleElement().asString().contains("Patroni is configured");
    checks().blockAll();
    guard.release(patroni);
    assertThat(guard.find()).containsExactly(patroni);
    assertThat(root.resolve("etc/regent")).isEmptyDirectory();
  }
}
