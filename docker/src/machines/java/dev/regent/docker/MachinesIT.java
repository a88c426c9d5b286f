package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.POOLER;
import static dev.regent.docker.MachineCluster.SECOND;
import static dev.regent.docker.MachineCluster.THIRD;
import static dev.regent.docker.MachineCluster.TIMEOUT;
import static dev.regent.docker.MachineCluster.WEB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.TestCluster;
import dev.regent.testing.cluster.WriterReport;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Runs every command of {@code docs/install/debian.md} on machines with plain Debian. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Area("manual-pages")
final class MachinesIT {
  private static final String VIRTUAL_ADDRESS = "10.0.7.100";
  private static final String PROXY = "localhost:6433";
  private static final String PRIMARY_PORT =
      "%s:5433,%s:5433".formatted(FIRST.address(), SECOND.address());

  /** Drops all packets from and to the machine for six seconds. */
  private static final String BLACKOUT =
      """
      nft --file - <<END
      table inet chaos {
        chain arriving { type filter hook prerouting priority -400; iifname eth0 drop; }
        chain leaving { type filter hook postrouting priority 400; oifname eth0 drop; }
      }
      END
      sleep 6
      nft delete table inet chaos""";

  private static final String OPEN_TRANSACTIONS =
      "select count(*) from pg_stat_activity where usename = 'app' and backend_xid is not null";

  /** At most ten, because the writer's report lists only ten outages. */
  private static final int KILLS = Integer.getInteger("kills", 1);

  private static final String KEPT = "select count(*) from kept";

  private static MachineCluster cluster;

  @BeforeAll
  static void begin() throws IOException {
    cluster = MachineCluster.begin();
  }

  @AfterAll
  static void end() {
    Machine.removeAll();
  }

  @Test
  @Order(1)
  void existingDatabaseBecomesAClusterAsTheManualDescribes() {
    FIRST.type("apt-get install postgresql-17 >/dev/null");
    FIRST.type(
        """
        echo 'host all all 10.0.7.0/24 scram-sha-256' >>/etc/postgresql/17/main/pg_hba.conf
        echo "listen_addresses = '*'" >/etc/postgresql/17/main/conf.d/clients.conf
        systemctl restart postgresql@17-main""");
    FIRST.sql("create table kept as select generate_series(1, 1000) as number");

    cluster.type("install/debian.md", "Create the cluster");

    cluster.awaitRedundant();
    assertThat(SECOND.sql(KEPT)).isEqualTo("1000");
    assertThat(FIRST.type("systemctl is-active regent postgresql@17-main || true"))
        .isEqualTo("active\ninactive\n");
    assertThat(ARBITER.type("regent doctor")).startsWith("No problems found");
  }

  /** The test exhausts the heap with an oversized configuration file. */
  @Test
  @Order(2)
  void nodeThatRunsOutOfMemoryIsRestartedAndLogsTheCause() {
    ARBITER.type(
        """
        cp -p /etc/regent/application.conf .
        echo -n '#' >>/etc/regent/application.conf
        truncate --size=+300M /etc/regent/application.conf""");
    FIRST.tryToType("regent reload");
    cluster.await.until(
        "systemd starts it again",
        TIMEOUT,
        () -> !ARBITER.type("systemctl show --property=NRestarts --value regent").equals("0\n"));
    ARBITER.type("cp -p application.conf /etc/regent");
    String output =
        cluster.await.present(
            "its log says why",
            TIMEOUT,
            () ->
                ARBITER
                    .type("journalctl --unit=regent")
                    .lines()
                    .filter(line -> line.contains("crashed in its last run"))
                    .findFirst());
    assertThat(output).contains("OutOfMemory", "dev.regent.node.settings");
    cluster.awaitRedundant();
  }

