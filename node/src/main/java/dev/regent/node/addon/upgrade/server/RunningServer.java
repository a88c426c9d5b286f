package dev.regent.node.addon.upgrade.server;

import dev.regent.node.postgres.api.PostgresException;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The facts about the local server that an upgrade needs.
 *
 * @param checksums whether data checksums are enabled
 * @param libraries the value of {@code shared_preload_libraries}
 * @param installUser the bootstrap superuser, which {@code initdb} created
 * @param standby whether the server is in recovery
 * @param logicalSlots the number of logical replication slots
 * @param databases the number of databases
 * @param archives whether WAL archiving is enabled
 * @param subscriptions the number of subscriptions
 * @param extensionSettings the settings of extensions, as lines for a configuration file
 */
record RunningServer(
    boolean checksums,
    String libraries,
    String installUser,
    boolean standby,
    int logicalSlots,
    int databases,
    boolean archives,
    int subscriptions,
    String extensionSettings) {
  private static final String QUERY =
      """
      select current_setting('data_checksums'), current_setting('shared_preload_libraries'),
        (select rolname from pg_authid where oid = 10), cast(pg_is_in_recovery() as text),
        (select count(*) from pg_replication_slots where slot_type = 'logical'),
        (select count(*) from pg_database), current_setting('archive_mode'),
        (select count(*) from pg_subscription),
        (select string_agg(format('%s = ''%s''', name,
            replace(replace(replace(setting, chr(92), repeat(chr(92), 2)), '''', ''''''),
              chr(10), chr(92) || 'n')), chr(10) order by seqno)
          from pg_file_settings where error is null and name like '%.%' and name not like 'regent.%')\
      """;

  static RunningServer ask(Function<String, CompletionStage<List<List<String>>>> postgres) {
    return of(postgres.apply(QUERY).toCompletableFuture().join());
  }

  static RunningServer ask(PersistentSession postgres)
      throws SQLException, IOException, InterruptedException {
    return of(postgres.ask(QUERY, Session.Reader::texts));
  }

  private static RunningServer of(List<List<String>> rows) {
    if (rows.isEmpty()) {
      throw new PostgresException("PostgreSQL is not running on this member");
    }
    List<String> row = rows.getFirst();
    return new RunningServer(
        row.get(0).equals("on"),
        row.get(1),
        row.get(2),
        row.get(3).equals("true"),
        Integer.parseInt(row.get(4)),
        Integer.parseInt(row.get(5)),
        !row.get(6).equals("off"),
        Integer.parseInt(row.get(7)),
        row.get(8));
  }
}
