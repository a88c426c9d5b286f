package dev.regent.node.instance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.Health;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.status.Finding;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import dev.regent.testing.SpeedLimit;
import dev.regent.testing.Timed;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures a node's queries on a server with a role and a database for each of many customers. */
@NeedsPostgres
@Isolated // It checks deadlines that other tests' load would break.
@Area("postgres")
class LargeClusterIT {
  private static final Logger LOG = LoggerFactory.getLogger(LargeClusterIT.class);
  private static final int CUSTOMERS = 10_000;
  private static final int SESSIONS = Integer.getInteger("regent.sessions", 500);

  /** A slower answer would count as a failure, and could cause a failover. */
  private static final Duration PROMPT = Duration.ofSeconds(1);

  private static final String ROLES =
      """
      do $$ begin for i in 1..%d loop
        execute format('create role customer_%%s login', i);
        execute format('alter role customer_%%s set synchronous_commit = off', i);
      end loop; end $$\
      """
          .formatted(CUSTOMERS);

  /**
   * Creates only the catalog rows, which are all that the node reads. The files would fill the
   * disk.
   */
  private static final String DATABASES =
      """
      insert into pg_database select (jsonb_populate_record(app,
          jsonb_build_object('oid', 100000 + i, 'datname', 'shop_' || i, 'datallowconn', false))).*
        from pg_database app, generate_series(1, %d) i where datname = 'app'\
      """
          .formatted(CUSTOMERS);

  @TempDir Path folder;

  @Test
  @Timed
  void manyRolesDatabasesAndSessionsAreHandled() throws Exception {
    Map<String, String> own = Map.of("max_connections", Integer.toString(SESSIONS + 20));
    List<Connection> clients = new ArrayList<>();
    try (TestMember one = TestMember.member("one", folder, own).asFirstPrimary();
        TestMember two = TestMember.member("two", folder, own)) {
      try (Session session = one.superuser()) {
        session.timeout(Duration.ofMinutes(2));
        session.run(ROLES);
        session.run("set allow_system_table_mods = on");
        session.run(DATABASES);
      }
      while (clients.size() < SESSIONS) {
        clients.add(one.app());
      }
      assertThat(prompt(one, "probe", one.postgres.diagnostics().probe()))
          .isEqualTo(new Health.Well());
      prompt(one, "replication", one.postgres.replication().poll());
      assertThat(prompt(one, "caveats", one.postgres.diagnostics().caveats()))
          .extracting(Finding::problem)
          .hasSize(2)
          .allMatch(problem -> problem.length() < 1000)
          .allMatch(problem -> problem.contains(" more"));
      two.asStandbyOf(one);
      prompt(one, "replication", one.postgres.replication().poll());
      prompt(two, "detach", two.postgres.replication().detach());
    } finally {
      for (Connection client : clients) {
        client.close();
      }
    }
  }

  private static <T> T prompt(TestMember member, String what, CompletionStage<T> asked) {
    long start = System.nanoTime();
    T answer = member.ask(what, asked);
    Duration taken = Duration.ofNanos(System.nanoTime() - start);
    LOG.info("{} with {} sessions: {} ms", what, SESSIONS, taken.toMillis());
    SpeedLimit.check(what, taken, PROMPT);
    return answer;
  }
}
