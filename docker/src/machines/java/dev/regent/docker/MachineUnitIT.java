package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.SECOND;
import static dev.regent.docker.MachineCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Installs a release from its apt repository, and checks that PostgreSQL can do under Regent's unit
 * whatever it can do under Debian's.
 */
@Area("systemd")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class MachineUnitIT {
  private static final String DATA = "/var/lib/postgresql/17/main";

  /** The bits of the capabilities that the unit's CapabilityBoundingSet omits. */
  private static final long OMITTED_CAPABILITIES =
      1L << 16 | 1L << 17 | 1L << 22 | 1L << 25 | 1L << 32 | 1L << 33;

  /** Prints what the postmaster inherits from its unit, as lines of the form NAME: VALUE. */
  private static final String POSTMASTER =
      """
      cd /proc/$(head -n 1 %s/postmaster.pid)
      grep -E '^(Umask|[UG]id|Groups|Cap|NoNewPrivs|Seccomp|Speculation|THP|SigIgn|Cpus_allowed|Mems_allowed)' status
      sed -E '1d; s/  +/: /' limits
      grep -H . oom_score_adj coredump_filter personality | sed 's/:/: /'
      for name in root ns/*; do echo "$name: $(readlink $name)"; done
      echo "scheduling: $(ps -o nice=,cls=,rtprio= ${PWD##*/}) $(ionice -p ${PWD##*/})"
      unit=$(ps -o unit= ${PWD##*/})
      systemctl show --property=OOMScoreAdjust,TasksMax,MemoryMax,DevicePolicy $unit | sed 's/=/: /'
      """
          .formatted(DATA);

  /** The cluster is created again, because overlayfs cannot rename a directory of the image. */
  private static final String DEBIANS_CLUSTER =
      """
      pg_dropcluster --stop 17 main
      pg_createcluster 17 main
      echo 'host all all 10.0.7.0/24 scram-sha-256' >>/etc/postgresql/17/main/pg_hba.conf
      systemctl start postgresql@17-main""";

  /** Compiles the suite's C functions for the installed version of PostgreSQL. */
  private static final String BUILD_SUITE =
      """
      apt-get install --no-install-recommends gcc libc6-dev bzip2 >/dev/null
      version=$(dpkg-query --show --showformat='${Version}' postgresql-17)
      mkdir /srv/suite
      cd /srv/suite
      apt-get indextargets --format 'deb-src $(SITE) $(RELEASE) main' 'Created-By: Packages' 'Component: main' |
        sort -u >/etc/apt/sources.list.d/source.list
      apt-get update -qq -o Dir::Etc::sourcelist=sources.list.d/source.list -o Dir::Etc::sourceparts=- --no-list-cleanup
      apt-get source -qq --download-only postgresql-17=$version
      apt-get download -qq postgresql-server-dev-17=$version
      dpkg --extract ./*.deb headers
      tar --extract --file ./*.orig.tar.* --strip-components=4 --wildcards '*/src/test/regress/*'
      gcc -shared -fPIC -D_GNU_SOURCE -I headers/usr/include/postgresql/17/server -o regress.so regress.c
      cp /usr/lib/postgresql/17/lib/{autoinc,refint}.so .
      chown -R postgres /srv/suite""";

  private static final String RUN_SUITE =
      """
      cd /srv/suite
      runuser -u postgres -- /usr/lib/postgresql/17/lib/pgxs/src/test/regress/pg_regress --bindir=/usr/lib/postgresql/17/bin \\
        --dlpath=. --schedule=parallel_schedule --max-connections=4 || head -n 200 regression.diffs""";

  private final MachineCluster cluster = new MachineCluster();
  private Map<String, String> underDebian = Map.of();
  private boolean hasJoined;

  @BeforeAll
  void install() throws IOException {
    BuiltRelease.require();
    Machine.createNetwork();
    MachineCluster.bootWithoutPackage(Debian.TRIXIE.withPostgres(), FIRST, SECOND);
    MachineCluster.bootWithoutPackage(Debian.TRIXIE.plain(), ARBITER);
    BuiltRelease.install(
        List.of(FIRST, SECOND, ARBITER),
        () -> {
          // The archive has the source of only the current minor version.
          FIRST.type("apt install regent postgresql-17");
          SECOND.type("apt install regent postgresql-17");
          ARBITER.type("apt install --no-install-recommends regent");
        });
    FIRST.type(DEBIANS_CLUSTER);
    FIRST.sql("create table kept as select generate_series(1, 1000) as number");
    underDebian = postmaster();
    MachineCluster.joinOthers("");
  }

  @AfterAll
  void end() {
    Machine.removeAll();
  }

  @Test
  @Order(1)
  void aFailedJoinLeavesDebiansClusterAsItWas() {
    FailedJoin.leavesTheMachineAsItWas(DATA);
  }

  /** The differences are those of docs/reference/differences.md. */
  @Test
  @Order(2)
  void thePostmasterDiffersFromDebiansOnlyAsTheManualSays() {
    joinFirst();
    cluster.awaitRedundant();

    Map<String, String> underRegent = postmaster();

    assertThat(underRegent).containsEntry("OOMScoreAdjust", "-900").containsKey("ns/mnt");
    Map<String, String> expected = new TreeMap<>(underDebian);
    long capabilities = Long.parseLong(underDebian.get("CapBnd"), 16) & ~OMITTED_CAPABILITIES;
    expected.put("CapBnd", "%016x".formatted(capabilities));
    for (String name : List.of("Max open files", "Max locked memory", "Max nice priority")) {
      for (int column : List.of(0, 1)) {
        assertThat(limit(underRegent, name, column))
            .as(name)
            .isGreaterThanOrEqualTo(limit(underDebian, name, column));
      }
      expected.put(name, underRegent.get(name));
    }
    assertThat(underRegent).containsExactlyInAnyOrderEntriesOf(expected);
  }

  /** The fence must be able to start nft after an update of Java, or it would block all clients. */
  @Test
  @Order(2)
  void theNodeHasPriorityAClassCacheAndItsOwnViewOfJava() {
    joinFirst();
    String node = "/proc/$(systemctl show --value --property=MainPID regent)";

    assertThat(FIRST.type("cut -d ' ' -f 19 %s/stat".formatted(node))).contains("-15");
    assertThat(FIRST.type("readlink %s/exe".formatted(node))).contains("/var/cache/regent/");
    assertThat(FIRST.type("regent switchover --lacking 2>&1 || true"))
        .doesNotContain("[error]", "[warning]");
    assertThat(FIRST.type("grep jsa %s/maps".formatted(node))).contains("/var/cache/regent/");
  }

  /** The regression suite is in another area, in which no earlier test has run. */
  private void joinFirst() {
    if (!hasJoined) {
      FIRST.type(MachineCluster.JOIN_FIRST);
      hasJoined = true;
    }
  }

  /** Returns the soft limit for column 0, and the hard limit for column 1. */
  private static long limit(Map<String, String> facts, String name, int column) {
    String value = facts.getOrDefault(name, "").split(" ", -1)[column];
    return value.equals("unlimited") ? Long.MAX_VALUE : Long.parseLong(value);
  }

  /** These containers cannot have a negative score, so the postmaster gets a positive one. */
  @Test
  @Order(3)
  void aBackendDoesNotInheritThePostmastersOomScore() {
    Machine primary = cluster.primary();
    String data = primary.sql("show data_directory");
    String file = "/proc/$(head -n 1 %s/postmaster.pid)/oom_score_adj".formatted(data);
    primary.type("echo 1 >" + file);

    String score = primary.sql("select pg_read_file('/proc/self/oom_score_adj')::int");

    primary.type("echo 0 >" + file);
    assertThat(score).isEqualTo("0");
  }

  private static Map<String, String> postmaster() {
    Map<String, String> facts = new TreeMap<>();
    FIRST
        .type(POSTMASTER)
        .lines()
        .map(line -> line.split(":", 2))
        .forEach(parts -> facts.put(parts[0], parts[1].strip().replaceAll("\\s+", " ")));
    return facts;
  }

  @Test
  @Order(3)
  void copyUsesTheMachinesFilesAndPrograms() {
    Machine primary = cluster.primary();
    primary.type(
        """
        install -d -o postgres /home/dba /srv/export
        echo 7 | tee /tmp/in.csv >/home/dba/in.csv
        install -m 4755 -o nobody /usr/bin/id /usr/local/bin/setuid-id""");

    primary.sql("create table copied (line text)");
    primary.sql("copy copied from '/tmp/in.csv'; copy copied from '/home/dba/in.csv'");
    primary.sql("copy copied from program 'setuid-id -un; nft list tables 2>&1 | head -n 1'");
    primary.sql("copy copied to '/tmp/out.csv'; copy copied to '/srv/export/out.csv'");

    assertThat(primary.type("cmp /tmp/out.csv /srv/export/out.csv; cat /tmp/out.csv"))
        .startsWith("7\n7\nnobody\n")
        .contains("Operation not permitted");
  }

  @Test
  @Order(3)
  void thePackageHasTheManualTheAlertsTheDashboardAndTheWriter() {
    ARBITER.type(
        "ls /usr/share/regent/{alerts.yml,grafana.json} /usr/share/doc/regent/docs/runbook.md");

    assertThat(RemoteWriter.start(ARBITER, FIRST, SECOND).finish().exitStatus()).isZero();
  }

  @Test
  @Order(4)
  @Area("applications")
  void postgresqlsRegressionSuitePasses() {
    joinFirst();
    cluster.makePrimary(FIRST, SECOND);
    FIRST.type(BUILD_SUITE);

    assertThat(FIRST.type(RUN_SUITE))
        .containsPattern("\nok \\d+ +- tablespace ")
        .containsPattern("# All \\d{3} tests passed");

    cluster.awaitRedundant();
    cluster.primary().sql("drop database regression");
  }

  @Test
  @Order(5)
  void aStandbyBecomesWarm() {
    cluster.makePrimary(FIRST, SECOND);
    FIRST.type("cd / && runuser -u postgres -- pgbench --initialize --scale=8 app");

    cluster.await.untilAsserted(
        TIMEOUT,
        () ->
            assertThat(ARBITER.tryToType("regent status").output())
                .containsPattern("pg-2: warm, \\d+"));
  }

  @Test
  @Order(6)
  void aBackupThatIsEnabledAfterwardsIsRestored() {
    ARBITER.type("apt install --no-install-recommends pgbackrest");
    for (Machine each : List.of(ARBITER, SECOND, FIRST)) {
      each.type(
          "echo 'regent.backup.repository = \"arbiter:/var/lib/pgbackrest\"'"
              + " >>/etc/regent/application.conf");
    }
    FIRST.type(MachineCluster.page("backup/backups.md").lines("Enable backups"));
    cluster.await.untilAsserted(
        TIMEOUT,
        () -> assertThat(ARBITER.tryToType("regent status").output()).contains("last verified"));
    Machine primary = cluster.primary();
    primary.sql("insert into kept values (1001)");
    String beforeDrop = primary.sql("select clock_timestamp()");
    primary.sql("drop table kept");

    primary.type("regent restore --time '%s' --yes".formatted(beforeDrop));

    cluster.awaitRedundant();
    assertThat(cluster.primary().sql("select count(*) from kept")).isEqualTo("1001");
  }

  @Test
  @Order(7)
  void aSystemCallThatTheOperatorHasForbiddenIsLogged() {
    cluster.makePrimary(FIRST, SECOND);
    SECOND.type(
        """
        mkdir -p /run/systemd/system/regent.service.d
        printf '[Service]\\nSystemCallFilter=~mincore:EPERM\\n' >/run/systemd/system/regent.service.d/filter.conf
        systemctl daemon-reload
        systemctl restart regent""");
    FIRST.type("cd / && runuser -u postgres -- pgbench --select-only --transactions=5000 app");

    cluster.await.untilAsserted(
        TIMEOUT,
        () ->
            assertThat(SECOND.type("journalctl --unit=regent"))
                .contains("system call mincore failed"));
  }

  @Test
  @Order(8)
  void thePoolerStartsWithoutPostgresqlsRuntimeDirectory() {
    FIRST.type("scp regent/pooler.bundle arbiter:");
    ARBITER.type(
        """
        apt install --no-install-recommends pgbouncer postgresql-client
        systemctl stop pgbouncer
        rm -r /run/postgresql
        regent setup --join pooler.bundle""");

    String query =
        "PGPASSWORD=$(cat /etc/regent-pooler/passwords/app) psql -h localhost -p 6432 -U app -c select";
    cluster.await.until("the pooler answers", TIMEOUT, () -> ARBITER.tryToType(query).succeeded());
  }
}