  /** Checks the privileges that docs/reference/security.md describes. */
  @Test
  @Order(2)
  void superuserAndOtherUsersHaveOnlyTheirIntendedPrivileges() {
    assertThat(FIRST.type("nft list tables")).contains("regent_5432");
    assertThat(bySuperuser("nft list tables")).contains("Operation not permitted");
    assertThat(bySuperuser("cat /var/lib/regent/witness/operator.token")).hasSize(32);

    for (String secret :
        List.of("/var/lib/regent/witness", "/etc/regent/secrets", "/etc/regent/tls", "/root")) {
      assertThat(byNobody("ls " + secret)).contains("Permission denied");
    }
    assertThat(byNobody("psql -w -U postgres")).contains("FATAL");

    assertThat(FIRST.type("REGENT_JAVA_OPTIONS=-XshowSettings:properties regent url 2>&1"))
        .as("root follows no link of the node's user")
        .contains("user.name = postgres");
  }

  /** Runs a program as the database superuser, and returns its output. */
  private static String bySuperuser(String program) {
    return FIRST.sql(
        "create temp table said (line text); copy said from program '%s 2>&1 || true'; table said"
            .formatted(program));
  }

  private static String byNobody(String program) {
    return FIRST.type("cd / && runuser -u nobody -- %s 2>&1 || true".formatted(program));
  }

  /** Restarting the primary would cause a switchover at a time that the operator did not choose. */
  @Test
  @Order(2)
  void updateOfALibraryRestartsNoNode() {
    String process = "systemctl show --property=MainPID --value regent";
    String before = ARBITER.type(process);
    String output =
        ARBITER.type(
            """
            apt-get install needrestart >/dev/null
            library=$(readlink --canonicalize /lib/*/libc.so.6)
            cp --preserve "$library" next
            mv next "$library"
            needrestart -r a""");
    assertThat(output).contains("systemctl restart ssh.service", "regent.service");
    assertThat(ARBITER.type(process)).isEqualTo(before);
  }

  @Test
  @Order(2)
  void applicationServerGetsAPoolerAsTheManualDescribes() {
    cluster.type("applications/pgbouncer.md", "Install on an application server");
    RemoteWriter.start(WEB, FIRST, POOLER).finish().assertNothingLost();
    RemoteWriter.start(WEB, FIRST, PROXY).finish().assertNothingLost();
    proxyIsAServiceThatIsRestartedAfterACrash();
  }

  private static void proxyIsAServiceThatIsRestartedAfterACrash() {
    assertThat(proxyProperty("UnitFileState")).isEqualTo("enabled");
    assertThat(WEB.type("stat --format=%U /proc/" + proxyProperty("MainPID")))
        .isEqualTo("postgres\n");

    WEB.type("systemctl stop regent-proxy");
    assertThat(proxyProperty("ActiveState")).as("a stop is not a failure").isEqualTo("inactive");
    WEB.type("systemctl start regent-proxy");
    awaitProxy();

    String crashed = proxyProperty("MainPID");
    WEB.type("kill -KILL " + crashed);
    cluster.await.until(
        "systemd restarts the proxy",
        TIMEOUT,
        () -> !List.of("0", crashed).contains(proxyProperty("MainPID")));
    awaitProxy();
    RemoteWriter.start(WEB, FIRST, PROXY).finish().assertNothingLost();
  }

  private static String proxyProperty(String name) {
    return WEB.type("systemctl show --property=%s --value regent-proxy".formatted(name)).strip();
  }

  private static void awaitProxy() {
    cluster.await.until(
        "the proxy listens on both ports",
        TIMEOUT,
        () -> WEB.type("ss -Hltn").matches("(?s)(?=.*:6433 )(?=.*:6434 ).*"));
  }

  /** Adds a second arbiter in a shared arbiter process, and moves it to another machine. */
  @Test
  @Order(2)
  void sharedArbiterRunsAsAServiceAndMovesToAnotherMachine() {
    for (Machine each : List.of(WEB, THIRD)) {
      each.type(
          """
          apt-get install --no-install-recommends ./regent.deb >/dev/null
          systemctl enable --now regent-arbiter""");
    }
    FIRST.type(
        """
        regent setup --add arbiter-2=%s --role arbiter
        scp /root/regent/arbiter-2.bundle web:"""
            .formatted(WEB.address()));
    WEB.type("regent arbiter add arbiter-2.bundle");
    awaitArbiter(WEB);

    assertThat(WEB.type("regent arbiter move --all --to root@%s".formatted(THIRD.address())))
        .startsWith("regent has moved, in ");
    awaitArbiter(THIRD);
    assertThat(WEB.type("regent status --all; ls /var/lib/regent/clusters")).doesNotContain("pg-1");

    THIRD.reboot();
    awaitArbiter(THIRD);
    assertThat(THIRD.type("systemd-analyze security --no-pager regent-arbiter | tail -n 1"))
        .contains("OK");
    FIRST.type("regent remove arbiter-2");
    THIRD.type(
        """
        regent arbiter remove regent
        systemctl disable --now regent-arbiter
        rm -r /var/lib/regent/clusters
        apt-get purge regent""");
  }

