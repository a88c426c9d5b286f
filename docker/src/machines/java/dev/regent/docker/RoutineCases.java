package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.SECOND;
import static dev.regent.docker.MachineCluster.THIRD;
import static dev.regent.docker.MachineCluster.TIMEOUT;
import static dev.regent.docker.MachineCluster.named;
import static dev.regent.docker.MachineCluster.page;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Takes one adopted database through the routine tasks of the manual, on one Debian release. Each
 * case continues with the cluster that the previous one has left.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class RoutineCases {
  private static final String ADDRESSES = "administration/addresses.md";
  private static final String KEPT = "select count(*) from kept";
  private static final String SECRETS = "cd /etc/regent/secrets; stat -c '%n %U:%G %a' *; cat *";
  private static final String MOUNT_DISK = "mkdir -p %1$s; mount -t tmpfs -o size=8g disk %1$s";

  private final Debian debian;
  private final MachineCluster cluster = new MachineCluster();

  RoutineCases(Debian debian) {
    this.debian = debian;
  }

  @BeforeAll
  void begin() throws IOException {
    MachineCluster.bootMembers(debian);
    // Unlike a real disk, a container's file system cannot rename a directory of its image.
    FIRST.type(
        debian.versioned(
            """
            systemctl stop postgresql@17-main
            mv /var/lib/postgresql/17/main /var/lib/postgresql/copy
            mv /var/lib/postgresql/copy /var/lib/postgresql/17/main
            systemctl start postgresql@17-main"""));
    FIRST.sql("create table kept as select generate_series(1, 1000) as number");
    cluster.type("install/debian.md", "Create the cluster");
    cluster.awaitRedundant();
    // All machines share this host's processors, so a command on one can pause another.
    ARBITER.type("regent config set timing.lease 3s");
  }

  @AfterAll
  void end() {
    Machine.removeAll();
  }

  @Test
  @Order(1)
  void aSettingIsValidatedShownAndUnsetOnEveryMember() {
    String files = FIRST.type("cat /etc/regent/*.conf");
    Program.Result invalid = ARBITER.tryToType("regent config set work_mem much");
    assertThat(invalid.status()).isEqualTo(1);
    assertThat(invalid.errors()).contains("nothing was changed", "work_mem");

    String output =
        ARBITER.type(page("administration/cluster-settings.md").introduction().getFirst());

    assertThat(output)
        .contains(
            "stored postgres.settings.work_mem on arbiter, pg-1, pg-2",
            "pg-1, pg-2: postgres.settings.work_mem = 16MB (cluster setting)",
            "removed postgres.settings.work_mem on arbiter, pg-1, pg-2")
        .containsPattern("postgres.binaries = .* \\(/etc/regent/application.conf:\\d+\\)");
    awaitWorkMemory(FIRST, "4MB");
    awaitWorkMemory(SECOND, "4MB");
    assertThat(FIRST.type("cat /etc/regent/*.conf")).isEqualTo(files);
  }

  private void awaitWorkMemory(Machine machine, String value) {
    cluster.await.until(
        "work_mem is %s on %s".formatted(value, machine.name()),
        TIMEOUT,
        () -> machine.sql("show work_mem").equals(value));
  }

  @Test
  @Order(2)
  void aPasswordChangeReachesEveryMemberIncludingOneThatMissedIt() {
    cluster.makePrimary(FIRST, SECOND);
    String former = FIRST.type("cat /etc/regent/secrets/app").strip();
    String rotation =
        "editor() { echo new-app >\"$1\"; }\n"
            + page("administration/authentication.md").blocks("Password rotation").getFirst();
    FIRST.type("cd /etc/regent/secrets; echo new-replicator >replicator; echo new-rewind >rewind");
    SECOND.type("systemctl stop ssh");

    Program.Result incomplete = FIRST.tryToType(rotation);

    assertThat(incomplete.status()).isEqualTo(1);
    assertThat(incomplete.errors()).contains("not copied to pg-2");
    cluster.await.until(
        "the doctor names the outdated files",
        TIMEOUT,
        () -> ARBITER.tryToType("regent doctor").output().contains("[PASSWORDS_DIFFER]"));
    SECOND.type("systemctl start ssh");

    assertThat(FIRST.type(rotation)).contains("pg-2: the files are updated");

    assertThat(SECOND.type(SECRETS)).isEqualTo(FIRST.type(SECRETS));
    cluster.makePrimary(SECOND, FIRST);
    assertThat(canLogIn(SECOND, "new-app")).isTrue();
    assertThat(canLogIn(SECOND, former)).isFalse();
    awaitNoProblems();
  }

  private static boolean canLogIn(Machine machine, String password) {
    return machine
        .tryToType("PGPASSWORD='%s' psql -h 127.0.0.1 -U app -c '' postgres".formatted(password))
        .succeeded();
  }

  @Test
  @Order(3)
  void theDataDirectoryMovesToAnotherDiskAndStaysThereThroughARewind() {
    String link = debian.versioned("/var/lib/postgresql/17/main");
    cluster.makePrimary(SECOND, FIRST);
    FIRST.type(MOUNT_DISK.formatted("/data") + "; systemctl stop regent");

    String output =
        FIRST.type(
            page("administration/data-directory.md")
                .lines("Move the data directory to another disk"));

    assertThat(output).contains("delete the old copy: " + link + ".old");
    cluster.makePrimary(FIRST, SECOND);
    FIRST.type("rm -r %s.old".formatted(link));
    // The paused WAL sender makes the primary die with WAL that the standby never gets.
    FIRST.type(
        """
        cd /
        kill -STOP "$(runuser -u postgres -- psql -XAtc 'select pid from pg_stat_replication')"
        runuser -u postgres -- psql -c 'set synchronous_commit = local' -c 'delete from kept'
        systemctl kill --signal=KILL regent
        systemctl stop regent""");
    cluster.await.until("pg-2 is the primary", TIMEOUT, () -> cluster.status().serves("pg-2"));
    FIRST.type("systemctl start regent");

    cluster.awaitRedundant();
    assertThat(FIRST.type("journalctl --unit=regent")).contains("rewound this copy");
    assertThat(FIRST.type("readlink " + link)).isEqualTo("/data/pgdata\n");
    assertThat(FIRST.sql(KEPT)).isEqualTo("1000");
    assertThat(FIRST.type("pg_lsclusters")).contains(" online,recovery ");
    awaitNoProblems();
  }

  /** The routing table prefers another address of the machine to the configured one. */
  @Test
  @Order(4)
  void oneMemberGetsANewAddressAndConnectsFromIt() {
    cluster.makePrimary(FIRST, SECOND);
    String copy = copyOf(SECOND);
    long epoch = cluster.status().epoch();
    SECOND.type(
        """
        systemctl stop regent
        ip -4 address flush dev eth0
        ip address add 10.0.7.21/24 dev eth0
        ip address add 10.0.7.22/24 dev eth0""");
    enterAddress(SECOND, "10.0.7.22", List.of(FIRST, SECOND, ARBITER));

    cluster.type(ADDRESSES, "Change one member's address");

    cluster.awaitRedundant();
    assertThat(FIRST.sql("select client_addr from pg_stat_replication")).isEqualTo("10.0.7.22");
    assertThat(ARBITER.type("regent url")).contains("10.0.7.22:5432");
    assertThat(copyOf(SECOND)).as("pg-2 was not cloned").isEqualTo(copy);
    assertThat(cluster.status().epoch()).as("pg-1 stayed the primary").isEqualTo(epoch);
    awaitNoProblems();
  }

  /** Corrects a machine's address in the configuration and the hosts file of these members. */
  private void enterAddress(Machine moved, String address, List<Machine> members) {
    for (Machine each : members) {
      // Docker mounts the hosts file, so sed cannot replace it.
      each.type(
          """
          for file in /etc/regent/application.conf /etc/hosts; do
            text=$(sed 's/\\b%s\\b/%s/' $file)
            echo "$text" >$file
          done"""
              .formatted(cluster.addressOf(moved), address));
    }
    cluster.recordAddress(moved, address);
  }

  /** The new machine's data directory is an empty mount point. */
  @Test
  @Order(5)
  void aReplacementGetsTheDataTheSettingsAndThePasswords() throws IOException {
    MachineCluster.boot(debian.withPostgres(), THIRD);
    THIRD.type(
        MOUNT_DISK.formatted("/var/lib/regent/data") + "; chown -R postgres: /var/lib/regent");
    FIRST.type("regent config set work_mem 24MB");
    SECOND.kill();

    cluster.type("administration/replace-machine.md", "Replace a data member");

    assertThat(THIRD.sql(KEPT)).as("the removal has waited for the data").isEqualTo("1000");
    THIRD.type("test -e /var/lib/regent/data/pgdata/PG_VERSION");
    assertThat(THIRD.type(SECRETS)).isEqualTo(FIRST.type(SECRETS));
    awaitWorkMemory(THIRD, "24MB");
    for (Machine each : List.of(FIRST, ARBITER)) {
      each.type("sed -i 's/pg-2/pg-3/; s/10.0.7.22/10.0.7.4/' /etc/regent/application.conf");
    }
    THIRD.type("sed -i /pg-2/d /etc/regent/application.conf; regent reload");
    cluster.makePrimary(THIRD, FIRST);
    assertThat(canLogIn(THIRD, "new-app")).isTrue();
    awaitNoProblems();
  }

  @Test
  @Order(6)
  void allAddressesChangeWhileTheClusterIsStopped() {
    List<Machine> members = List.of(FIRST, THIRD, ARBITER);
    List<String> copies = List.of(copyOf(FIRST), copyOf(THIRD));
    members.forEach(each -> each.type("systemctl stop regent"));
    Machine.createOtherNetwork();
    members.forEach(each -> enterAddress(each, each.moveToOtherNetwork(), members));
    FIRST.type(
        """
        regent certificates --folder /root/regent --member pg-1=10.0.8.1,localhost --member pg-3=10.0.8.4,localhost
        cp /root/regent/pg-1/member.crt /root/regent/pg-1/member.key /etc/regent/tls/
        scp /root/regent/pg-3/member.crt /root/regent/pg-3/member.key pg-3:/etc/regent/tls/""");
    String readdress = page(ADDRESSES).lines("Change all addresses").lines().toList().getFirst();

    for (Machine each : members) {
      assertThat(each.type(readdress))
          .contains("pg-1 is now at 10.0.8.1", "pg-3 is now at 10.0.8.4", "arbiter is now at");
    }
    members.forEach(each -> each.type("systemctl start regent"));

    cluster.awaitRedundant(FIRST, THIRD);
    cluster.primary().sql("insert into kept values (1001)");
    cluster.makePrimary(FIRST, THIRD);
    assertThat(List.of(copyOf(FIRST), copyOf(THIRD))).as("no member was cloned").isEqualTo(copies);
    assertThat(ARBITER.type("regent url")).contains("10.0.8.4:5432").doesNotContain("10.0.7.");
    awaitNoProblems();
  }

  @Test
  @Order(7)
  void uninstallingReturnsTheMovedDatabaseToDebianWithoutSlots() {
    cluster.makePrimary(FIRST, THIRD);
    assertThat(
            FIRST.sql(
                "select slot_name from pg_replication_slots where slot_name <> 'regent__rewind'"))
        .isEqualTo("regent_pg_3");

    page("administration/uninstall.md")
        .type(
            "Return to plain PostgreSQL",
            (machine, lines) -> named(machine).type(debian.versioned(lines)));

    FIRST.type(debian.versioned("systemctl restart postgresql@17-main"));
    assertThat(FIRST.sql("insert into kept values (1002); " + KEPT)).isEqualTo("1002");
    FIRST.type("test -e /data/pgdata/postmaster.pid");
    assertThat(FIRST.sql("select count(*) from pg_replication_slots")).isEqualTo("0");
    assertThat(THIRD.type("ls /var/lib/regent/data/pgdata/pg_replslot")).isEmpty();
    assertThat(FIRST.type("nft list tables")).doesNotContain("regent");
    assertThat(canLogIn(FIRST, "new-app")).isTrue();
  }

  /** Returns the ID of the member's data directory, which changes when it is cloned or rewound. */
  private String copyOf(Machine machine) {
    return cluster.status().row(machine.name()).orElseThrow().copy().orElseThrow();
  }

  private void awaitNoProblems() {
    cluster.await.until(
        "the doctor finds no problem",
        TIMEOUT,
        () -> ARBITER.tryToType("regent doctor").succeeded());
  }
}
