package dev.regent.node.addon.upgrade.server;

import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/**
 * The facts about the local server that an upgrade needs.
 *
 * @param major the major version
 * @param checksums whether data checksums are enabled
 * @param libraries the value of {@code shared_preload_libraries}
 * @param installUser the bootstrap superuser, which {@code initdb} created
 * @param standby whether the server is in recovery
 * @param logicalSlots the number of logical replication slots
 * @param databases the number of databases
 * @param archives whether WAL archiving is enabled
 * @param subscriptions the number of subscriptions
 * @param schemaSettings the operator's settings that restoring the schema may need, as lines for a
 *     configuration file
 * @param locksForDump a value of {@code max_locks_per_transaction} with which {@code pg_dump} can
 *     lock all tables
 */
record RunningServer(
    int major,
    boolean checksums,
    String libraries,
    String installUser,
    boolean standby,
    int logicalSlots,
    int databases,
    boolean archives,
    int subscriptions,
    String schemaSettings,
    int locksForDump) {
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final String FACTS =
      """
      select current_setting('server_version_num')::int / 10000,
        current_setting('data_checksums'), current_setting('shared_preload_libraries'),
        (select rolname from pg_authid where oid = 10), cast(pg_is_in_recovery() as text),
        (select count(*) from pg_replication_slots where slot_type = 'logical'),
        (select count(*) from pg_database), current_setting('archive_mode'),
        (select count(*) from pg_subscription),
        (select string_agg(format('%s = ''%s''', name,
            replace(replace(replace(setting, chr(92), repeat(chr(92), 2)), '''', ''''''),
              chr(10), chr(92) || 'n')), chr(10) order by seqno)
          from pg_file_settings
          where error is null and (name like '%.%' and name not like 'regent.%'
            or lower(name) in ('max_locks_per_transaction', 'max_stack_depth', 'dynamic_library_path',
              'extension_control_path', 'track_commit_timestamp'))),
        current_setting('max_locks_per_transaction'), current_setting('max_connections')\
      """;

  private static final String TABLES = "select count(*) from pg_class where relkind in ('r', 'p')";

  static RunningServer ask(Sessions sessions) throws SQLException {
    List<String> row;
    try (Session session = sessions.open(TIMEOUT)) {
      row = session.ask(FACTS, Session.Reader::texts).getFirst();
    }
    int tables = new AllDatabases(sessions).ask(TABLES).stream().mapToInt(Integer::parseInt).sum();
    return new RunningServer(
        Integer.parseInt(row.get(0)),
        row.get(1).equals("on"),
        row.get(2),
        row.get(3),
        row.get(4).equals("true"),
        Integer.parseInt(row.get(5)),
        Integer.parseInt(row.get(6)),
        !row.get(7).equals("off"),
        Integer.parseInt(row.get(8)),
        row.get(9),
        // The lock table holds max_locks_per_transaction locks for each possible connection. Make
        // it large enough for twice the number of tables.
        Math.max(Integer.parseInt(row.get(10)), 2 * tables / Integer.parseInt(row.get(11))));
  }
}
