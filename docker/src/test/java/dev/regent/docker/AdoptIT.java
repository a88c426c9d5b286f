package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static dev.regent.docker.Member.PG_MASTER;
import static dev.regent.docker.Member.PG_SLAVE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.WriterReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** An existing database becomes a cluster, without a dump. */
@OnContainers
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Order(Order.DEFAULT + 3) // It creates a cluster, which the following classes share.
@Area("postgres")
final class AdoptIT {
  private static final TypedPage PAGE = TypedPage.read(Path.of("../docs/install/migrate.md"));

  /** The server from before the migration. The manual's commands stop it. */
  private static final String FORMER = "old-postgres";

  private static final String VOLUME = "old-data";

  /** Creates a database as the official image does, with the superuser name in {@code $0}. */
  private static final String OFFICIAL =
      """
      export PGDATA=/var/lib/postgresql/data
      chown postgres $PGDATA
      exec setpriv --reuid=postgres --regid=postgres --init-groups sh -ec '
        initdb --username=$0 --auth=trust --locale=en_US.utf8 --no-sync >/dev/null
        echo "work_mem = 7MB" >>$PGDATA/postgresql.conf
        printf "host all all all scram-sha-256\\nhost replication all all trust\\n" >>$PGDATA/pg_hba.conf
        echo "create table sale as select generate_series(1, 1000) as n" | postgres --single postgres >/dev/null
        exec postgres -c "listen_addresses=*"' $0
      """;

  /** Takes a backup. Later writes are only in the archive. */
  private static final String BACKUP =
      """
      export PGDATA=/tmp/old PGHOST=/tmp PGUSER=postgres PGBACKREST_STANZA=old PGBACKREST_BACKUP_STANDBY=n
      export PGBACKREST_PG1_PATH=$PGDATA PGBACKREST_PG1_SOCKET_PATH=$PGHOST
      initdb --username=postgres --auth=trust --no-sync >/dev/null
      printf "archive_mode = on\\narchive_command = 'pgbackrest archive-push %%p'\\n" >>$PGDATA/postgresql.conf
      echo "host all all all scram-sha-256" >>$PGDATA/pg_hba.conf
      pg_ctl start --wait --silent --log=/tmp/log -o "-c listen_addresses= -c unix_socket_directories=/tmp"
      pgbackrest stanza-create
      pgbackrest --type=full backup
      psql -qc 'create table sale as select generate_series(1, 1000) as n'
      pg_ctl stop --wait --silent --mode=fast
      """;

  /** Restores the backup, and adds a file that no clone would have. */
  private static final String RESTORE =
      """
      cd /var/lib/regent
      rm -rf data
      mv backup data
      touch data/keepsake
      """;

  /** Works whether or not clients have access. */
  private static String ask(ContainerCluster cluster, Member member, String question) {
    return cluster
        .exec(
            member,
            "psql",
            "-h",
            ContainerCluster.SOCKET,
            "-U",
            "postgres",
            "-d",
            "postgres",
            "-XAtc",
            question)
        .output()
        .strip();
  }

  /** Starts the original server, and waits until it accepts sessions. */
  private static void startFormer(ContainerCluster cluster, String superuser, String network) {
    Program.docker(
        "run",
        "--detach",
        "--name=" + FORMER,
        "--network=" + network,
        "--stop-signal=SIGINT",
        "--user=root",
        "--volume=%s:/var/lib/postgresql/data".formatted(VOLUME),
        cluster.image(),
        "sh",
        "-ec",
        OFFICIAL,
        superuser);
    Program.docker("exec", FORMER, "sh", "-c", "until pg_isready -q; do sleep 0.1; done");
  }

  @BeforeEach
  @AfterEach
  void removeFormer() {
    Program.docker("rm", "--force", "--volumes", FORMER);
    Program.docker("volume", "rm", "--force", VOLUME);
  }

  @Test
  @Order(1)
  void volumeOfAnOfficialImageBecomesRedundantAndFailsOver(ContainerCluster cluster) {
    cluster.empty(REMOTE_APPLY);
    startFormer(cluster, "owner", "none");

    cluster.begin(Output.folder("move-in"), PAGE.lines("From a Docker volume"));
    assertThat(ask(cluster, PG_MASTER, "select count(*) from sale")).isEqualTo("1000");
    assertThat(ask(cluster, PG_MASTER, "show work_mem")).isEqualTo("7MB");
    RunningWriter run = cluster.write();
    cluster.kill(PG_MASTER);
    run.awaitWrites();
    cluster.start(PG_MASTER);
    Status after = cluster.awaitRedundant();

    WriterReport report = run.finish().assertNothingLost();
    Output.measured("adopted database, primary killed: outage", report.outage());
    assertThat(after.primary()).contains(PG_SLAVE.service());
    assertThat(ask(cluster, PG_SLAVE, "select count(*) from sale")).isEqualTo("1000");
    assertThat(ask(cluster, PG_SLAVE, "show work_mem")).isEqualTo("7MB");
  }

  @Test
  @Order(2)
  void aBackupAndADumpAreMigrated(ContainerCluster cluster) throws IOException {
    cluster.empty(REMOTE_APPLY).oneOff().onVolumeOf(PG_MASTER, BACKUP);
    Path folder = Output.folder("move-in");
    Files.writeString(folder.resolve("old.sql"), "create table dumped as select 1 as n;\n");

    cluster.begin(folder, PAGE.lines("From a pgBackRest backup"));
    cluster.begin(folder, PAGE.lines("From a dump"));

    assertThat(ask(cluster, PG_MASTER, "select count(*) from sale")).isEqualTo("1000");
    assertThat(cluster.sql(PG_MASTER, "select count(*) from dumped")).isEqualTo("1");
  }

  @Test
  @Order(3)
  void runningServerIsFollowedUntilItStops(ContainerCluster cluster) {
    cluster.empty(REMOTE_APPLY).makeNetwork();
    startFormer(cluster, "postgres", Compose.NETWORK);

    cluster.begin(Output.folder("move-in"), PAGE.lines("From a running server"));

    assertThat(ask(cluster, PG_MASTER, "select count(*) from sale")).isEqualTo("1000");
  }

  @Test
  @Order(4)
  void baseBackupTakesThePlaceOfAClone(ContainerCluster cluster) {
    cluster.redundant(
        REMOTE_APPLY); // The standby must not be the first member, which does not adopt a backup.
    Member primary = cluster.primary();
    Member standby = primary.partner();
    RunningWriter run = cluster.write();
    backUp(cluster, primary, standby);
    run.awaitWrites();

    cluster.stop(standby);
    cluster.oneOff().onVolumeOf(standby, RESTORE);
    Program.Result adopted = cluster.oneOff().run(standby.service(), "adopt").orFail();
    assertThat(adopted.output()).contains("marked for adoption", "instead of cloning");
    cluster.start(standby);
    cluster.awaitRedundant();

    run.finish().assertNothingLost();
    cluster.exec(standby, "test", "-e", "/var/lib/regent/data/keepsake");
  }

  /** Backs up the primary as any backup tool does, while clients write. */
  private static void backUp(ContainerCluster cluster, Member primary, Member onto) {
    cluster.exec(
        onto,
        "sh",
        "-ec",
        """
        export PGPASSWORD=$(cat /run/regent/secrets/replicator)
        pg_basebackup -h %s -U replicator -D /var/lib/regent/backup --checkpoint=fast
        """
            .formatted(primary.address()));
  }
}
