package dev.regent.node.postgres.catalog;

import dev.regent.node.database.sql.PersistentSession;
import dev.regent.node.database.sql.Session;
import dev.regent.node.runtime.KnownSecrets;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.Names;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds data that Regent's guarantees do not cover, such as unlogged tables. */
public record Caveats(Path data, Supplier<String> synchronousCommit, PersistentSession session) {
  private static final String UNREADABLE_LINES =
      "select string_agg(format('line %s: %s', line_number, error), ', ') from (select * from"
          + " pg_hba_file_rules where error is not null limit 10) wrong";

  private static final String CLOSED_DATABASES =
      """
      select concat(string_agg(quote_ident(datname), ', ' order by place) filter (where place <= 10),
          case when count(*) > 10 then ' and ' || count(*) - 10 || ' more' end)
        from (select datname, row_number() over (order by datname) as place from pg_database
          where not datistemplate and (not datallowconn or datconnlimit in (0, -2))) closed\
      """;

  /** The results of the catalog queries on a running primary. */
  private record Catalog(
      List<CommitLevels.Setting> levels, String unreadableLines, String closedDatabases) {}

  /**
   * Checks the running server. Returns an empty list on a standby, because the primary reports the
   * same findings.
   */
  public List<Finding> now() throws SQLException, IOException, InterruptedException {
    Optional<Catalog> catalog =
        session.use(
            open ->
                open.inRecovery()
                    ? Optional.empty()
                    : Optional.of(
                        new Catalog(
                            CommitLevels.of(open),
                            unreadableLines(open),
                            open.text(CLOSED_DATABASES))));
    if (catalog.isEmpty()) {
      return List.of();
    }
    List<Finding> all =
        of(catalog.get().levels(), UnloggedTables.in(data), synchronousCommit.get());
    String unreadable = catalog.get().unreadableLines();
    if (!unreadable.isEmpty()) {
      all.add(
          Finding.warning(
              ProblemCode.HBA_INVALID,
              "PostgreSQL cannot read pg_hba.conf, and keeps using the previous rules: "
                  + unreadable,
              "correct postgres.hba in application.conf, then run regent reload"));
    }
    String closed = catalog.get().closedDatabases();
    if (!closed.isEmpty()) {
      all.add(
          Finding.warning(
              ProblemCode.DATABASE_REJECTS_CONNECTIONS,
              "databases that refuse all clients: " + closed,
              "if this is not intended, run ALTER DATABASE … ALLOW_CONNECTIONS true (or"
                  + " CONNECTION LIMIT -1); if DROP DATABASE was interrupted, run it again"));
    }
    return all;
  }

  /** The lines of {@code pg_hba.conf} that PostgreSQL cannot read; empty if there are none. */
  public static String unreadableLines(Session session) throws SQLException {
    return KnownSecrets.hide(session.text(UNREADABLE_LINES));
  }

  /** The lines of {@code pg_ident.conf} that PostgreSQL cannot read; empty if there are none. */
  public static String unreadableMaps(Session session) throws SQLException {
    return session.text(UNREADABLE_LINES.replace("pg_hba_file_rules", "pg_ident_file_mappings"));
  }

  private static List<Finding> of(
      List<CommitLevels.Setting> levels, Names unlogged, String synchronousCommit) {
    List<Finding> all = new ArrayList<>();
    CommitLevels.warning(levels, synchronousCommit)
        .map(
            weaker ->
                Finding.warning(
                    ProblemCode.SYNCHRONOUS_COMMIT_OVERRIDDEN,
                    weaker,
                    "unless these commits may be lost, run on the primary: "
                        + CommitLevels.resets(levels, synchronousCommit)))
        .ifPresent(all::add);
    if (!unlogged.isEmpty()) {
      all.add(
          Finding.warning(
              ProblemCode.UNLOGGED_TABLES,
              "UNLOGGED tables are empty after each start and each failover: " + unlogged,
              "ALTER TABLE … SET LOGGED, unless these rows may be lost"));
    }
    return all;
  }
}
