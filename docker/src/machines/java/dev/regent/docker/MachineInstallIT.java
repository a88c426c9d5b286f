package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the other ways to get Regent onto machines: Ansible, the RPM, the archive and an update.
 */
@Area("install")
final class MachineInstallIT {
  private static final List<Machine> MEMBERS = List.of(ARBITER, SECOND, FIRST);
  private static final TypedPage OTHER_SYSTEMS =
      MachineCluster.page("install/other-distributions.md");

  private final MachineCluster cluster = new MachineCluster();

  @BeforeEach
  void begin() {
    Machine.createNetwork();
  }

  @AfterEach
  void end() {
    Machine.removeAll();
  }

  /** The arbiter's machine is also the control node. */
  @ParameterizedTest
  @EnumSource
  void thePlaybookCreatesAClusterAndChangesNothingOnItsSecondRun(Debian debian) throws IOException {
    MachineCluster.boot(debian.withPostgres(), FIRST, SECOND);
    MachineCluster.boot(debian.plain(), ARBITER);
    ARBITER.type("apt-get install --no-install-recommends ansible-core python3-apt >/dev/null");
    ARBITER.put(Path.of("../machines/ansible"), "/root/ansible");
    String play =
        "mv regent.deb ansible 2>/dev/null || true; cd ansible; export LC_ALL=C.UTF-8\n"
            + MachineCluster.page("install/ansible.md").lines("Run the playbook");

    ARBITER.type(play);
    cluster.awaitRedundant();

    assertThat(ARBITER.type(play).lines().filter(line -> line.contains("changed=")))
        .hasSize(3)
        .allMatch(line -> line.contains("changed=0 "));
    SECOND.type("test -z \"$(find /root -name '*.bundle')\"");
    theDatabaseThatRegentCreatedOutlivesIt(debian);
  }

  private void theDatabaseThatRegentCreatedOutlivesIt(Debian debian) {
    Machine primary = cluster.primary();
    primary.sql("create table kept as select 1");
    (primary.equals(FIRST) ? SECOND : FIRST).type("apt-get remove regent");
    String section = "Keep a database that Debian's unit does not run";
    assertThat(primary.type("apt-get purge regent")).contains(section);

    primary.type(
        debian.versioned(MachineCluster.page("administration/uninstall.md").lines(section)));

    assertThat(primary.sql("insert into kept values (2); select count(*) from kept"))
        .isEqualTo("2");
    assertThat(primary.sql("select count(*) from pg_replication_slots")).isEqualTo("0");
  }

  /**
   * No RPM-based distribution is at hand, so this test uses Debian's {@code rpm}, and moves
   * Debian's PostgreSQL programs to where the PGDG RPMs have them.
   */
  @Test
  void theRpmAndTheArchiveFindPostgresqlInThePgdgLayout() throws IOException {
    MachineCluster.boot(Debian.BOOKWORM.withPostgres(), FIRST, SECOND);
    MachineCluster.boot(Debian.BOOKWORM.plain(), ARBITER);
    for (Machine each : List.of(FIRST, SECOND)) {
      each.type(
          """
          systemctl start postgresql@15-main
          pg_dropcluster --stop 15 main
          mv /usr/lib/postgresql/15 /usr/pgsql-15
          rm /usr/bin/pg_lsclusters
          rm -r /var/log/postgresql""");
    }
    FIRST.put(MachineCluster.built("*.rpm"), "/root/regent.rpm");
    FIRST.type(
        "apt-get install --no-install-recommends rpm >/dev/null; rpm -i --nodeps regent.rpm");
    for (Machine each : List.of(SECOND, ARBITER)) {
      each.put(MachineCluster.built("*-linux-*.tar.gz"), "/root/regent.tar.gz");
      each.type(OTHER_SYSTEMS.blocks("Install the archive").getFirst());
    }

    createCluster();
    FIRST.type("rpm --verify --nodeps regent; rpm --reinstall --nodeps regent.rpm");
    cluster.awaitRedundant();

    assertThat(FIRST.type("cat /etc/regent/application.conf")).contains("/usr/pgsql-15/bin");
    FIRST.type("rpm --erase regent");
    SECOND.type(OTHER_SYSTEMS.blocks("Install the archive").getLast());
    for (Machine each : List.of(FIRST, SECOND)) {
      each.type("test ! -e /usr/lib/regent; test -e /var/lib/regent/data/PG_VERSION");
      assertThat(each.type("ss -Hltn")).doesNotContain(":5432 ", ":7355 ");
    }
  }

  /** The released package needs Java from the distribution, so it runs only on Debian 13. */
  @Test
  void anUpdateFromTheReleasedPackageProtectsTheAdoptedDatabase() throws IOException {
    Path released = MachineCluster.find(Release.THIRD.packages(), "*.deb");
    MachineCluster.boot(Debian.TRIXIE.withPostgres(), FIRST, SECOND);
    MachineCluster.boot(Debian.TRIXIE.plain(), ARBITER);
    for (Machine each : MEMBERS) {
      each.put(released, "/root/released.deb");
      each.type("apt-get install --no-install-recommends ./released.deb >/dev/null");
    }
    FIRST.type("systemctl start postgresql@17-main");
    FIRST.sql("create table kept as select generate_series(1, 1000) as number");
    createCluster();

    cluster.type("upgrades/regent.md", "Rolling upgrade on servers");

    cluster.awaitRedundant();
    FIRST.type(
        "cmp /proc/$(systemctl show -P MainPID regent)/exe /usr/lib/regent/runtime/bin/java");
    assertThat(FIRST.type("pg_lsclusters")).contains(" online", "managed-by-regent");
    assertThat(SECOND.type("regent setup --join pg-2.bundle")).contains("Nothing was changed.");
    assertThat(FIRST.type("regent setup --add arbiter-2=10.0.7.5 --role arbiter"))
        .contains("arbiter-2.bundle");
    assertThat(SECOND.type("apt-get install --allow-downgrades ./released.deb; pg_lsclusters"))
        .contains("/var/lib/postgresql/17/main");
    SECOND.type("apt-get remove regent");
    FIRST.type("apt-get remove regent");
    assertThat(FIRST.sql("select count(*) from kept")).isEqualTo("1000");
  }

  /** Runs the manual's commands, except for those that install the Debian package. */
  private void createCluster() {
    MachineCluster.page("install/debian.md")
        .type(
            "Create the cluster",
            (machine, lines) -> {
              if (!lines.startsWith("apt install")) {
                MachineCluster.named(machine).type(lines);
              }
            });
    cluster.awaitRedundant();
  }
}
