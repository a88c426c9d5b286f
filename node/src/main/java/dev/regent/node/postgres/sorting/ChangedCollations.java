package dev.regent.node.postgres.sorting;

import dev.regent.node.postgres.sql.Session;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The collations of one database that are in use and whose version has changed. The queries read
 * only the catalogs.
 *
 * @param oids the OIDs of the collations
 */
public record ChangedCollations(Session session, List<String> oids) {
  /** The first OID of user-defined objects. */
  static final int FIRST_USER_OID = 16384;

  /**
   * The statement for a row of {@code pg_index}. The index of an exclusion constraint cannot be
   * rebuilt concurrently.
   */
  static final String REINDEX =
      "'REINDEX INDEX ' || case when indisexclusion then '' else 'CONCURRENTLY ' end || indexrelid::regclass";

  /** The OID of the database's default collation. */
  private static final String DEFAULT = "100";

  /** Selects the changed collations that an index or a partition key uses. */
  private static final String CHANGED =
      """
      select rules from (
          select unnest(indcollation::oid[]) as rules from pg_index where indrelid >= %1$d
          union select found[1]::oid from pg_index,
              regexp_matches(concat(indexprs, indpred), ':[a-z]*collid ([0-9]+)', 'g') found
            where indrelid >= %1$d
          union select unnest(partcollation::oid[]) from pg_partitioned_table
          union select found[1]::oid from pg_partitioned_table,
              regexp_matches(partexprs, ':[a-z]*collid ([0-9]+)', 'g') found) used
        left join pg_collation on pg_collation.oid = rules
        where rules > 0 and case rules when %2$s
          then (select datcollversion is distinct from pg_database_collation_actual_version(oid)
            from pg_database where datname = current_database())
          else collversion is distinct from pg_collation_actual_version(rules) end
        order by 1"""
          .formatted(FIRST_USER_OID, DEFAULT);

  public static ChangedCollations in(Session session) throws SQLException {
    return new ChangedCollations(session, session.column(CHANGED));
  }

  public ChangedCollations withoutDefault() {
    return new ChangedCollations(
        session, oids.stream().filter(oid -> !oid.equals(DEFAULT)).toList());
  }

  /** Returns the name of each collation, and the statement that records its current version. */
  public List<List<String>> names() throws SQLException {
    // REFRESH VERSION fails if either system has no version, as on Alpine Linux. A superuser pastes
    // the statement into a session in which the database's owner can define operators.
    return session.rows(
        """
      select oid::regcollation, case when collversion || pg_collation_actual_version(oid) is null
          then 'UPDATE pg_catalog.pg_collation SET collversion ='
            || ' pg_catalog.pg_collation_actual_version(oid) WHERE oid OPERATOR(pg_catalog.=) ' || oid
          else format('ALTER COLLATION %%s.%%I REFRESH VERSION', collnamespace::regnamespace, collname) end
        from pg_collation where oid in (%s) order by collname"""
            .formatted(String.join(",", oids)));
  }

  /** Returns the REINDEX statements for the affected indexes, but no more than the limit. */
  public List<String> rebuilds(int limit) throws SQLException {
    return session.column("select %s %s limit %d".formatted(REINDEX, fromIndexes(), limit));
  }

  /** Returns the OIDs of all affected indexes, the smallest index first. */
  long[] indexes() throws SQLException {
    LongStream.Builder indexes = LongStream.builder();
    session.forEachRow(
        "select indexrelid " + fromIndexes(), row -> indexes.add(Long.parseLong(row.getFirst())));
    return indexes.build().toArray();
  }

  private String fromIndexes() {
    return """
        from pg_index join pg_class on pg_class.oid = indexrelid
          where indrelid >= %1$d and indisvalid and relkind = 'i' and relpersistence <> 't'
            and (indcollation::oid[] && array[%2$s]::oid[]
              or concat(indexprs, indpred) ~ 'collid (%3$s)[^0-9]')
          order by relpages, pg_class.oid"""
        .formatted(FIRST_USER_OID, String.join(",", oids), String.join("|", oids));
  }

  /** Returns the tables in which a changed order can leave rows in the wrong partition. */
  public List<String> partitionedTables() throws SQLException {
    return session.column(
        """
        select partrelid::regclass from pg_partitioned_table
          where partstrat = 'r' and partcollation::oid[] && array[%s]::oid[] order by 1 limit 10000"""
            .formatted(String.join(",", oids)));
  }
}
