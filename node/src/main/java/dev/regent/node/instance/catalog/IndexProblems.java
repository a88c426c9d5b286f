package dev.regent.node.instance.catalog;

import dev.regent.node.postgres.sorting.ChangedCollations;
import dev.regent.node.postgres.sql.PsqlLine;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.settings.syntax.Quoted;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.Names;
import dev.regent.protocol.text.PlainText;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the invalid indexes and the changed collations of one database, in its catalogs. */
public record IndexProblems(Session session, String database) {
  /**
   * Selects the invalid indexes that no session is working on, each with the statement that fixes
   * it. A concurrent build or drop holds this lock on the table until it ends. A standby cannot see
   * that lock. The index of a partitioned table is invalid until each partition has its own.
   */
  private static final String INVALID =
      """
      select indexrelid::regclass, case when relkind = 'I' then ''
          when not indislive or relname ~ '_cc(new|old)[0-9]*$'
          then 'DROP INDEX CONCURRENTLY ' || indexrelid::regclass
          else 'REINDEX INDEX CONCURRENTLY ' || indexrelid::regclass end
        from pg_index join pg_class on pg_class.oid = indexrelid
        where not indisvalid and relpersistence <> 't' and not pg_is_in_recovery()
          and not exists(select from pg_locks
            where relation = indrelid and mode = 'ShareUpdateExclusiveLock' and granted
              and database = (select oid from pg_database where datname = current_database())
              and pid not in (select pid from pg_stat_progress_vacuum
                union all select pid from pg_stat_progress_analyze))
        order by relname limit 10000""";

  /** So many statements never fit into a {@link PsqlLine}. */
  private static final int MAX_REBUILDS = 1000;

  public List<Finding> findings() throws SQLException {
    List<Finding> findings = new ArrayList<>();
    invalidIndexes().ifPresent(findings::add);
    // Another check reports the default collation, which it can read without this session.
    ChangedCollations changed = ChangedCollations.in(session).withoutDefault();
    if (!changed.oids().isEmpty()) {
      findings.add(finding(changed));
    }
    return findings;
  }

  private Optional<Finding> invalidIndexes() throws SQLException {
    List<List<String>> indexes = new ArrayList<>(session.rows(INVALID));
    if (!indexes
        .isEmpty()) { // A build may have ended between the snapshot and the read of the locks.
      indexes.retainAll(Set.copyOf(session.rows(INVALID)));
    }
    if (indexes.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Finding.warning(
            ProblemCode.INDEX_INVALID,
            ("the database %s has invalid indexes, which queries do not use and which may allow"
                    + " duplicates: %s")
                .formatted(PlainText.of(database), names(indexes)),
            "unless you no longer need them, run in psql on the primary: "
                + PsqlLine.of(statements(indexes))));
  }

  /** The steps are separate, because the last would hide a failure of the first. */
  private Finding finding(ChangedCollations changed) throws SQLException {
    List<List<String>> collations = changed.names();
    List<String> indexes = changed.rebuilds(MAX_REBUILDS);
    Names tables = Names.of(changed.partitionedTables());
    StringBuilder remedy =
        new StringBuilder("install the same operating system release on all members");
    if (!tables.isEmpty()) {
      remedy.append(", move the rows of %s that are in the wrong partition".formatted(tables));
    }
    remedy.append(", then run in psql on the primary: ");
    if (!indexes.isEmpty()) {
      remedy.append(rebuild(indexes)).append(" Only if that succeeds, run: ");
    }
    return Finding.warning(
        ProblemCode.COLLATION_MISMATCH,
        ("the version of these collations has changed, so indexes and partitions in the database"
                + " %s may miss rows: %s")
            .formatted(PlainText.of(database), names(collations)),
        remedy + PsqlLine.of(statements(collations)));
  }

  /** The advice must cover every index, because the refresh ends the warning. */
  private String rebuild(List<String> indexes) {
    List<PsqlLine.Statement> each = indexes.stream().map(this::statement).toList();
    return PsqlLine.of(
        PsqlLine.fits(each)
            ? each
            : List.of(statement("REINDEX DATABASE " + Quoted.identifier(database))));
  }

  private static Names names(List<List<String>> rows) {
    return Names.of(rows.stream().map(List::getFirst).toList());
  }

  private List<PsqlLine.Statement> statements(List<List<String>> rows) {
    return rows.stream()
        .map(List::getLast)
        .filter(sql -> !sql.isEmpty())
        .map(this::statement)
        .toList();
  }

  private PsqlLine.Statement statement(String sql) {
    return new PsqlLine.Statement(database, sql);
  }
}
