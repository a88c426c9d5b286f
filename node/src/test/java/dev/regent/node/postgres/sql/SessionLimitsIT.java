package dev.regent.node.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.TestMember;
import dev.regent.testing.NeedsPostgres;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nothing that a server sends can fill the node's heap, over a Unix socket or over TLS. */
@NeedsPostgres
class SessionLimitsIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final List<String> TOO_LARGE =
      List.of(
          "select repeat('x', 17 << 20)",
          "select null, null from generate_series(1, 200000)",
          "do $$ begin loop set client_min_messages = notice; raise notice '%', repeat('x', 10000); end loop; end $$");

  @TempDir Path folder;

  @Test
  void rowsNoticesAndErrorsAreBounded() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      Sessions sessions = one.sessions();
      for (Callable<Session> source :
          List.<Callable<Session>>of(
              () -> sessions.open("app", TIMEOUT),
              () -> sessions.rewind(one.upstream(), "test", TIMEOUT))) {
        assertLimits(source);
      }
    }
  }

  private static void assertLimits(Callable<Session> source) throws Exception {
    for (String statement : TOO_LARGE) {
      try (Session session = source.call()) {
        assertThatThrownBy(() -> session.run(statement))
            .isInstanceOfSatisfying(
                SQLException.class,
                e -> assertThat(e.getSQLState()).isEqualTo(BoundedReplies.TOO_LARGE));
      }
    }
    try (Session session = source.call()) {
      for (int i = 0; i < 3; i++) { // The limit applies to each reply.
        assertThat(session.text("select repeat('x', 6 << 20)")).hasSize(6 << 20);
      }
      assertThatThrownBy(() -> session.run("select repeat('€', 100000)::int"))
          .isInstanceOfSatisfying(
              SQLException.class,
              e -> {
                assertThat(e.getSQLState()).isEqualTo("22P02");
                assertThat(Session.reason(e)).endsWith("€").hasSizeLessThan(1000);
              });
      session.run("do $$ begin set client_min_messages = notice; raise notice 'discarded'; end $$");
    }
  }

  @Test
  void theTimeoutOfARemoteSessionApplies() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = one.sessions().rewind(one.upstream(), "test", Duration.ofSeconds(3))) {
      assertThatThrownBy(() -> session.run("select pg_sleep(60)"))
          .hasRootCauseInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  void theSettingsOfADatabaseDoNotApply() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.app(
          """
          alter database app set search_path = public, pg_catalog;
          alter database app set exit_on_error = on;
          alter database app set quote_all_identifiers = on;
          alter database app set role = app""");
      try (Session session = one.sessions().open("app", TIMEOUT)) {
        assertThat(
                session.text(
                    "select concat_ws(' ', current_schemas(false), current_setting('exit_on_error'),"
                        + " quote_ident('a'), current_user = session_user)"))
            .isEqualTo("{pg_catalog} off a t");
      }
    }
  }
}
