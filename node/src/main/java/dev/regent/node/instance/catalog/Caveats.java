package dev.regent.node.instance.catalog;

import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.PsqlLine;
import dev.regent.node.postgres.sql.Session;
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
      select quote_ident(datname), format(case
          when datconnlimit = -2 then 'DROP DATABASE %I'
          when datconnlimit = 0 then 'ALTER DATABASE %I ALLOW_CONNECTIONS true CONNECTION LIMIT -1'
          else 'ALTER DATABASE %I ALLOW_CONNECTIONS true' end, datname)
        from pg_database where not datistemplate and (not datallowconn or datconnlimit in (0, -2))
        order by datname\
      """;

  /**
   * Selects where transactions are read-only by default, and the command that ends that. The node's
   * own sessions override the parameter, so it cannot use {@code current_setting}.
   */
  private static final String READ_ONLY =
      """
      select place, command from (
        (select 'in all databases' place, 'regent config set default_transaction_read_only off' command, setting
           from pg_file_settings where lower(name) = 'default_transaction_read_only' order by seqno desc limit 1)
        union all select coalesce('in the database ' || quote_ident(datname), 'for all roles'),
            coalesce('ALTER DATABASE ' || quote_ident(datname), 'ALTER ROLE ALL') || ' RESET default_transaction_read_only',
            split_part(each, '=', 2)
          from pg_db_role_setting left join pg_database on oid = setdatabase, unnest(setconfig) each
         where setrole = 0 and starts_with(each, 'default_transaction_read_only=')) settings
       where setting ~* '^(on|t|y|1)' order by starts_with(place, 'in the database')""";

  /** The results of the catalog queries on a running primary. */
  private record Catalog(
      List<CommitLevels.Setting> levels,
      String unreadableLines,
      List<List<String>> closedDatabases,
      List<List<String>> readOnly) {}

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
                            open.rows(CLOSED_DATABASES),
                            open.rows(READ_ONLY))));
    if (catalog.isEmpty()) {
      return List.of();
    }
    List<Finding> all =
        of(catalog.get().levels(), new UnloggedTables(data), synchronousCommit.get());
    String unreadable = catalog.get().unreadableLines();
    if (!unreadable.isEmpty()) {
      all.add(
          Finding.warning(
              ProblemCode.HBA_INVALID,
              "PostgreSQL cannot read pg_hba.conf, and keeps using the previous rules: "
                  + unreadable,
              "correct postgres.hba in application.conf, then run regent reload"));
    }
    List<List<String>> closed = catalog.get().closedDatabases();
    if (!closed.isEmpty()) {
      all.add(
          Finding.warning(
              ProblemCode.DATABASE_REJECTS_CONNECTIONS,
              "databases that refuse all clients: "
                  + Names.of(closed.stream().map(List::getFirst).toList()),
              (closed.stream().anyMatch(it -> it.getLast().startsWith("DROP"))
                      ? "an interrupted DROP DATABASE can only be repeated. Unless"
                      : "unless")
                  + " this is intended, run on the primary: "
                  + PsqlLine.inAnyDatabase(closed.stream().map(List::getLast).toList())));
    }
    catalog.get().readOnly().stream().limit(1).map(Caveats::readOnly).forEach(all::add);
    return all;
  }

  private static Finding readOnly(List<String> placeAndCommand) {
    String command = placeAndCommand.getLast();
    return Finding.warning(
        ProblemCode.PRIMARY_READ_ONLY,
        "the primary rejects writes, because default_transaction_read_only is on "
            + placeAndCommand.getFirst(),
        "unless this is intended, run "
            + (command.startsWith("regent")
                ? command
                : "on the primary: SET default_transaction_read_only = off; %s;"
                    .formatted(command)));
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
      List<CommitLevels.Setting> levels, UnloggedTables unlogged, String synchronousCommit)
      throws IOException {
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
    if (!unlogged.names().isEmpty()) {
      all.add(
          Finding.warning(
              ProblemCode.UNLOGGED_TABLES,
              "UNLOGGED tables are empty after each start and each failover: " + unlogged.names(),
              // The check reads the catalog's files, which show a change only after a checkpoint.
              "unless these rows may be lost, rewrite the tables, which locks them. Run in psql on the primary: %s CHECKPOINT;"
                  .formatted(PsqlLine.of(unlogged.statements()))));
    }
    return all;
  }
}