  private static void awaitArbiter(Machine machine) {
    cluster.await.until(
        "the arbiter of many clusters on %s sees the cluster".formatted(machine.name()),
        TIMEOUT,
        () -> machine.tryToType("regent status --all | grep 'regent  *pg-.*safe'").succeeded());
  }

  /** The package upgrade restarts each node. Applications behind the pooler see no error. */
  @Test
  @Order(3)
  void upgradeOfThePackageLosesNothing() {
    for (Machine each : List.of(FIRST, SECOND, ARBITER)) {
      each.type(
          """
          cat >>/etc/regent/application.conf <<END
          regent.fence.virtual-address = "%s"
          regent.fence.primary-port = 5433
          END"""
              .formatted(VIRTUAL_ADDRESS));
    }
    for (Machine each : List.of(FIRST, SECOND, ARBITER)) {
      each.type(
          """
          dpkg-deb --raw-extract regent.deb next
          sed -i 's/^Version: .*/&.next/' next/DEBIAN/control
          dpkg-deb --build -Znone next regent.deb""");
    }
    RunningWriter writer = RemoteWriter.start(ARBITER, FIRST, SECOND);
    RunningWriter pooled = RemoteWriter.start(WEB, FIRST, POOLER);

    cluster.type("upgrades/regent.md", "Rolling upgrade on servers");

    cluster.awaitRedundant();
    WriterReport notices = pooled.finish().assertNothingLost();
    assertThat(notices.errors()).as("failed or unknown writes: %s", notices.json()).isZero();
    WriterReport report = writer.finish().assertNothingLost();
    Output.measured("the package upgraded on three machines: outage", report.outage());
    assertThat(FIRST.type("dpkg-query --show --showformat='${Version}' regent")).endsWith(".next");
  }

  /** Each address has an idle and a busy session, both in a transaction that has written a row. */
  @Test
  @Order(4)
  void blackoutOfThePrimaryWithinTheLeaseEndsNoSession() {
    WEB.type("apt-get install postgresql-client >/dev/null");
    ARBITER.type("regent config set timing.lease 10s");
    Machine primary = cluster.primary();
    cluster.await.until(
        "the standby has reconnected with its new timeouts",
        TIMEOUT,
        () ->
            (primary.equals(FIRST) ? SECOND : FIRST)
                .sql("select conninfo from pg_stat_wal_receiver where status = 'streaming'")
                .contains("tcp_user_timeout=21000"));
    cluster.awaitRedundant();
    long epoch = cluster.status().epoch();
    String printed = ARBITER.type("regent url | awk '$1 == \"libpq\" {print $2}'").strip();
    List<String> urls =
        Stream.concat(
                Stream.of(printed),
                Stream.of(PRIMARY_PORT, POOLER, PROXY, VIRTUAL_ADDRESS)
                    .map("postgresql://app@%s/app"::formatted))
            .toList();
    WEB.type(
        "echo '*:*:*:app:%s' >.pgpass; chmod 600 .pgpass"
            .formatted(FIRST.type("cat /etc/regent/secrets/app").strip()));
    WEB.type("psql -Xc 'create table survivor (url text)' '%s'".formatted(printed));
    Map<String, Process> sessions = new LinkedHashMap<>();
    for (String url : urls) {
      sessions.put("idle at " + url, startTransaction(url, ""));
      sessions.put("busy at " + url, startTransaction(url, "select;"));
    }
    cluster.await.until(
        "all transactions are open",
        TIMEOUT,
        () -> primary.sql(OPEN_TRANSACTIONS).equals(Integer.toString(sessions.size())));

    primary.type(BLACKOUT);

    // A session that the blackout has doomed may end only when the former lease expires.
    cluster.await.never(
        "a session ends",
        Duration.ofSeconds(6),
        () -> !sessions.values().stream().allMatch(Process::isAlive));
    WEB.type("touch commit");
    cluster.await.until(
        "all clients exit", TIMEOUT, () -> sessions.values().stream().noneMatch(Process::isAlive));
    sessions.forEach((session, psql) -> assertThat(psql.exitValue()).as(session).isZero());
    assertThat(WEB.type("psql -XAtc 'select count(*) from survivor' '%s'".formatted(printed)))
        .isEqualTo(sessions.size() + "\n");
    assertThat(cluster.status().epoch()).isEqualTo(epoch);
    ARBITER.type("regent config unset timing.lease");
    cluster.awaitRedundant();
  }

