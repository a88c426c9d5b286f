package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Adopts servers that Debian's tools do not list, and hands them back. No RPM-based distribution is
 * at hand, so Debian's programs imitate the layouts.
 */
@Area("install")
final class MachineLayoutsIT {
  private static final String PGDG_SERVER =
      """
      install -d -o postgres -m 0700 /var/lib/pgsql /var/lib/pgsql/17
      (cd / && runuser -u postgres -- /usr/pgsql-17/bin/initdb --no-sync --auth=peer /var/lib/pgsql/17/data)
      echo 'work_mem = 7MB' >>/var/lib/pgsql/17/data/postgresql.conf
      cat >/usr/lib/systemd/system/postgresql-17.service <<END
      [Service]
      Type=notify
      User=postgres
      Environment=PGDATA=/var/lib/pgsql/17/data/
      ExecStart=/usr/pgsql-17/bin/postgres
      KillMode=mixed
      KillSignal=SIGINT
      [Install]
      WantedBy=multi-user.target
      END
      systemctl enable --now postgresql-17""";

  /** Only root can write to the parent of this data directory. */
  private static final String SOURCE_BUILD_SERVER =
      """
      install -d -o postgres -m 0700 /srv/pgdata
      install -o postgres /dev/null /var/log/pg.log
      cd /
      runuser -u postgres -- /opt/pg/bin/initdb --no-sync --auth=peer /srv/pgdata
      echo 'work_mem = 7MB' >>/srv/pgdata/postgresql.conf
      runuser -u postgres -- /opt/pg/bin/pg_ctl start -D /srv/pgdata -l /var/log/pg.log""";

  private final MachineCluster cluster = new MachineCluster();

  @AfterEach
  void end() {
    Machine.removeAll();
  }

  @Test
  void aServerInThePgdgLayoutIsAdoptedAndItsUnitNoLongerStarts() throws IOException {
    boot("/usr/pgsql-17");
    FIRST.type(PGDG_SERVER);
    SECOND.type(PGDG_SERVER); // Its database is empty.

    adopt("/var/lib/pgsql/17/data");
    FIRST.reboot();
    cluster.awaitRedundant();

    for (Machine each : List.of(FIRST, SECOND)) {
      each.type("systemctl start postgresql-17; ! systemctl is-active postgresql-17");
    }
    handBack();
    for (Machine each : List.of(FIRST, SECOND)) {
      each.type("systemctl is-active postgresql-17");
    }
  }

  @Test
  void aServerThatWasStartedByHandIsAdoptedInADirectoryOfRoot() throws IOException {
    boot("/opt/pg");
    FIRST.type(SOURCE_BUILD_SERVER);

    adopt("/srv/pgdata");
    FIRST.type("test -e /srv/pgdata/pgdata/PG_VERSION");

    handBack();
    assertThat(FIRST.sql("show data_directory")).isEqualTo("/srv/pgdata");
  }

  /** Moves PostgreSQL's programs to this directory, and removes Debian's tools. */
  private static void boot(String prefix) throws IOException {
    MachineCluster.bootMembers(Debian.TRIXIE);
    for (Machine each : List.of(FIRST, SECOND, ARBITER)) {
      each.type("apt-get install --no-install-recommends ./regent.deb >/dev/null");
    }
    for (Machine each : List.of(FIRST, SECOND)) {
      each.type(
          """
          pg_dropcluster --stop 17 main
          mv /usr/lib/postgresql/17 %1$s
          rm /usr/bin/pg_lsclusters /usr/bin/psql
          rm -r /var/log/postgresql
          ln -s %1$s/bin/psql /usr/local/bin"""
              .formatted(prefix));
    }
  }

  private void adopt(String data) {
    FIRST.sql("create table kept as select generate_series(1, 1000) as number");
    MachineCluster.joinOthers("");
    FailedJoin.leavesTheMachineAsItWas(data);

    FIRST.type(MachineCluster.JOIN_FIRST);

    cluster.awaitRedundant();
    assertThat(SECOND.sql("select count(*), current_setting('work_mem') from kept"))
        .isEqualTo("1000|7MB");
    cluster.primary().sql("insert into kept values (1001)");
  }

  private void handBack() {
    cluster.makePrimary(FIRST, SECOND);
    SECOND.type("apt-get remove regent");

    String output = FIRST.type("apt-get remove regent");
    FIRST.type(
        "cd / && runuser -u postgres -- "
            + output.replaceFirst("(?s).*run as postgres: ([^\r\n]*).*", "$1"));

    assertThat(FIRST.sql("insert into kept values (1002); select count(*) from kept"))
        .isEqualTo("1002");
    assertThat(FIRST.sql("select count(*) from pg_file_settings where sourcefile ~ 'regent'"))
        .isEqualTo("0");
    assertThat(FIRST.sql("select count(*) from pg_replication_slots")).isEqualTo("0");
  }
}
