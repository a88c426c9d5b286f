package dev.regent.node.doctor.check;

import dev.regent.node.doctor.Check;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.Names;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Databases that were made with another version of the system's sorting rules: after an update of
 * the system, or on a member with another one, an index on text may not find its rows.
 */
public record SortingRules(Function<String, CompletionStage<List<List<String>>>> postgres)
    implements Check {
  private static final String OTHER =
      """
      select datname, exists(select from pg_db_role_setting, unnest(setconfig) each
          where starts_with(each, 'regent.text_indexes='))
        from pg_database
        where datallowconn and datcollversion is distinct from pg_database_collation_actual_version(oid)
        order by datname\
      """;

  @Override
  public List<Finding> findings() {
    List<List<String>> databases = postgres.apply(OTHER).toCompletableFuture().join();
    if (databases.isEmpty()) {
      return List.of();
    }
    boolean underWay = databases.getFirst().get(1).equals("t");
    return List.of(
        Finding.warning(
            ProblemCode.COLLATION_MISMATCH,
            "this system sorts text by other rules than when these databases were made, and "
                + "indexes on text may miss rows: "
                + Names.of(databases.stream().map(List::getFirst).toList()),
            underWay
                ? "wait: the primary rebuilds them while clients work, and its log says when that is done"
                : "have all members run the same system; then, in each of them on the primary: reindex "
                    + "database NAME; alter database NAME refresh collation version"));
  }
}
