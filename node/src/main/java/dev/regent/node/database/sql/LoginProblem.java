package dev.regent.node.database.sql;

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
final class LoginProblem {
  private static final Duration REPORT_AFTER = Duration.ofSeconds(3);

  /** The SQLSTATEs that also keep clients from logging in. */
  private static final Set<String> STATES_AFFECTING_CLIENTS = Set.of("53300", "3D000", "55000");

  private final long since;
  private final Optional<Finding> caveat;
  private final boolean ofAllClients;

  private LoginProblem(long since, Optional<Finding> caveat, boolean ofAllClients) {
    this.since = since;
    this.caveat = caveat;
    this.ofAllClients = ofAllClients;
  }

  static final LoginProblem NONE = new LoginProblem(0, Optional.empty(), false);

  /** Returns the state after another failed login. */
  LoginProblem failed(SQLException failure) {
    long now = System.nanoTime();
    if (this == NONE) {
      return new LoginProblem(now, Optional.empty(), false);
    }
    return now - since < REPORT_AFTER.toNanos()
        ? this
        : new LoginProblem(
            since,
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

  boolean isOfAllClients() {
    return ofAllClients;
  }

  Optional<Finding> caveat() {
    return caveat;
  }

  private static Finding caveat(SQLException failure) {
    return Finding.warning(
        ProblemCode.LOGIN_FAILED,
        "Regent cannot log in to PostgreSQL (%s), so it cannot repair its roles or run monitoring queries"
            .formatted(Session.reason(failure)),
        Session.reason(failure).contains("locale")
            ? "install the databases' locale on this machine with localedef"
            : remedy(String.valueOf(failure.getSQLState())));
  }

  private static String remedy(String state) {
    return switch (state) {
      case "53300" -> "end unused sessions, or raise max_connections";
      case "3D000", "55000" ->
          "run ALTER DATABASE … ALLOW_CONNECTIONS true for at least one database";
      case "28000", "42501" -> "ALTER ROLE regent SUPERUSER LOGIN";
      case "57P03" ->
          "wait until this standby has replayed its WAL. If a transaction with more"
              + " than 64 subtransactions is open on the primary, it must end first";
      default ->
          isSilence(state)
              ? "end the transaction that has locked a system catalog (VACUUM FULL, REINDEX, LOCK)"
              : "look up the failed login in PostgreSQL's log";
    };
  }
}
