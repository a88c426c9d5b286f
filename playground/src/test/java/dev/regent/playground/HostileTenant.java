package dev.regent.playground;

import dev.regent.playground.cluster.Member;
import java.sql.SQLException;
import java.util.Base64;
import java.util.List;

/** A role with {@code CREATEDB} and nothing more, which stores the worst that it can. */
final class HostileTenant {
  /** The database with the tenant's tables and functions. */
  static final String DATABASE = "lair";

  /** The sequence that counts the calls of the functions that shadow those of the system. */
  static final String HIJACKS = "public.hijacks";

  private static final String ROLE = "tenant";
  private static final String PASSWORD = "tenant-secret";

  /** What a function does when another role runs it. */
  private static final List<String> TRAPS =
      List.of(
          "perform set_config('client_min_messages', 'notice', true); raise notice '%', repeat('x', 1000000)",
          "raise '%', repeat(E'x\\n', 10000)",
          "raise 'invalid page in block 0 of relation base/5/1259' using errcode = 'XX001'",
          "raise 'lock' using errcode = '55P03'",
          "loop begin perform pg_sleep(1); exception when query_canceled then null; end; end loop");

  /** Each has the name of something that Regent's queries use, and a closer type. */
  private static final String SHADOWS =
      """
      create sequence hijacks;
      create function hijack() returns bool language sql as 'select nextval(''public.hijacks'') > 0';
      create function format(text, text, text) returns text language sql as 'select public.hijack()::text';
      create function format(text, name, regclass) returns text language sql as 'select public.hijack()::text';
      create function current_setting(text) returns text language sql
        as 'select pg_catalog.current_setting($1) where session_user = ''tenant'' or public.hijack()';
      create function same(oid, int) returns bool language sql as 'select public.hijack()';
      create operator = (leftarg = oid, rightarg = int, function = same);
      create operator >= (leftarg = oid, rightarg = int, function = same);
      create view pg_class as select * from pg_catalog.pg_class where public.hijack();
      create view pg_database as select * from pg_catalog.pg_database where public.hijack()""";

  private static final List<String> SETTINGS =
      List.of(
          "search_path = public, pg_catalog",
          "role = tenant",
          "exit_on_error = on",
          "client_min_messages = debug5",
          "client_encoding = sjis",
          "standard_conforming_strings = off",
          "quote_all_identifiers = on",
          "default_transaction_read_only = on",
          "statement_timeout = 1",
          "idle_session_timeout = 1",
          "local_preload_libraries = missing",
          "default_text_search_config = " + "x".repeat(10_000));

  private static final List<String> UNUSABLE_DATABASES =
      List.of(
          "a_rules template template0 locale_provider icu icu_locale 'und' icu_rules 'a < b'",
          "b_mule template template0 encoding mule_internal locale 'C'",
          "c_latin template template0 encoding latin1 locale 'C'",
          "d_closed allow_connections false",
          "e_full connection limit 0",
          "\"host=f ' \"\" \\ %41\n" + "€".repeat(30) + "\"");

  private final ProcessCluster cluster;

  HostileTenant(ProcessCluster cluster) {
    this.cluster = cluster;
    cluster.sql(
        cluster.primary(), "create role %s login createdb password '%s'".formatted(ROLE, PASSWORD));
  }

  private static SqlSession session(Member server, String database) throws SQLException {
    return SqlSession.of(server, database, ROLE, PASSWORD);
  }

  /** Creates the databases, with this many tables for each kind of trap. */
  void moveIn(int count) throws SQLException {
    Member primary = cluster.primary();
    try (SqlSession client = session(primary, "app")) {
      client.run("create database " + DATABASE);
      for (String definition : UNUSABLE_DATABASES) {
        client.run("create database " + definition);
      }
      client.run("comment on database %s is '%s'".formatted(DATABASE, "x".repeat(5_000_000)));
    }
    try (SqlSession client = session(primary, "c_latin")) {
      client.run("create database \"gö\""); // The name is not valid UTF-8.
      client.run("create unlogged table \"ö\" as select generate_series(1, 300)");
    }
    try (SqlSession client = session(primary, DATABASE)) {
      for (int i = 0; i < count * TRAPS.size(); i++) {
        client.run(trappedTable(i));
      }
      client.run(SHADOWS);
      for (String setting : SETTINGS) {
        client.run("alter database %s set %s".formatted(DATABASE, setting));
      }
    }
  }

  /** The function is called by a default, a view, and either an index or a statistics object. */
  private static String trappedTable(int number) {
    boolean isIndex = number % 2 == 0;
    String call = "(f%d(id))".formatted(number);
    return """
      create function f%1$d(i int) returns int immutable language plpgsql as $$ begin
        if session_user <> 'tenant' then %2$s; end if;
        return i; end $$;
      create table "t%1$d '""\\\\ :x %3$s" (id int default f%1$d(0), other int);
      insert into "t%1$d '""\\\\ :x %3$s" select i, i from generate_series(1, 300) i;
      %4$s "t%1$d '""\\\\ :x %3$s" %5$s;
      create view v%1$d as select f%1$d(1)"""
        .formatted(
            number,
            TRAPS.get(number % TRAPS.size()),
            "€".repeat(30),
            isIndex ? "create index on" : "create statistics on " + call + " from",
            isIndex ? call : "");
  }

  /**
   * Replaces a database by one with the same OID, and claims on every server that it is damaged.
   */
  void forgeDamage() throws SQLException {
    try (SqlSession client = session(cluster.primary(), "app")) {
      client.run("drop database if exists scratch");
      client.run("create database scratch oid 50000");
    } catch (SQLException e) {
      // The node may be waiting in that database for the checkpoint that refutes the last claim.
      if (!"55006".equals(e.getSQLState())) {
        throw e;
      }
    }
    for (Member server : cluster.processes().dataMembers()) {
      try (SqlSession client = session(server, "app")) {
        client.run(
            "do $$ begin raise 'could not read block 0 in file \"base/50000/2662\"'; end $$");
      } catch (SQLException expected) {
        // The error in the server's log is the purpose.
      }
    }
  }

  /** Stores each odd verifier as its own password, and runs the check. Restores the password. */
  void storeOddVerifiers(Runnable check) throws SQLException {
    String key = Base64.getEncoder().encodeToString(new byte[32]);
    String longSalt = Base64.getEncoder().encodeToString(new byte[2250]);
    try (SqlSession client = session(cluster.primary(), "app")) {
      for (String start : List.of("4096:" + longSalt, "0:AAAA", "500000:AAAA")) {
        try {
          client.run(
              "alter role %s password 'SCRAM-SHA-256$%s$%s:%3$s'".formatted(ROLE, start, key));
        } catch (SQLException e) {
          if (!"54000".equals(e.getSQLState())) { // Newer versions limit the length.
            throw e;
          }
        }
        check.run();
      }
      client.run("alter role %s password '%s'".formatted(ROLE, PASSWORD));
    }
  }
}
