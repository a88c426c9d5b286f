package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.SECOND;
import static dev.regent.docker.MachineCluster.THIRD;
import static dev.regent.docker.MachineCluster.WEB;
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

/** Follows one database from its adoption to the removal of Regent, on one Debian release. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class SetupCases {
  private static final String CREATE =
      "regent setup --data pg-1=10.0.7.1 --data pg-2=10.0.7.2 --arbiter arbiter=10.0.7.3";
  private static final String JOIN = "regent setup --join regent/pg-1.bundle";
  private static final String UNCHANGED = "Nothing was changed.";
  private static final String KEPT = "select count(*) from kept";
  private static final String SETTINGS =
      "select current_setting('work_mem'), current_setting('statement_timeout'),"
          + " current_setting('random_page_cost'), current_setting('max_slot_wal_keep_size')";

  /** Connects as a client that verifies the server's own certificate. */
  private static final String VERIFYING_CLIENT =
      "psql -XAtc 'select 1' 'host=db.example.test hostaddr=127.0.0.1 user=app password=first"
          + " dbname=postgres sslmode=verify-full sslrootcert=/etc/ssl/db.crt'";

  /** Prints what a repeated request must not change. */
  private static final String STATE =
      "find /etc/regent /root/regent /etc/postgresql -type f -printf '%p %T@\\n' 2>/dev/null | sort;"
          + " systemctl show --property=MainPID regent";

  private final Debian debian;
  private final MachineCluster cluster = new MachineCluster();

  SetupCases(Debian debian) {
    this.debian = debian;
  }

  @BeforeAll
  void begin() throws IOException {
    MachineCluster.bootMembers(debian);
    for (Machine each : List.of(FIRST, SECOND, ARBITER)) {
      each.type("apt-get install --no-install-recommends ./regent.deb >/dev/null");
      assertThat(each.tryToType("command -v java").succeeded()).as("has a JDK").isFalse();
    }
    FIRST.type(
        debian.versioned(
            """
            cd /etc/postgresql/17/main
            mkdir conf.d/old tuning.d
            printf 'work_mem = 8MB\\n# This file has no final line break.' >conf.d/10-base.conf
            echo 'work_mem = 64MB' >>postgresql.conf
            echo 'max_slot_wal_keep_size = 3GB' >>postgresql.conf
            echo "log_destination = 'stderr, csvlog'" >>postgresql.conf
            echo 'statement_timeout = 1s' >conf.d/old/timeout.conf
            echo 'random_page_cost = 1.1' >tuning.d/ssd.conf
            echo "include_dir = 'tuning.d'" >>postgresql.conf
            openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db.example.test \\
              -addext subjectAltName=DNS:db.example.test -keyout /etc/ssl/db.key -out /etc/ssl/db.crt
            chown postgres /etc/ssl/db.key
            printf '%s\\n' "ssl_cert_file = '/etc/ssl/db.crt'" "ssl_key_file = '/etc/ssl/db.key'" >conf.d/20-tls.conf
            systemctl restart postgresql@17-main"""));
    FIRST.sql("create role app login password 'first'");
    FIRST.sql("create table kept as select generate_series(1, 1000) as number");
  }

  @AfterAll
  void end() {
    Machine.removeAll();
  }

  @Test
  @Order(1)
  void setupStopsBeforeItReplacesAPasswordThatClientsUse() {
    assertThat(FIRST.tryToType("regent status").errors())
        .contains("run regent setup")
        .doesNotContain("Exception", "compose");
    assertThat(FIRST.tryToType(CREATE).errors()).contains("the role app would get a new password");
    FIRST.type("test ! -e regent; mkdir -pm 700 regent/secrets; echo first >regent/secrets/app");

    assertThat(FIRST.type(CREATE)).contains("Copy /etc/ssl/db.crt and /etc/ssl/db.key");
  }

  @Test
  @Order(2)
  void aDataMemberJoinsOnlyWithTheServerCertificate() {
    FIRST.type("scp regent/pg-2.bundle pg-2:; scp regent/arbiter.bundle arbiter:");
    assertThat(SECOND.tryToType("regent setup --join pg-2.bundle").errors())
        .contains("cannot read /etc/ssl/db.crt");

    FIRST.type("tar -C /etc/ssl -c db.crt db.key | ssh pg-2 tar -C /etc/ssl -x");
    SECOND.type("regent setup --join pg-2.bundle");
    ARBITER.type("regent setup --join arbiter.bundle");
  }

  @Test
  @Order(3)
  void anEditThatTheServerHasNotLoadedStopsTheAdoption() {
    String started = FIRST.sql("select pg_postmaster_start_time()");
    FIRST.type(
        debian.versioned("echo 'lock_timeout = 2s' >/etc/postgresql/17/main/conf.d/new.conf"));

    assertThat(FIRST.tryToType(JOIN).errors())
        .contains("lock_timeout would change from '0' to '2000'");

    assertThat(FIRST.sql("select pg_postmaster_start_time()")).isEqualTo(started);
    FIRST.type(debian.versioned("rm /etc/postgresql/17/main/conf.d/new.conf"));
  }

  @Test
  @Order(4)
  void theAdoptionKeepsSettingsPasswordAndCertificate() {
    assertThat(FIRST.sql(SETTINGS)).isEqualTo("64MB|0|1.1|3GB");

    assertThat(FIRST.type(JOIN)).contains("pg-1 is running").doesNotContain("nothing was", "would");

    cluster.awaitRedundant();
    for (Machine each : List.of(FIRST, SECOND)) {
      assertThat(each.sql(SETTINGS)).isEqualTo("64MB|0|1.1|3GB");
      cluster.await.until(
          "a client that verifies the certificate connects to " + each.name(),
          MachineCluster.TIMEOUT,
          () -> each.tryToType(VERIFYING_CLIENT).succeeded());
    }
  }

  @Test
  @Order(5)
  void aRepeatedRequestChangesNothing() {
    String first = FIRST.type(STATE);
    String second = SECOND.type(STATE);

    assertThat(FIRST.type(CREATE)).contains(UNCHANGED);
    assertThat(FIRST.type(JOIN)).contains(UNCHANGED);
    assertThat(SECOND.type("regent setup --join pg-2.bundle")).contains(UNCHANGED);
    assertThat(FIRST.tryToType("regent setup --join regent/pg-2.bundle").errors())
        .contains("joined with another bundle");

    assertThat(FIRST.type(STATE)).isEqualTo(first);
    assertThat(SECOND.type(STATE)).isEqualTo(second);
  }

  @Test
  @Order(5)
  void theDoctorNamesAnOlderNft() {
    boolean isProtected = FIRST.type("nft list table inet regent_5432").contains("persist");
    assertThat(debian == Debian.BOOKWORM && isProtected).isFalse();

    assertThat(ARBITER.tryToType("regent doctor").output().contains("[HOST_FEATURE_MISSING]"))
        .isEqualTo(!isProtected);
  }

  @Test
  @Order(5)
  void debiansToolsSeeTheRunningServer() {
    Machine primary = cluster.primary();
    Machine standby = primary.equals(FIRST) ? SECOND : FIRST;
    assertThat(primary.type("pg_lsclusters")).contains(" online ", "managed-by-regent");
    assertThat(standby.type("pg_lsclusters")).contains(" online,recovery ");

    assertThat(FIRST.tryToType(debian.versioned("pg_dropcluster 17 main")).errors())
        .contains("This cluster is still running");
  }

  @Test
  @Order(5)
  void theDoctorNoticesThatDebiansConfigurationWasRewritten() {
    assertThat(
            FIRST.type(
                "pg_conftool /etc/postgresql-common/createcluster.conf show -bs create_main_cluster"))
        .isEqualTo("off\n");
    FIRST.type(
        debian.versioned("sed -i '/Added by regent/d' /etc/postgresql/17/main/postgresql.conf"));
    cluster.await.until("the doctor warns", MachineCluster.TIMEOUT, this::isUnprotected);

    FIRST.type("regent setup --protect-data");

    assertThat(FIRST.type("pg_lsclusters")).contains("managed-by-regent");
    cluster.await.until("the warning ends", MachineCluster.TIMEOUT, () -> !isUnprotected());
  }

  private boolean isUnprotected() {
    return FIRST.tryToType("regent doctor").output().contains("[DATA_DIRECTORY_UNPROTECTED]");
  }

  @Test
  @Order(5)
  void errorsAndFailedLoginsAreInTheLogThatDebiansToolsName() {
    Machine primary = cluster.primary();
    primary.tryToType("cd / && runuser -u postgres -- psql -c 'table no_needle'");
    primary.tryToType("PGPASSWORD=wrong psql -h 127.0.0.1 -U app postgres");

    cluster.await.until(
        "the log has both lines",
        MachineCluster.TIMEOUT,
        () -> {
          String log = primary.type("cat $(pg_lsclusters -h | awk '{print $7}' | tr -d ,)");
          return log.contains("no_needle") && log.contains("password authentication failed");
        });
  }

  /** Debian 12 has older versions of PgBouncer and systemd. */
  @Test
  @Order(5)
  void thePoolerCanBeJoinedTwiceAndSurvivesAnUpdateOfThePackage() throws IOException {
    MachineCluster.boot(debian.plain(), WEB);
    cluster.type("applications/pgbouncer.md", "Install on an application server");
    assertThat(WEB.type("regent setup --join pooler.bundle")).contains(UNCHANGED);

    WEB.type("dpkg --install regent.deb; systemctl is-enabled regent-pooler");

    assertThat(WEB.type("dpkg-query --show --showformat='${Status}' regent"))
        .endsWith(" installed");
    WEB.type("apt-get remove regent");
  }

  @Test
  @Order(6)
  void aNewMachineGetsThePasswordsThatAreInForce() throws IOException {
    for (Machine each : List.of(FIRST, SECOND)) {
      each.type(
          "for role in replicator rewind app; do echo new-$role >/etc/regent/secrets/$role; done");
    }
    cluster.primary().type("regent passwords");
    MachineCluster.boot(debian.withPostgres(), THIRD);
    THIRD.type("apt-get install ./regent.deb >/dev/null");
    String add = "regent setup --add pg-3=10.0.7.4";

    FIRST.type(add);
    assertThat(FIRST.type(add)).contains(UNCHANGED);
    FIRST.type(
        "scp regent/pg-3.bundle pg-3:; tar -C /etc/ssl -c db.crt db.key | ssh pg-3 tar -C /etc/ssl -x");
    THIRD.type("regent setup --join pg-3.bundle");

    cluster.await.until(
        "pg-3 has the data",
        MachineCluster.TIMEOUT,
        () -> THIRD.tryToType("cd / && runuser -u postgres -- psql -c 'table kept'").succeeded());
    assertThat(THIRD.type("cat /etc/regent/secrets/app")).isEqualTo("new-app\n");
  }

  @Test
  @Order(7)
  void droppingDebiansClusterKeepsTheDataAndThePackageCanStillBeRemoved() {
    THIRD.type("systemctl stop regent");
    assertThat(THIRD.type("pg_lsclusters")).contains(" down");

    THIRD.type(debian.versioned("pg_dropcluster 17 main"));

    assertThat(THIRD.type("apt-get remove regent")).contains("no longer exists");
    THIRD.type("test -e /var/lib/regent/data/PG_VERSION; test ! -e /usr/bin/regent");
  }

  @Test
  @Order(8)
  void droppingTheAdoptedClusterKeepsItsDataWhileTheNodeIsStopped() {
    cluster.await.until(
        "pg-3 is removed",
        MachineCluster.TIMEOUT,
        () -> FIRST.tryToType("regent remove pg-3").succeeded());
    cluster.awaitRedundant();

    FIRST.type(
        debian.versioned(
            """
            systemctl stop regent
            cp -a /etc/postgresql saved
            pg_dropcluster 17 main
            test -e /var/lib/postgresql/17/main/PG_VERSION
            cp -a saved/. /etc/postgresql
            systemctl start regent"""));

    cluster.awaitRedundant();
  }

  @Test
  @Order(9)
  void uninstallingLeavesAPlainPostgresqlWithoutSlots() {
    cluster.await.until(
        "pg-1 is the primary",
        MachineCluster.TIMEOUT,
        () ->
            cluster.primary().equals(FIRST)
                || FIRST.tryToType("regent switchover --to pg-1").succeeded());
    cluster.awaitRedundant();
    SECOND.type("apt-get remove regent");

    String output = FIRST.type("apt-get remove regent");
    FIRST.type(debian.versioned("pg_ctlcluster 17 main promote"));

    assertThat(output).contains("Dropped the members' replication slots", "regent_pg_2");
    assertThat(FIRST.sql("select count(*) from pg_replication_slots")).isEqualTo("0");
    assertThat(FIRST.sql(SETTINGS)).isEqualTo("64MB|0|1.1|3GB");
    assertThat(FIRST.type("pg_lsclusters"))
        .contains(" online ", debian.versioned("/var/lib/postgresql/17/main"));
    output
        .lines()
        .map(String::strip)
        .filter(line -> line.matches("(alter|drop|reassign) .*;"))
        .forEach(statement -> FIRST.sql(statement));
    assertThat(FIRST.sql("select rolname from pg_roles where rolcanlogin order by 1"))
        .isEqualTo("app\npostgres");
    assertThat(FIRST.sql(KEPT)).isEqualTo("1000");
  }
}
