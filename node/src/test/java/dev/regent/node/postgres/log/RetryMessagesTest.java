package dev.regent.node.postgres.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RetryMessagesTest {
  private static final String REFUSED =
      "2026-12-17 08:43:01.465 UTC [%d] walreceiver FATAL:  could not connect to the primary server";
  private static final String HINT = "\t\tIs the server running on that host?";

  private final RetryMessages retries = new RetryMessages();

  @Test
  void aFailedAttemptIsLoggedOnceInFiveSeconds() {
    assertThat(retries.recordAndCheckRepeat(REFUSED.formatted(7), 0)).isFalse();
    assertThat(retries.recordAndCheckRepeat(HINT, 0)).isFalse();
    assertThat(retries.recordAndCheckRepeat(REFUSED.formatted(8), 1)).isTrue();
    assertThat(retries.recordAndCheckRepeat(HINT, 1)).isTrue();
    assertThat(retries.recordAndCheckRepeat(REFUSED.formatted(9), Duration.ofSeconds(5).toNanos()))
        .isFalse();
  }

  @Test
  void everyMessageOfAClientIsLogged() {
    String failed = "[7] client backend FATAL:  password authentication failed for user \"app\"";
    assertThat(retries.recordAndCheckRepeat(failed, 0)).isFalse();
    assertThat(retries.recordAndCheckRepeat(failed, 1)).isFalse();
  }
}
