package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.node.postgres.sql.PsqlLine;
import dev.regent.node.settings.syntax.Quoted;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.Names;
import java.util.List;

/**
 * Finds databases whose collation version differs from the operating system's. Queries that use
 * their text indexes may miss rows.
 */
public record CollationVersions(Queries postgres) implements Check {
  /**
   * The statements for this many databases always fit into a line, so both steps cover the same.
   */
  private static final int MAX_REBUILT = 3;

  private static final String MISMATCH_QUERY =
      """
      select datname, exists(select from pg_db_role_setting, unnest(setconfig) each
          where starts_with(each, 'regent.text_indexes='))
        from pg_database
        where datallowconn and datcollversion is distinct from pg_database_collation_actual_version(oid)
        order by datname\
      """;

  @Override
  public List<Finding> findings() {
    List<List<String>> databases = postgres.rows(MISMATCH_QUERY);
    if (databases.isEmpty()) {
      return List.of();
    }
    boolean underWay = databases.getFirst().get(1).equals("t");
    return List.of(
        Finding.warning(
            ProblemCode.COLLATION_MISMATCH,
            "the collation version differs from the one that these databases were created"
                + " with, so text indexes may miss rows: "
                + Names.of(databases.stream().map(List::getFirst).toList()),
            underWay
                ? "the primary is rebuilding the indexes online: check its log for completion,"
                    + " and for indexes that you must fix yourself"
                : rebuild(databases.stream().map(List::getFirst).toList())));
  }

  /** The steps are separate, because the second would hide a failure of the first. */
  private static String rebuild(List<String> databases) {
    List<String> first = databases.stream().limit(MAX_REBUILT).toList();
    return ("install the same operating system release on all members, then run in psql on the primary: %s"
            + " Only if that succeeds, run: %s")
        .formatted(
            PsqlLine.of(
                first.stream()
                    .map(
                        it ->
                            new PsqlLine.Statement(it, "REINDEX DATABASE " + Quoted.identifier(it)))
                    .toList()),
            PsqlLine.inAnyDatabase(
                first.stream()
                    .map(Quoted::identifier)
                    .map("ALTER DATABASE %s REFRESH COLLATION VERSION"::formatted)
                    .toList()));
  }
}
