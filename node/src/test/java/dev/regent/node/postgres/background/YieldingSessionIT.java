package dev.regent.node.postgres.background;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only a session that has really ended counts as an interruption. */
@NeedsPostgres
@Area("tenants")
class YieldingSessionIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir Path folder;

  private static YieldingSession sessionOn(TestMember member) throws Exception {
    return new YieldingSession(
        member.sessions(), member.postgres.context().versions().commands(), "", () -> true);
  }

  @Test
  void aFunctionCannotPretendThatTheSessionHasEnded() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        YieldingSession analyzer = sessionOn(one)) {
      one.app(
          """
          create function f(i int) returns int immutable language plpgsql as $$ begin
            if current_setting('application_name') = 'regent_analyze' then
              raise 'forged' using errcode = '57P01'; end if; return i; end $$;
          create table t as select 1 id; create index on t (f(id))""");
      long table = Long.parseLong(one.appText("select 't'::regclass::oid"));

      assertThat(analyzer.analyze("app", table, TIMEOUT))
          .isEqualTo(new YieldingSession.Failed("public.t", "forged"));

      one.superuserText(
          "select pg_terminate_backend(pid, 60000) from pg_stat_activity where application_name = 'regent_analyze'");
      assertThat(analyzer.analyze("app", table, TIMEOUT))
          .isInstanceOf(YieldingSession.Interrupted.class);
      assertThat(analyzer.analyze("template0", table, TIMEOUT))
          .isEqualTo(new YieldingSession.Rejected());
    }
  }

  @Test
  void onlyARealLockCountsAsGivingWay() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session client = one.sessions().open("app", TIMEOUT);
        YieldingSession analyzer = sessionOn(one)) {
      one.app(
          """
          create function f(i int) returns int immutable language plpgsql as $$ begin
            if current_setting('application_name') = 'regent_analyze' then
              raise 'forged' using errcode = '55P03'; end if; return i; end $$;
          create table t as select 1 id; create index on t (f(id))""");
      long table = Long.parseLong(one.appText("select 't'::regclass::oid"));
      assertThat(analyzer.analyze("app", table, TIMEOUT))
          .isEqualTo(new YieldingSession.Failed("public.t", "forged"));

      client.run("create database busy");
      client.run("begin; lock table public.t; alter database busy rename to renamed");
      assertThat(analyzer.analyze("app", table, TIMEOUT))
          .isEqualTo(new YieldingSession.GaveWay("public.t"));
      assertThat(analyzer.analyze("busy", table, TIMEOUT))
          .isEqualTo(new YieldingSession.Rejected());
    }
  }
}
