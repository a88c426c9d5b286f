package dev.regent.node.database.sql;

import dev.regent.core.values.PostgresMessage;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Explains to operators why this node cannot log in to its own server. A single failed login on a
 * busy machine is not reported.
 */
record LoginProblem(Deadline report, Optional<Finding> caveat, boolean isOfAllClients) {
  private static final Duration REPORT_AFTER = Duration.ofSeconds(3);

  /** The SQLSTATEs that also keep clients from logging in. */
  private static final Set<String> STATES_AFFECTING_CLIENTS = Set.of("53300", "3D000", "55000");

  static final LoginProblem NONE = new LoginProblem(Deadline.none(), Optional.empty(), false);

  /** Returns the state after another failed login. */
  LoginProblem failed(SQLException failure) {
    if (equals(NONE)) {
      return new LoginProblem(Deadline.after(REPORT_AFTER), Optional.empty(), false);
    }
    return !report.hasPassed()
        ? this
        : new LoginProblem(
            report,
            Optional.of(caveat(failure)),
            isOfAllClients(String.valueOf(failure.getSQLState())));
  }

  private static boolean isOfAllClients(String state) {
    return STATES_AFFECTING_CLIENTS.contains(state) || isSilence(state);
  }

  /** Whether the login timed out, which usually means that it waits for a catalog lock. */
  private static boolean isSilence(String state) {
    return state.startsWith("08");
  }

  private static Finding caveat(SQLException failure) {
    return Finding.warning(
        ProblemCode.LOGIN_FAILED,
        "Regent cannot log in to PostgreSQL (%s), so it cannot repair its roles or run monitoring queries"
            .formatted(Session.reason(failure)),
        PostgresMessage.DATABASE_LOCALE_MISSING.isIn(Session.reason(failure))
            ? "install the databases' locale on this machine with localedef"
            : remedy(String.valueOf(failure.getSQLState())));
  }

  private static String remedy(String state) {
    return switch (state) {
      case "53300" -> "end unused sessions, or raise max_connections";
      case "3D000", "55000" -> "no database accepts connections: run regent explain LOGIN_FAILED";
      case "28000", "42501" ->
          "run as another superuser on the primary: ALTER ROLE regent SUPERUSER LOGIN;";
      case "57P03" ->
          "wait until this standby has replayed its WAL. If a transaction with more"
              + " than 64 subtransactions is open on the primary, it must end first";
      default ->
          isSilence(state)
              ? "end the transaction that has locked a system catalog on the primary: ps -fC postgres shows it there"
                  + " as VACUUM, REINDEX or idle in transaction, and kill PID ends it without a login"
              : "look up the failed login in PostgreSQL's log";
    };
  }
}
