package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** S4: no member is elected that lacks a change that the cluster has confirmed to a publisher. */
@OnPlayground(patient = true)
@Area("postgres")
final class SubscriptionIT {
  private static final String ROWS = "select string_agg(id::text, ',' order by id) from event";

  /** The arbiters are a majority with any one data member. */
  @ParameterizedTest(name = "{0} data members, strict: {1}")
  @CsvSource({"2, false", "2, true", "3, false", "3, true"})
  void aChangeThatAReelectedPrimaryConfirmsIsKept(int data, boolean strict) throws Exception {
    OnPlayground wanted = SubscriptionIT.class.getAnnotation(OnPlayground.class);
    try (ProcessCluster cluster = ProcessCluster.open(wanted, data - 1, data - 1);
        PartnerServer partner =
            new PartnerServer(cluster.processes(), cluster.processes().plan().postgres().folder());
        SqlSession publisher = partner.session()) {
      cluster.awaitRedundant();
      cluster.run("config set replication.strict " + strict);
      subscribe(cluster, partner, publisher);
      Member primary = cluster.primary();
      List<Member> others =
          cluster.processes().members().stream().filter(it -> it != primary).toList();
      List<Member> standbys = others.stream().filter(Member::holdsData).toList();

      // Without a majority, the primary cannot remove the standbys from the in-sync set.
      String secondRow;
      try (SqlSession session = superuser(cluster, primary)) {
        others.reversed().forEach(Member::kill);
        publisher.run("insert into event values (2)");
        secondRow = publisher.text("select pg_current_wal_lsn()");
        String waits = "select count(*) > 0 from pg_stat_activity where wait_event = 'SyncRep'";
        await(cluster, "the second row waits for a standby", session, waits, "t");
      }
      String isConfirmed =
          "select confirmed_flush_lsn >= '%s' from pg_replication_slots".formatted(secondRow);
      primary.kill();
      assertThat(publisher.text(isConfirmed)).isEqualTo("f");

      primary.start();
      others.stream().filter(it -> !it.holdsData()).forEach(Member::start);
      await(cluster, "the re-elected primary confirms the second row", publisher, isConfirmed, "t");
      long reelected = cluster.status().epoch();
      primary.kill();

      standbys.forEach(Member::start);
      cluster.await(
          "a standby is elected, or none can be",
          now -> now.epoch() > reelected || areIneligible(standbys, reelected, now));
      primary.start();
      publisher.run("insert into event values (3)");
      try (SqlSession session = superuser(cluster, cluster.primary())) {
        await(cluster, "the third row arrives", session, "select max(id) from event", "3");
        assertThat(session.text(ROWS)).isEqualTo("1,2,3");
      }
    }
  }

  private static boolean areIneligible(List<Member> standbys, long epoch, Status now) {
    return now.epoch() == epoch
        && now.inSync().isEmpty()
        && standbys.stream()
            .allMatch(it -> now.row(it.name()).flatMap(row -> row.timeline()).isPresent());
  }

  private static void subscribe(ProcessCluster cluster, PartnerServer partner, SqlSession publisher)
      throws SQLException {
    String table = "create table event (id int primary key)";
    publisher.run(table + "; create publication p for table event");
    try (SqlSession session = superuser(cluster, cluster.primary())) {
      session.run(table);
      session.run(
          "create subscription s connection '%s' publication p with (copy_data = false)"
              .formatted(partner.conninfo()));
      String level = "select subsynccommit from pg_subscription";
      await(cluster, "the subscription waits for standbys", session, level, "remote_apply");
      publisher.run("insert into event values (1)");
      await(cluster, "the first row arrives", session, ROWS, "1");
    }
  }

  private static SqlSession superuser(ProcessCluster cluster, Member member) throws SQLException {
    return SqlSession.superuser(member, "app", cluster.processes().passwordFile());
  }

  private static void await(
      ProcessCluster cluster, String what, SqlSession client, String query, String expected) {
    cluster.await(
        what,
        now -> {
          try {
            return expected.equals(client.text(query));
          } catch (SQLException e) {
            throw new AssertionError(what, e);
          }
        });
  }
}
