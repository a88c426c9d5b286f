package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.FOURTH;
import static dev.regent.docker.MachineCluster.SECOND;
import static dev.regent.docker.MachineCluster.THIRD;
import static dev.regent.docker.MachineCluster.WEB;
import static dev.regent.docker.MachineCluster.named;
import static dev.regent.docker.MachineCluster.page;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs the commands of the task pages on one cluster, and checks that no acknowledged write is
 * lost. Each test can run alone. The move to other machines must be the last.
 */
@Area("manual-pages")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class TaskPagesIT {
  private static final TypedPage HOOKS = page("monitoring/hooks.md");
  private static final TypedPage RUNBOOK = page("runbook.md");
  private static final TypedPage TABLESPACES = page("administration/tablespaces.md");
  private static final TypedPage PATCHING = page("upgrades/operating-system.md");

  /** The order of a rolling restart while pg-1 is the primary. */
  private static final List<Machine> MEMBERS = List.of(SECOND, ARBITER, FIRST);

  private static final List<Machine> DATA = List.of(FIRST, SECOND);
  private static final String CRASH = "systemctl kill --signal=KILL regent; systemctl stop regent";

  /** The area {@code unit} installs from a release's signed repository, which is slow to build. */
  private static final String ADD_REPOSITORY =
      """
      mkdir /srv/repository; cp regent.deb /srv/repository; cd /srv/repository
      printf '%s\\n' "$(dpkg-deb --field regent.deb)" 'Filename: ./regent.deb' "Size: $(stat --format=%s regent.deb)" \\
        "SHA256: $(sha256sum regent.deb | cut -c 1-64)" >Packages
      echo 'deb [trusted=yes] file:/srv/repository ./' >/etc/apt/sources.list.d/regent.list
      apt-get update -o Dir::Etc::sourcelist=sources.list.d/regent.list -o Dir::Etc::sourceparts=- --no-list-cleanup""";

  /** Because of {@code noauto}, only the page's drop-in file can mount the disk at boot. */
  private static final String ADD_DISK =
      """
      mkdir /srv/disk /ssd
      echo '/srv/disk /ssd none bind,noauto 0 0' >>/etc/fstab
      mount /ssd""";

  private static final String DIAGNOSIS =
      """
      regent status || true
      journalctl --unit=regent --lines=60
      tail -n 20 /var/log/postgresql/postgresql-regent.log""";

  @RegisterExtension
  static final AfterEachCallback ADD_DIAGNOSIS =
      context ->
          context
              .getExecutionException()
              .ifPresent(failure -> failure.addSuppressed(new AssertionError(diagnosis())));

  private final MachineCluster cluster = new MachineCluster();
  private Optional<RunningWriter> writer = Optional.empty();

  @BeforeAll
  void begin() throws IOException {
    MachineCluster.bootMembers(Debian.TRIXIE);
    MachineCluster.boot(Debian.TRIXIE.withPostgres(), WEB, THIRD, FOURTH);
    Stream.of(FIRST, SECOND, ARBITER, WEB)
        .parallel()
        .forEach(each -> each.type("apt-get install --no-install-recommends ./regent.deb sudo"));
    // All machines share this host's processors, so a command on one can pause another.
    MachineCluster.joinOthers("--lease 5s");
    FIRST.type(MachineCluster.JOIN_FIRST);
    cluster.awaitRedundant();
  }

  /** A failed test may have left a member stopped, the cluster paused or failover manual. */
  @BeforeEach
  void recover() {
    writer = Optional.empty();
    MEMBERS.forEach(each -> each.type("systemctl start regent"));
    ARBITER.type("regent resume");
    cluster.awaitRedundant();
    // The result is ignored, because the setting is usually not set.
    ARBITER.tryToType("regent config unset failover");
  }

  @AfterEach
  void verifyWrites() {
    writer.ifPresent(running -> running.finish().assertNothingLost());
  }

  @AfterAll
  void end() {
    Machine.removeAll();
  }

  @Test
  @Order(1)
  void theManualInstallsThePackageFromARepositoryAndFromAFile() throws IOException {
    List<String> commands =
        page("install/debian.md").code("apt install regent .*").lines().toList();
    THIRD.type(ADD_REPOSITORY);
    FOURTH.type("ln regent.deb " + MachineCluster.built("*_a??64.deb").getFileName());

    THIRD.type(commands.getFirst());
    THIRD.type("rm /etc/apt/sources.list.d/regent.list");
    FOURTH.type(commands.getLast().replace("amd64", "$(dpkg --print-architecture)"));

    for (Machine each : List.of(THIRD, FOURTH)) {
      assertThat(each.type("regent --version")).isEqualTo(FIRST.type("regent --version"));
      assertThat(each.type("systemctl show -P ActiveState regent")).isEqualTo("inactive\n");
    }
  }

  /** The page has a formula instead of commands. */
  @Test
  @Order(2)
  void theDiskSpaceForWalMatchesTheDefaultSettings() {
    long defaultLimit = 2;
    long disk =
        Long.parseLong(FIRST.type("df -B 1G --output=size /var/lib/regent | tail -n 1").strip());

    assertThat(gigabytes("max_slot_wal_keep_size"))
        .isBetween(defaultLimit, Math.max(defaultLimit, disk / 10));
    assertThat(page("install/disk-space.md").text())
        .containsPattern(
            "\\s%d\\sGB\\sby\\sdefault".formatted(gigabytes("max_wal_size") + defaultLimit + 1));
  }

  private static long gigabytes(String setting) {
    return Long.parseLong(
        FIRST.sql("select pg_size_bytes(current_setting('%s')) >> 30".formatted(setting)));
  }

  @Test
  @Order(3)
  void theRunbookEndsAnOutageAndTheReadOnlyErrorsThatFollow() {
    startWriter(FIRST, SECOND);
    cluster.makePrimary(FIRST, SECOND);
    String client =
        "PGPASSWORD='%s' psql -X --host=pg-1 --username=app -c "
            .formatted(FIRST.type("cat /etc/regent/secrets/app").strip());
    String insert = client + "'insert into sale values (1)'";
    WEB.type(client + "'create table sale (id int)'");
    ARBITER.type("regent pause");
    FIRST.type(CRASH);

    // Both commands exit with status 1 during the outage.
    awaitOutput(
        SECOND,
        "set +e\n" + RUNBOOK.lines("First steps"),
        "no member accepts clients",
        "[FAILOVER_PAUSED]",
        "no primary is known to serve clients");
    String resume = RUNBOOK.code("regent resume");
    assertThat(SECOND.type(RUNBOOK.code("regent explain CODE").replace("CODE", "FAILOVER_PAUSED")))
        .contains(resume);
    SECOND.type(resume);
    assertThat(cluster.primary()).isEqualTo(SECOND);
    FIRST.type(RUNBOOK.code("systemctl start regent"));
    awaitOutput(SECOND, "regent status", "If it fails:  pg-1 takes over");

    awaitOutput(WEB, insert, RUNBOOK.code("cannot execute INSERT .*"));
    SECOND.type(RUNBOOK.lines("Read-only errors"));
    assertThat(WEB.type(insert)).isEqualTo("INSERT 0 1\n");
  }

  /** Manual failover makes the outage last, and needs the runbook's other command. */
  @Test
  @Order(4)
  void anOutageAFailoverAndAProblemAreSentByEmail() {
    MailServer mail = MailServer.start(WEB);
    MEMBERS.forEach(TaskPagesIT::installMailScript);
    ARBITER.type(HOOKS.code("echo test .*"));
    mail.awaitMessage("Subject: Regent test on arbiter", "X-RcptTo: dba@example.org", "\ntest");

    startWriter(FIRST, SECOND);
    cluster.makePrimary(FIRST, SECOND);
    for (Machine each : MEMBERS) {
      append(each, "/etc/regent/application.conf", HOOKS.code("regent.hooks .*regent-mail.*"));
      awaitCheckBeforeEachServer(each);
      each.type("systemctl restart regent");
    }
    cluster.makePrimary(SECOND, FIRST);
    ARBITER.type("regent config set failover manual");
    cluster.awaitRedundant();
    SECOND.type(CRASH);

    mail.awaitMessage("Subject: Regent outage on pg-1", "but failover is manual");
    assertThat(FIRST.type(RUNBOOK.code("regent failover"))).contains("pg-1 is now primary");
    mail.awaitMessage("Subject: Regent failover on pg-1", "pg-1 is primary");
    mail.awaitMessage("Subject: Regent problem", "pg-2: does not answer [MEMBER_UNREACHABLE]");
    FIRST.type("regent config unset failover");
    SECOND.type("systemctl start regent");
    cluster.awaitRedundant();
  }

  /** The writer's table stays in the tablespace through the later reboots and clones. */
  @Test
  @Order(5)
  void aTablespaceHoldsATableOnEveryDataMember() {
    startWriter(FIRST, SECOND);
    DATA.forEach(TaskPagesIT::prepareTablespace);
    Machine primary = cluster.primary();

    primary.type(TABLESPACES.blocks("Create a tablespace").getLast());
    primary.type("sudo -u postgres psql -c 'alter table regent_writes set tablespace fast' app");

    for (Machine each : DATA) {
      assertThat(each.type("systemctl show -P Requires regent")).contains("ssd.mount");
      awaitOutput(
          each,
          """
          file=$(sudo -u postgres psql -Atc "select pg_relation_filepath('regent_writes')" app)
          realpath --canonicalize-existing "/var/lib/regent/data/$file"
          """,
          "/ssd/fast/");
    }
  }

  /** A container that runs {@code reboot} stays off, so Docker reboots each machine instead. */
  @Test
  @Order(6)
  void patchingAllServersCausesOneSwitchover() {
    startWriter(FIRST, SECOND);
    cluster.makePrimary(FIRST, SECOND);
    int before = timeline(FIRST);

    PATCHING.type(
        "Patch the servers",
        (name, lines) -> {
          Machine machine = named(name);
          awaitCheckBeforeEachServer(machine);
          assertThat(machine.type("reboot() { echo rebooting; }\n" + lines))
              .endsWith("rebooting\n");
          machine.reboot();
        });

    cluster.awaitRedundant();
    assertThat(cluster.primary()).isEqualTo(SECOND);
    assertThat(timeline(SECOND)).as("each promotion starts a timeline").isEqualTo(before + 1);
    awaitOutput(ARBITER, PATCHING.code("regent doctor"), "No problems found");
  }

  /**
   * The machines share the host's kernel, so this test must not reserve the pages. It checks that
   * the page's number would be enough, and that PostgreSQL starts without them.
   */
  @Test
  @Order(7)
  void theExampleReservesEnoughHugePages() {
    TypedPage page = page("administration/huge-pages.md");
    int reserved =
        Integer.parseInt(page.code(".*nr_hugepages.*").replaceFirst("(?s).* = (\\d+).*", "$1"));
    startWriter(FIRST, SECOND);

    ARBITER.type(page.code("regent config set shared_buffers .*"));
    ARBITER.type(page.code("regent restart --pending"));

    cluster.awaitRedundant();
    for (Machine each : DATA) {
      assertThat(each.sql("show shared_buffers")).isEqualTo("6GB");
      String needed = each.type(page.code("sudo -u postgres psql [^\n]*")).strip();
      assertThat(Integer.parseInt(needed)).isBetween(1, reserved);
    }
    assertThat(ARBITER.type(page.code("regent restart")))
        .contains("pg-1: PostgreSQL restarted", "pg-2: PostgreSQL restarted");
  }

  /** The host may lack the example's memory, so each GB of the page becomes 10 MB. */
  @Test
  @Order(8)
  void theClusterMovesToLargerMachines() {
    TypedPage page = page("administration/larger-machines.md");
    startWriter(FIRST, SECOND, THIRD, FOURTH);
    for (Machine added : List.of(THIRD, FOURTH)) {
      installMailScript(added);
      prepareTablespace(added);
      new TypedPage(page.text().replace("pg-3", added.name()).replace("10.0.7.4", added.address()))
          .type("Add the new machines", (name, lines) -> named(name).type(lines));
    }
    cluster.awaitRedundant(FIRST, SECOND, THIRD, FOURTH);
    assertThat(FIRST.type(page.code("regent url"))).contains("10.0.7.4:5432", "10.0.7.6:5432");

    FIRST.type(page.lines("Update the clients and switch over"));
    cluster.awaitRedundant(THIRD, FOURTH);
    assertThat(cluster.primary()).isEqualTo(THIRD);
    THIRD.type(page.lines("Remove the old machines"));
    ARBITER.type(
        """
        sed -i 's/pg-1/pg-3/; s/10.0.7.1/10.0.7.4/; s/pg-2/pg-4/; s/10.0.7.2/10.0.7.6/' /etc/regent/application.conf
        for member in pg-3 pg-4; do scp /etc/regent/application.conf $member:/etc/regent/; done
        regent reload""");
    THIRD.type(page.lines("Raise the memory settings").replace("GB", "0MB"));

    cluster.awaitRedundant(THIRD, FOURTH);
    assertThat(cluster.status().witnesses()).containsExactlyInAnyOrder("pg-3", "pg-4", "arbiter");
    for (Machine each : List.of(THIRD, FOURTH)) {
      assertThat(each.sql("show shared_buffers; show effective_cache_size"))
          .isEqualTo("160MB\n480MB");
    }
    awaitOutput(THIRD, "regent doctor", "No problems found");
  }

  private void startWriter(Machine... data) {
    writer = Optional.of(RemoteWriter.start(WEB, data));
  }

  /** Repeats the script until its output or its errors contain all these texts. */
  private void awaitOutput(Machine machine, String script, String... texts) {
    cluster.await.untilAsserted(
        TestCluster.TIMEOUT, () -> assertThat(outputOf(machine, script)).contains(texts));
  }

  /** Waits for the status that the page shows, in which pg-1 is the primary. */
  private void awaitCheckBeforeEachServer(Machine machine) {
    cluster.await.untilAsserted(
        TestCluster.TIMEOUT,
        () ->
            assertThat(outputOf(machine, "regent status").replaceFirst("about \\d+ s", "about 1 s"))
                .startsWith(PATCHING.code("Primary: .*"))
                .doesNotContain("MEMBER_UNREACHABLE"));
  }

  /** Enters the test's own mail server, as the page tells the reader to. */
  private static void installMailScript(Machine machine) {
    String path = HOOKS.code("/usr/local/bin/regent-mail");
    String server = "smtp://" + WEB.address();
    String script = HOOKS.code("#!/bin/sh.*").replaceAll("smtp://\\S+", server);
    assertThat(script).contains(server);
    append(machine, path, script);
    machine.type("chmod 755 " + path);
  }

  private static void prepareTablespace(Machine machine) {
    machine.type(ADD_DISK);
    machine.type(TABLESPACES.blocks("Create a tablespace").getFirst());
  }

  private static void append(Machine machine, String file, String text) {
    machine.type("cat >>%s <<'END'\n%s\nEND".formatted(file, text));
  }

  private static int timeline(Machine primary) {
    return Integer.parseInt(
        primary.sql("select left(pg_walfile_name(pg_current_wal_lsn()), 8)"), 16);
  }

  private static String outputOf(Machine machine, String script) {
    return machine.tryToType("exec 2>&1\n" + script).output();
  }

  private static String diagnosis() {
    return Stream.of(FIRST, SECOND, ARBITER, THIRD, FOURTH)
        .map(each -> "\n== %s\n%s".formatted(each.name(), outputOf(each, DIAGNOSIS)))
        .collect(Collectors.joining());
  }
}