  /** Inserts a row, and then repeats the statement until the file {@code commit} exists. */
  private static Process startTransaction(String url, String statement) {
    return WEB.start(
        """
        {
          echo "begin; insert into survivor values ('%1$s');"
          until [ -e commit ]; do echo '%2$s'; sleep 0.2; done
          echo 'commit;'
        } | psql -Xq --output=/dev/null --set=ON_ERROR_STOP=1 '%1$s'"""
            .formatted(url, statement));
  }

  @Test
  @Order(5)
  void eachRebootLosesNothing() {
    RunningWriter writer = RemoteWriter.start(ARBITER, FIRST, SECOND);
    for (Machine each : List.of(SECOND, FIRST)) {
      each.reboot();
      cluster.awaitRedundant();
    }
    writer.finish().assertNothingLost();

    ARBITER.reboot();
    cluster.awaitRedundant();
    cluster.await.until(
        "the arbiter answers",
        TIMEOUT,
        () -> cluster.status().members().containsKey(ARBITER.name()));
  }

  /** Three clients write at the same time, each through a different way of finding the primary. */
  @Test
  @Order(5)
  void deathOfThePrimaryLosesNothing() {
    Map<String, RunningWriter> writers = new LinkedHashMap<>();
    writers.put("direct", RemoteWriter.start(WEB, FIRST, SECOND));
    writers.put("through the pooler", RemoteWriter.start(WEB, FIRST, POOLER));
    writers.put("through the primary's port", RemoteWriter.start(WEB, FIRST, PRIMARY_PORT));
    writers.put(
        "through the virtual address", RemoteWriter.start(WEB, FIRST, VIRTUAL_ADDRESS + ":5432"));
    for (int i = 0; i < KILLS; i++) {
      Machine dead = cluster.primary();
      dead.kill();
      cluster.await.until(
          "another one is primary", TestCluster.TIMEOUT, () -> !cluster.primary().equals(dead));
      dead.start();
      cluster.awaitRedundant();
    }
    writers.forEach(
        (way, writer) ->
            writer
                .finish()
                .assertNothingLost()
                .longestOutages(KILLS)
                .forEach(
                    outage ->
                        Output.measured("machine killed, %s: outage".formatted(way), outage)));
  }

  @Test
  @Order(6)
  void deadMachineIsReplacedAsTheManualDescribes() {
    SECOND.kill();

    cluster.type("administration/replace-machine.md", "Replace a data member");

    cluster.awaitRedundant(FIRST, THIRD);
    assertThat(THIRD.sql(KEPT)).isEqualTo("1000");
  }

  @Test
  @Order(7)
  void removalOfThePackageGivesPostgresqlBackWithEveryRow() {
    FIRST.sql("insert into kept values (1001)");

    cluster.type("administration/uninstall.md", "Return to plain PostgreSQL");

    assertThat(FIRST.type("systemctl is-active postgresql@17-main")).isEqualTo("active\n");
    assertThat(FIRST.sql(KEPT)).isEqualTo("1001");
    FIRST.sql("insert into kept values (1002)");
    String client =
        "PGPASSWORD=$(cat /etc/regent/secrets/app) psql -XAtc 'select 1' --host=pg-1 --username=app postgres";
    assertThat(THIRD.type(client)).isEqualTo("1\n");
  }
}
