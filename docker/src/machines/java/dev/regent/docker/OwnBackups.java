package dev.regent.docker;

import static dev.regent.docker.MachineCluster.TIMEOUT;
import static dev.regent.docker.Observations.BACKREST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Await;

/** An operator's own pgBackRest, with a repository that all machines mount. */
final class OwnBackups {
  static final String ARCHIVE = "pgbackrest --stanza=shop archive-push %p";

  private static final String RESTORE =
      """
      cd /
      install -d -o postgres -g postgres -m 700 /srv/restored
      runuser -u postgres -- pgbackrest --stanza=shop --pg1-path=/srv/restored --set="$(ls /shared/backup/shop | grep -m 1 'F$')" restore
      cd /srv/restored
      printf 'port = 5544\\nhot_standby = off\\n' >postgresql.conf
      echo 'local all all trust' >pg_hba.conf
      runuser -u postgres -- /usr/lib/postgresql/17/bin/pg_ctl start -D . -l restore.log""";

  private OwnBackups() {}

  /** Tells pgBackRest the path that each server has now, as the dry run advises after a move. */
  static void configure(Machine... servers) {
    for (Machine each : servers) {
      each.type(
          """
          chown postgres: /shared
          printf '[global]\\nrepo1-path=/shared\\nstart-fast=y\\n[shop]\\npg1-path=%s\\n' >/etc/pgbackrest.conf"""
              .formatted(each.sql("show data_directory")));
    }
  }

  /** Restores the oldest backup beside the primary, and replays all WAL up to a new table. */
  static void assertRestorable(Machine primary) {
    primary.sql("create table last_change as select 'archived' as state");
    primary.type(BACKREST + "check");
    primary.type(RESTORE);
    String query = "runuser -u postgres -- psql -p 5544 -XAtc ";
    new Await()
        .until(
            "the recovery has ended",
            TIMEOUT,
            () -> primary.tryToType(query + "'select 1'").succeeded());
    assertThat(primary.type(query + "'table last_change'")).isEqualTo("archived\n");
  }
}
