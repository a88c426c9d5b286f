package dev.regent.playground;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.stream.Collectors;

/**
 * Logical replication under load in both directions: the table {@code outgoing} from the cluster to
 * a {@link PartnerServer}, and the table {@code incoming} from there to the cluster.
 */
final class TwoWayReplication implements AutoCloseable {
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(50);

  /** The tables have no key, so that a row that arrives twice is noticed. */
  private static final String TABLES =
      """
      create table outgoing (id uuid default gen_random_uuid(), source text);
      create table incoming (like outgoing including defaults)""";

  private final ProcessCluster cluster;
  private final PartnerServer partner;
  private final Thread writer = Thread.ofPlatform().daemon().unstarted(this::write);
  private volatile boolean closed;

  TwoWayReplication(ProcessCluster cluster, PartnerServer partner) throws SQLException {
    this.cluster = cluster;
    this.partner = partner;
    try (SqlSession local = superuser();
        SqlSession remote = partner.session()) {
      local.run("alter role app replication; set role app;" + TABLES);
      local.run("create publication p for table outgoing");
      remote.run(TABLES + "; create publication p for table incoming");
    }
  }

  /** Subscribes in both directions, and starts to write. */
  void start(boolean failoverSlot) throws Exception {
    subscribe(failoverSlot);
    writer.start();
  }

  /** Resynchronizes both subscriptions from scratch, as the manual says to do after a rollback. */
  void resynchronize(boolean failoverSlot) throws Exception {
    try (SqlSession local = superuser();
        SqlSession remote = partner.session()) {
      local.run("drop subscription from_partner");
      local.run("truncate incoming");
      remote.run("alter subscription from_cluster disable");
      remote.run("alter subscription from_cluster set (slot_name = none)");
      remote.run("drop subscription from_cluster; truncate outgoing");
    }
    subscribe(failoverSlot);
  }

  private void subscribe(boolean failoverSlot) throws IOException, SQLException {
    Cluster processes = cluster.processes();
    String conninfo =
        "postgresql://%s/app?user=app&target_session_attrs=read-write&password=%s"
            .formatted(addresses(), Files.readString(processes.passwordFile()).strip());
    try (SqlSession local = superuser();
        SqlSession remote = partner.session()) {
      local.run(
          "create subscription from_partner connection '%s' publication p"
              .formatted(partner.conninfo()));
      remote.run(
          "create subscription from_cluster connection '%s' publication p with (failover = %b)"
              .formatted(conninfo, failoverSlot));
      String level = "select subsynccommit from pg_subscription";
      await("Regent has raised the subscription's commit level", local, level, "remote_apply");
    }
  }

  private String addresses() {
    return cluster.processes().dataMembers().stream()
        .map(Member::postgresAddress)
        .collect(Collectors.joining(","));
  }

  private void write() {
    String url = "jdbc:postgresql://%s/app?targetServerType=primary".formatted(addresses());
    try (SqlSession remote = partner.session()) {
      while (!closed) {
        try (SqlSession local = SqlSession.by(url, cluster.processes().passwordFile())) {
          while (!closed) {
            // A client that asks for a read-write transaction must be blocked too.
            local.run("begin read write; insert into outgoing (source) values ('app'); commit");
            writeAndPause(remote);
          }
        } catch (SQLException unavailable) {
          writeAndPause(remote);
        }
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void writeAndPause(SqlSession remote) throws SQLException {
    remote.run("insert into incoming (source) values ('partner')");
    Await.elapse(WRITE_INTERVAL);
  }

  /** Waits until each subscriber has, exactly once, every row that its publisher has now. */
  void awaitEveryRow() throws SQLException {
    try (SqlSession local = superuser();
        SqlSession remote = partner.session()) {
      awaitRows("outgoing", local, remote);
      awaitRows("incoming", remote, local);
      String synchronizing = "select count(*) from pg_subscription_rel where srsubstate <> 'r'";
      await("the tables are ready", local, synchronizing, "0");
      await("the tables are ready", remote, synchronizing, "0");
    }
  }

  private void awaitRows(String table, SqlSession publisher, SqlSession subscriber)
      throws SQLException {
    String ids = publisher.text("select coalesce(array_agg(id), '{}') from " + table);
    String query =
        """
        select count(*) from unnest('%s'::uuid[]) published (id)
          left join (select id, count(*) as copies from %s group by id) received using (id)
          where copies is distinct from 1"""
            .formatted(ids, table);
    await("every row of " + table + " has arrived once", subscriber, query, "0");
  }

  /** Waits until the partner's subscription fails with an error. */
  void awaitSubscriberError() {
    String error = "replication slot \"from_cluster\" does not exist";
    cluster.await("the subscriber fails", now -> partner.log().contains(error));
  }

  private void await(String what, SqlSession client, String query, String expected) {
    cluster.await(
        what,
        now -> {
          try {
            return client.text(query).equals(expected);
          } catch (SQLException e) {
            throw new IllegalStateException(e);
          }
        });
  }

  SqlSession superuser() throws SQLException {
    return SqlSession.superuser(cluster.primary(), "app", cluster.processes().passwordFile());
  }

  @Override
  public void close() {
    closed = true;
  }
}
