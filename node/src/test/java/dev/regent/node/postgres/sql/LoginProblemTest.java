package dev.regent.node.postgres.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.runtime.Deadline;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedByInterruptException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LoginProblemTest {
  private final SQLException timeout =
      connectionFailure(new SocketTimeoutException("no answer in time"));

  /** Logins have failed for long enough, so the next failure is reported. */
  private final LoginProblem due =
      new LoginProblem(Deadline.expired(Duration.ofSeconds(3)), Optional.empty(), false);

  @Test
  void aTimeoutUnderLoadIsNotReported() {
    assertThat(due.failed(timeout, () -> LoginDelay.LOAD)).isEqualTo(LoginProblem.NONE);
  }

  @Test
  void aCancelledLoginIsNotReported() {
    SQLException cancelled = connectionFailure(new ClosedByInterruptException());

    assertThat(due.failed(cancelled, () -> LoginDelay.UNKNOWN).caveat()).isEmpty();
  }

  @Test
  void aLoginThatWaitsForALockNamesTheTransaction() {
    LoginProblem problem = due.failed(timeout, () -> LoginDelay.LOCK);

    assertThat(remedy(problem)).startsWith("end the transaction that has locked a system catalog");
    assertThat(problem.isOfAllClients()).isTrue();
  }

  @Test
  void anUnexplainedTimeoutIsReportedWithoutALock() {
    LoginProblem problem = due.failed(timeout, () -> LoginDelay.UNKNOWN);

    assertThat(remedy(problem)).startsWith("check this machine's CPUs, memory and disks");
    assertThat(problem.isOfAllClients()).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void loadAndLocksExplainOnlyTimeouts(LoginDelay delay) {
    SQLException full = new SQLException("sorry, too many clients already", "53300");
    SQLException refused = connectionFailure(new ConnectException("Connection refused"));

    assertThat(remedy(due.failed(full, () -> delay))).contains("max_connections");
    assertThat(remedy(due.failed(refused, () -> delay))).startsWith("look up the failed login");
  }

  private static SQLException connectionFailure(Exception cause) {
    return new SQLException("The connection attempt failed.", "08001", cause);
  }

  private static String remedy(LoginProblem problem) {
    return problem.caveat().orElseThrow().remedy();
  }
}
