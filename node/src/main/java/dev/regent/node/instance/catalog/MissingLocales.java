package dev.regent.node.instance.catalog;

import dev.regent.node.postgres.catalog.DatabaseLocale;
import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.DatabaseDefinition;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.PlainText;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds databases that reject all connections on this member because their locale is not installed
 * or is invalid. Replication still works, so the problem might otherwise appear only after a
 * failover.
 */
public record MissingLocales(Sessions sessions, PersistentSession session) {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int MAX_REASON_LENGTH = 300;

  /**
   * Selects one database for each locale. The owners take turns, so that the locales of one owner
   * cannot hide those of another. The names of the columns for ICU depend on the version. The
   * locale of the current database is left out, because this session proves that it works.
   */
  private static final String ONE_OF_EACH =
      """
      select min(datname), datcollate, datlocprovider = 'c' from (
          select oid, datname, datcollate, datlocprovider, locale,
              dense_rank() over (partition by datdba order by datlocprovider, locale) turn
            from pg_database, to_jsonb(pg_database) columns, jsonb_build_array(datcollate, datctype,
              columns -> 'daticulocale', columns -> 'datlocale', columns -> 'daticurules') locale
            where datallowconn and datconnlimit <> -2 and %s) databases
        group by datcollate, datlocprovider, locale
        having not bool_or(datname = current_database()) order by min(turn), max(oid) desc limit 10"""
          .formatted(AllDatabases.IS_NOT_LOCKED);

  public List<Finding> caveats() throws SQLException, IOException, InterruptedException {
    List<Finding> caveats = new ArrayList<>();
    for (List<String> each : session.rows(ONE_OF_EACH)) {
      try {
        sessions.open(each.getFirst(), TIMEOUT).close();
      } catch (SQLException e) {
        if (DatabaseDefinition.hasInvalidLocale(e)) {
          boolean isOfLibc =
              each.get(2).equals("t") || Session.reason(e).startsWith("database locale");
          caveats.add(isOfLibc ? missing(each.get(0), each.get(1)) : invalid(each.get(0), e));
        }
      }
    }
    return caveats;
  }

  private static Finding missing(String database, String locale) {
    return Finding.warning(
        ProblemCode.LOCALE_MISSING,
        "the database %s rejects all connections on this member, whose system lacks the locale %s"
            .formatted(database, locale),
        "run this as root on every data member, or in the image: "
            + DatabaseLocale.definition(locale));
  }

  private static Finding invalid(String database, SQLException failure) {
    return Finding.warning(
        ProblemCode.DATABASE_REJECTS_CONNECTIONS,
        "the database %s rejects all connections, because PostgreSQL cannot use its collation: %s"
            .formatted(database, PlainText.of(Session.reason(failure), MAX_REASON_LENGTH)),
        "if the database has never worked, drop it and correct the options of CREATE DATABASE;"
            + " otherwise install the version of ICU with which it was created");
  }
}
