package dev.regent.node.addon.pooler.filter;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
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
          """)
  void aStatementThatNeedsASessionIsFound(String sql, String description) throws IOException {
    assertThat(find(sql)).contains(description);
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
        "select 'unterminated; listen x",
        "select /* unterminated ; listen x",
        "select e'\\",
      })
  void otherStatementsPass(String sql) throws IOException {
    assertThat(find(sql)).isEmpty();
  }

  private static Optional<String> find(String sql) throws IOException {
    InputStream bytes = new ByteArrayInputStream(sql.getBytes(StandardCharsets.UTF_8));
    return SessionStatements.findIn(() -> Math.max(0, bytes.read()), Set.of("timezone"));
  }
}
