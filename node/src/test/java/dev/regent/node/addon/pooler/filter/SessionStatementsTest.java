package dev.regent.node.addon.pooler.filter;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SessionStatementsTest {
  @ParameterizedTest
  @CsvSource(
      delimiterString = " => ",
      quoteCharacter = '`',
      textBlock =
          """
          set search_path = tenant1 => SET search_path
          SET SESSION "Work_Mem" TO '1GB' => SET work_mem
          set app.tenant = 'default' => SET app.tenant
          set local.tenant = 7 => SET local.tenant
          set schema 'a' => SET search_path
          set role admin => SET role
          set session authorization admin => SET session_authorization
          set session characteristics as transaction read only => SET SESSION CHARACTERISTICS
          /* a /* nested */ comment */ listen jobs => LISTEN
          set timezone = 'UTC';;set lock_timeout = 1 => SET lock_timeout
          select 'it''s', e'\\'', $a$ $ $b$ $a$, $1; listen jobs => LISTEN
          select '\\'; listen jobs => LISTEN
          select pg_catalog.PG_ADVISORY_LOCK (1) => pg_advisory_lock()
          select "pg_try_advisory_lock_shared"($1) => pg_try_advisory_lock_shared()
          select set_config('search_path', concat('a', ',', array[1, 2]), FALSE) => SET search_path by set_config()
          select set_config($1, $2, 'f') => SET by set_config()
          select set_config('a.b', set_config('c.d', '', true), false) => SET a.b by set_config()
          select set_config('a.b', '1', cast(false as boolean)) => SET a.b by set_config()
          select set_config('a.b', '1', ('FALSE'::boolean)) => SET a.b by set_config()
          select set_config('timezone' || '.b', '1', false) => SET by set_config()
          create table t (c text default set_config('a.b', '1', 0 < 1)) => SET a.b by set_config()
          set search_path to "default", public => SET search_path
          set role "NONE" => SET role
          select U&"pg!005fadvisory_lock" uescape '!' (1) => pg_advisory_lock()
          select (1::bigint).pg_advisory_lock => pg_advisory_lock()
          update only pg_catalog.pg_settings set setting = 1 => SET by UPDATE pg_settings
          create procedure p() begin atomic select 1 end; end; listen jobs => LISTEN
          create function f(begin atomic) returns int return 1; listen jobs => LISTEN
          """)
  void aStatementThatNeedsASessionIsFound(String sql, String description) throws IOException {
    assertThat(check(sql).rejected()).contains(description);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "set",
        "begin; set local search_path = a; set transaction read only; set constraints all deferred",
        "set time zone 'UTC'; set session timezone to 'UTC'; select set_config('TimeZone', 'UTC', false)",
        "set search_path to default; set role none; reset all; unlisten *; discard all",
        "set session characteristics as transaction isolation level read committed",
        "update t set listen = 1; alter role app set search_path = a",
        "select '; set a = 1', \"; listen x\", e'\\'; set a = 1' -- ; listen x",
        "create function f() returns void as $f$ begin; set a = 1; $$ $f$ language sql",
        "select pg_advisory_xact_lock(1), pg_advisory_unlock_all(), 'pg_advisory_lock(1)'",
        "select set_config('a.b', f(1, 2, false), true), g(1, 2, false)",
        "select set_config('a.b', 'false', true)",
        "select set_config('a.b', '1', ('TRUE'::boolean)), set_config('timezone'::text, $1, $2)",
        "select E'first '\n'it\\'s late; set the alarm'",
        "create function l() returns void begin atomic select 1; select pg_advisory_lock(1); end",
        "create rule r as on insert to t do (select 1; select pg_advisory_lock(1))",
        "revoke all on function pg_advisory_lock(bigint), set_config(text, text, bool) from public",
        "select app.set_config(1, 2, false), \"PG_ADVISORY_LOCK\"(1), set_config(1, 2, false, 4)",
        "create table set_config (a int, b int, c int); insert into set_config (a, b, f) table t",
        "select 'unterminated; listen x",
        "select /* unterminated ; listen x",
        "select e'\\",
      })
  void otherStatementsPass(String sql) throws IOException {
    assertThat(check(sql).rejectedOrUndecided()).isEmpty();
  }

  /** A quadratic algorithm would need hours for each of these texts. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "/*",
        "$a",
        "$a$ $",
        "''\n",
        "(",
        "a.",
        "u&\"\\\"",
        "set_config(1,",
        "set_config(1,1,a)"
      })
  @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void repeatedTextTakesBoundedTimeAndMemory(String text) throws IOException {
    assertThat(check(text.repeat(1_000_000 / text.length())).conditions())
        .hasSizeLessThanOrEqualTo(10_000);
  }

  @Test
  void aCallIsRejectedIfItIsNestedTooDeeplyToBeChecked() throws IOException {
    String sql = "set_config('a.b', ".repeat(10_001) + "''" + ", true)".repeat(10_001);
    assertThat(check("select " + sql).rejected()).isPresent();
  }

  @Test
  void damagedMessagesAreForwardedOrReplaced() throws IOException {
    for (int seed = 0; seed < Integer.getInteger("filter.cases", 2000); seed++) {
      RandomStatements statements = new RandomStatements(seed);
      byte[] sql = (statements.message() + "\0").getBytes(StandardCharsets.ISO_8859_1);
      Random random = new Random(seed);
      for (int i = random.nextInt(8); i > 0; i--) {
        sql[random.nextInt(sql.length)] =
            random.nextBoolean() ? (byte) random.nextInt() : sql[random.nextInt(sql.length)];
      }
      int length = random.nextBoolean() ? sql.length : random.nextInt(sql.length);
      ByteBuffer message = ByteBuffer.allocate(5 + length);
      message.put((byte) (seed % 3 == 0 ? 'P' : 'Q')).putInt(4 + length).put(sql, 0, length);
      SessionDialect session = new SessionDialect();
      session.maySet("client_encoding", Optional.empty());
      session.maySet("standard_conforming_strings", Optional.empty());
      ByteArrayOutputStream sent = new ByteArrayOutputStream();

      new MessageRelay(new ByteArrayInputStream(message.array()), sent, session)
          .copyRequests(Set.of());

      assertThat(ByteBuffer.wrap(sent.toByteArray()).getInt(1))
          .as("seed %d", seed)
          .isEqualTo(sent.size() - 1);
    }
  }

  private static Verdict check(String sql) throws IOException {
    InputStream bytes = new ByteArrayInputStream(sql.getBytes(StandardCharsets.UTF_8));
    return SessionStatements.check(
        new SqlTokens(() -> Math.max(0, bytes.read()), Dialect.DEFAULT),
        Set.of("timezone"),
        new SessionDialect());
  }
}
