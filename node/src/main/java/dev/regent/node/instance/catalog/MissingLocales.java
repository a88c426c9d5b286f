package dev.regent.node.instance.catalog;

import dev.regent.core.values.PostgresMessage;
import dev.regent.node.postgres.catalog.DatabaseLocale;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds databases that reject all connections on this member because their locale is not installed.
 * Replication still works, so the problem would otherwise appear only after a failover.
 */
public record MissingLocales(Sessions sessions, PersistentSession session) {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * Selects one database for each locale in use. The locale of the current database is left out,
   * because this session proves that it is installed.
   */
  private static final String ONE_OF_EACH =
      """
      select min(datname), datcollate from pg_database
        where datallowconn and datconnlimit <> -2 group by datcollate, datctype
        having not exists(select from pg_database present where present.datname = current_database()
          and present.datcollate = pg_database.datcollate and present.datctype = pg_database.datctype)
        limit 10""";

  public List<Finding> caveats() throws SQLException, IOException, InterruptedException {
    List<Finding> caveats = new ArrayList<>();
    for (List<String> each : session.rows(ONE_OF_EACH)) {
      try {
        sessions.open(each.getFirst(), TIMEOUT).close();
      } catch (SQLException e) {
        if (PostgresMessage.DATABASE_LOCALE_MISSING.isIn(Session.reason(e))) {
          caveats.add(
              Finding.warning(
                  ProblemCode.LOCALE_MISSING,
                  ("the database %s rejects all connections on this member, whose system lacks"
                          + " the locale %s")
                      .formatted(each.get(0), each.get(1)),
                  "run this as root on every data member, or in the image: "
                      + DatabaseLocale.definition(each.get(1))));
        }
      }
    }
    return caveats;
  }
}
