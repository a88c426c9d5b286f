package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.TestCluster;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Logical replication out of the cluster, and into it: nothing is missing. */
@OnContainers
@Area("postgres")
final class SubscriberIT {
  /** The rounds alternate between a switchover and a kill. */
  private static final int ROUNDS = 20;

  /** The writer's table has no key, so that a duplicate row is noticed. */
  private static final String WRITES =
      """
      create table regent_writes (run uuid not null, id bigint not null, writer int not null,
        written_at timestamptz not null default clock_timestamp())""";

  private static final String ROWS = "select count(*) || ' ' || sum(id) from regent_writes";
  private static final String READER =
      "host=%s,%s dbname=app user=cdc password=cdc target_session_attrs=read-write connect_timeout=2 "
              .formatted(Member.PG_MASTER.address(), Member.PG_SLAVE.address())
          + "keepalives_idle=2 keepalives_interval=1 keepalives_count=3 tcp_user_timeout=3000";

  /** The consumers are a subscription and a CDC client that uses the replication protocol. */
  @Test
  void logicalReplicationConsumersMissNothingAcrossSwitchoversAndKills(ContainerCluster cluster) {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    cluster.preventReuse(); // Later tests have another wal_level.
    ConfigurationFile.add("regent.postgres.settings.wal_level = logical\n");
    cluster.exec(Member.ARBITER, "regent", "reload");
    cluster.exec(Member.ARBITER, "regent", "restart", "--pending");
    cluster.awaitRedundant();

    try (Beside reader = Beside.start(cluster, "reader")) {
      subscribe(cluster, reader);
      RunningWriter run = cluster.write();
      for (int round = 0; round < ROUNDS; round++) {
        awaitCopies(cluster);
        Member old = cluster.primary();
        if (round % 2 == 0) {
          cluster.exec(Member.ARBITER, "regent", "switchover");
          run.awaitWrites();
        } else {
          cluster.kill(old);
          run.awaitWrites();
          cluster.start(old);
        }
        cluster.awaitRedundant();
      }
      run.finish().assertNothingLost();

      Member primary = cluster.primary();
      String all = cluster.sql(primary, ROWS);
      new Await()
          .until(
              "the subscriber has each row once",
              TestCluster.TIMEOUT,
              () -> reader.ask(ROWS).equals(all));
      String last = cluster.sql(primary, "select count(distinct id) from regent_writes");
      new Await()
          .until(
              "each row was captured, once or twice",
              TestCluster.TIMEOUT,
              () ->
                  reader
                      .run("grep -o ' id.bigint.:[0-9]*' /tmp/changes | sort -u | wc -l")
                      .equals(last));
    }
  }

  private static void subscribe(ContainerCluster cluster, Beside reader) {
    Member primary = cluster.primary();
    cluster.exec(
        primary,
        ContainerCluster.psql(
            WRITES,
            // A CDC client never sees the rows that existed before it started.
            "truncate regent_writes",
            "alter table regent_writes owner to app",
            "create role cdc login replication password 'cdc'",
            "grant select on regent_writes to cdc",
            "create publication p for table regent_writes",
            "select pg_create_logical_replication_slot('capture', 'test_decoding', false, false, true)"));
    reader.ask(WRITES);
    reader.ask(
        "create subscription s connection '%s' publication p with (failover = true)"
            .formatted(READER));
    reader.begin(
        "while ! pg_recvlogical -d '%s' -S capture --start --no-loop -f - >>/tmp/changes; do sleep 0.2; done"
            .formatted(READER));
  }

  /** Waits until the standby has synchronized the slots, which a failover would otherwise lose. */
  private static void awaitCopies(ContainerCluster cluster) {
    Member standby = cluster.primary().partner();
    new Await()
        .until(
            "the standby has both slots",
            TestCluster.TIMEOUT,
            () ->
                cluster
                    .sql(
                        standby,
                        "select count(*) from pg_replication_slots where synced and not temporary")
                    .equals("2"));
  }

  /**
   * The cluster is the subscriber, and must keep everything that it has confirmed to the publisher.
   */
  @Test
  void aSubscribingClusterMissesNothingAcrossAPartitionAndAKill(ContainerCluster cluster) {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    cluster.preventReuse();
    try (Beside publisher = Beside.start(cluster, "publisher")) {
      publisher.ask(
          "create table event (id int primary key, pad text)",
          "create publication p for table event");
      Member old = cluster.primary();
      cluster.exec(
          old,
          ContainerCluster.psql(
              "create table event (id int primary key, pad text)",
              "create subscription s connection 'host=%s user=postgres dbname=postgres' publication p"
                  .formatted(publisher.container())));
      // PostgreSQL cannot resume the initial table synchronization on another server.
      String synced = "select count(*) from pg_subscription_rel where srsubstate = 'r'";
      new Await()
          .until(
              "the table is synchronized",
              TestCluster.TIMEOUT,
              () -> cluster.sql(old.partner(), synced).equals("1"));

      cluster.network().isolate(old);
      cluster.await("the other takes over", now -> now.serves(old.partner().service()));
      IntStream.rangeClosed(1, 20)
          .forEach(id -> publisher.ask("insert into event values (%d)".formatted(id)));
      cluster.network().heal(old);
      cluster.awaitRedundant();
      awaitEvents(cluster, 20);

      Member primary = cluster.primary();
      cluster.freeze(primary.partner());
      publisher.ask(
          "insert into event select i, repeat(md5(i::text), 1000) from generate_series(21, 520) i");
      cluster.kill(primary);
      cluster.thaw(primary.partner());
      cluster.start(primary);
      cluster.awaitRedundant();
      awaitEvents(cluster, 520);
    }
  }

  private static void awaitEvents(ContainerCluster cluster, int count) {
    new Await(Duration.ofMillis(500))
        .until(
            count + " events",
            TestCluster.TIMEOUT,
            () ->
                cluster
                    .sql(cluster.primary(), "select count(*) from event")
                    .equals(String.valueOf(count)));
    assertThat(cluster.sql(cluster.primary(), "select max(id) from event"))
        .isEqualTo(String.valueOf(count));
  }
}
