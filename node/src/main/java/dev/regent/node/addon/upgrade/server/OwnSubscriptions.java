package dev.regent.node.addon.upgrade.server;

import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Migrates this cluster's subscriptions from a version before 17. From such a version, {@code
 * pg_upgrade} creates a subscription disabled, without its table list and without its position.
 * Once enabled, it would confirm every change to the publisher but apply none.
 */
final class OwnSubscriptions {
  /**
   * Selects the subscriptions that are in the middle of copying a table. A table's state can be
   * migrated only before its initial copy (state {@code i}) or after it (state {@code r}).
   */
  private static final String COPYING =
      """
      select distinct format('%I in the database %I', subname, current_database())
        from pg_subscription_rel join pg_subscription on oid = srsubid
        where srsubstate not in ('i', 'r')""";

  /**
   * Selects the enabled subscriptions whose slot is in another database of this cluster. A slot of
   * the same name in the subscription's own database belongs to replication in both directions.
   */
  private static final String INTERNAL =
      """
      select format('%I in the database %I', subname, datname)
        from pg_subscription join pg_database on pg_database.oid = subdbid
          join pg_replication_slots on slot_name = subslotname and datoid <> subdbid
        where subenabled and not pg_is_in_recovery() order by 1""";

  private static final String DATABASES =
      """
      select distinct encode(namesend(datname), 'hex')
        from pg_subscription join pg_database on pg_database.oid = subdbid""";

  private static final String STILL_COPYING = "copying";

  /**
   * Generates the statements that restore the subscriptions' state in the new version. They
   * identify a subscription by its database and name, because {@code pg_upgrade} preserves the OIDs
   * of databases and tables, but not those of subscriptions.
   */
  private static final String STATEMENTS =
      """
      with subscription as (
        select oid, subenabled,
            format('subdbid = %s and encode(namesend(subname), ''hex'') = %L',
              subdbid, encode(namesend(subname), 'hex')) as condition
          from pg_subscription
          where subdbid = (select oid from pg_database where datname = current_database()))
      select case when srsubstate not in ('i', 'r') then 'copying' else
          format('insert into pg_subscription_rel select oid, %s, %L, %L from pg_subscription where %s',
            srrelid, srsubstate, srsublsn, condition) end
        from subscription join pg_subscription_rel on srsubid = oid
      union all
      select format('select pg_replication_origin_advance(''pg_'' || oid, %L) from pg_subscription where %s',
            remote_lsn, condition)
        from subscription join pg_replication_origin_status on external_id = 'pg_' || oid
      union all
      select 'update pg_subscription set subenabled = true where ' || condition
        from subscription where subenabled""";

  private OwnSubscriptions() {}

  /** Reports the subscriptions that no upgrade can migrate at the moment. */
  static List<Finding> obstacles(AllDatabases databases) throws SQLException {
    return obstacle(
        databases.ask(COPYING),
        "these subscriptions are still copying tables, and cannot be migrated: ",
        "wait until the initial copy has finished, or drop the subscriptions");
  }

  /**
   * Reports the subscriptions between two databases of this cluster. The upgrade stops them
   * together with the writers, so they could not confirm the last changes.
   */
  static List<Finding> internal(Session session) throws SQLException {
    return obstacle(
        session.column(INTERNAL),
        "these subscriptions read from another database of this cluster, and cannot"
            + " confirm the last changes during an upgrade: ",
        "stop the writes to the publishing database, let each subscription catch up, and"
            + " disable it with ALTER SUBSCRIPTION; enable it again after the upgrade");
  }

  private static List<Finding> obstacle(List<String> names, String problem, String remedy) {
    String text = problem + String.join(", ", names);
    return names.isEmpty()
        ? List.of()
        : List.of(UpgradeFindings.obstacle(ProblemCode.UPGRADE_SUBSCRIPTIONS, text, remedy));
  }

  /**
   * Reads the subscriptions' final state from the stopped old version. Returns the statements that
   * restore it in the new version, by database.
   */
  static Map<String, List<String>> export(SingleUserServer old)
      throws IOException, InterruptedException {
    Map<String, List<String>> statements = new LinkedHashMap<>();
    for (String encoded : old.ask("template1", DATABASES)) {
      String database = new String(HexFormat.of().parseHex(encoded), StandardCharsets.UTF_8);
      List<String> found = old.ask(database, STATEMENTS);
      if (found.contains(STILL_COPYING)) {
        throw new PostgresException(
            "a subscription in the database %s is still copying tables".formatted(database));
      }
      statements.put(database, found);
    }
    return statements;
  }
}
