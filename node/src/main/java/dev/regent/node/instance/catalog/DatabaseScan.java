package dev.regent.node.instance.catalog;

import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.Names;
import dev.regent.protocol.text.PlainText;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Looks for {@link IndexProblems} in each database, within the time that the doctor has. A database
 * that fails or is slow affects no other. If the time runs out, the next scan continues there.
 */
public final class DatabaseScan {
  private static final Duration STATEMENT_TIMEOUT = Duration.ofMillis(1500);

  /** A client that can create databases must not be able to fill the doctor's report. */
  private static final int MAX_FINDINGS = 20;

  /** The SQLSTATE of a database that has been dropped. */
  private static final String DROPPED = "3D000";

  private final Sessions sessions;
  private final Duration limit;
  private volatile String next = "";

  /**
   * Creates the scan without querying the server.
   *
   * @param limit the time after which a scan begins no further database
   */
  public DatabaseScan(Sessions sessions, Duration limit) {
    this.sessions = sessions;
    this.limit = limit;
  }

  /** Returns the problems, and hints about the databases that were not examined. Blocks. */
  public List<Finding> findings() throws SQLException {
    Deadline deadline = Deadline.after(limit);
    List<String> names = new ArrayList<>(new AllDatabases(sessions).names());
    Collections.rotate(names, -Math.max(0, names.indexOf(next)));
    List<Finding> findings = new ArrayList<>();
    int done = 0;
    while (done < names.size()
        && findings.size() < MAX_FINDINGS
        && (done == 0 || !deadline.hasPassed())) {
      findings.addAll(examine(names.get(done++)));
    }
    List<String> rest = names.subList(done, names.size());
    next = rest.isEmpty() ? "" : rest.getFirst();
    if (!rest.isEmpty()) {
      findings.add(
          Finding.hint(
              ProblemCode.CHECK_FAILED,
              "the indexes of these databases were not checked this time: " + Names.of(rest),
              "repeat the command, which continues with them"));
    }
    return findings;
  }

  private List<Finding> examine(String database) {
    try (Session session =
        new AllDatabases(sessions).openUnlessLocked(database, STATEMENT_TIMEOUT)) {
      session.run(
          "set statement_timeout = %d; set jit = off".formatted(STATEMENT_TIMEOUT.toMillis()));
      return new IndexProblems(session, database).findings();
    } catch (SQLException e) {
      return DROPPED.equals(e.getSQLState())
          ? List.of()
          : List.of(
              Finding.hint(
                  ProblemCode.CHECK_FAILED,
                  PlainText.of(
                      "cannot check the indexes of the database %s: %s"
                          .formatted(database, Session.reason(e)),
                      400),
                  "check that you can connect to this database"));
    }
  }
}
