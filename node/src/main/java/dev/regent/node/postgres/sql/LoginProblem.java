package dev.regent.node.postgres.sql;

import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedByInterruptException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Explains to operators why this node cannot log in to its own server. A single failed login on a
 * busy machine is not reported.
 */
record LoginProblem(Deadline report, Optional<Finding> caveat, boolean isOfAllClients) {
  private static final Duration REPORT_AFTER = Duration.ofSeconds(3);

  /** The SQLSTATEs that also keep clients from logging in. */
  private static final Set<String> STATES_AFFECTING_CLIENTS = Set.of("53300", "3D000", "55000");

  private static final String CONNECTION_EXCEPTION = "08";

  static final LoginProblem NONE = new LoginProblem(Deadline.none(), Optional.empty(), false);

  /**
   * Returns the state after another failed login. A timeout that the load explains is no problem,
   * because clients wait longer than this node does, and the health check reports a silent server.
   */
  LoginProblem failed(SQLException failure, Supplier<LoginDelay> delays) {
    if (failure.getCause() instanceof ClosedByInterruptException) {
      return this; // This node has cancelled the login, which says nothing about the server.
    }
    if (equals(NONE)) {
      return new LoginProblem(Deadline.after(REPORT_AFTER), Optional.empty(), false);
    }
    if (!report.hasPassed()) {
      return this;
    }
    if (!(failure.getCause() instanceof SocketTimeoutException)) {
      return reported(failure, remedy(failure));
    }
    return switch (delays.get()) {
      case LOAD -> NONE;
      case LOCK ->
          reported(
              failure,
              "end the transaction that has locked a system catalog on the primary: ps -fC postgres shows it there"
                  + " as VACUUM, REINDEX or idle in transaction, and kill PID ends it without a login");
      case UNKNOWN ->
          reported(failure, "check this machine's CPUs, memory and disks, and PostgreSQL's log");
    };
  }

  private LoginProblem reported(SQLException failure, String remedy) {
    String state = String.valueOf(failure.getSQLState());
    Finding finding =
        Finding.warning(
            ProblemCode.LOGIN_FAILED,
            "Regent cannot log in to PostgreSQL (%s), so it cannot repair its roles or run monitoring queries"
                .formatted(Session.reason(failure)),
            remedy);
    return new LoginProblem(
        report,
        Optional.of(finding),
        STATES_AFFECTING_CLIENTS.contains(state) || state.startsWith(CONNECTION_EXCEPTION));
  }

  private static String remedy(SQLException failure) {
    if (DatabaseDefinition.hasInvalidLocale(failure)) {
      return "install the databases' locale on this machine with localedef";
    }
    return switch (String.valueOf(failure.getSQLState())) {
      case "53300" -> "end unused sessions, or raise max_connections";
      case "3D000", "55000" -> "no database accepts connections: run regent explain LOGIN_FAILED";
      case "28000", "42501" ->
          "run as another superuser on the primary: ALTER ROLE regent SUPERUSER LOGIN;";
      case "57P03" ->
          "wait until this standby has replayed its WAL. If a transaction with more"
              + " than 64 subtransactions is open on the primary, it must end first";
      default -> "look up the failed login in PostgreSQL's log";
    };
  }
}
