package dev.regent.node.instance.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RetryMessagesTest {
  private static final String REFUSED =
      "2026-12-17 08:43:01.465 UTC [%d] walreceiver FATAL:  could not connect to the primary server";
  private static final String HINT = "\t\tIs the server running on that host?";

  private long now;
  private final RetryMessages retries = new RetryMessages(() -> now);

  @Test
  void aFailedAttemptIsLoggedOnceInFiveSeconds() {
    assertThat(retries.recordAndCheckRepeat(REFUSED.formatted(7))).isFalse();
    assertThat(retries.recordAndCheckRepeat(HINT)).isFalse();
    now = 1;
    assertThat(retries.recordAndCheckRepeat(REFUSED.formatted(8))).isTrue();
    assertThat(retries.recordAndCheckRepeat(HINT)).isTrue();
    now = Duration.ofSeconds(5).toNanos();
    assertThat(retries.recordAndCheckRepeat(REFUSED.formatted(9))).isFalse();
  }

  @Test
  void everyMessageOfAClientIsLogged() {
    String failed = "[7] client backend FATAL:  password authentication failed for user \"app\"";
    assertThat(retries.recordAndCheckRepeat(failed)).isFalse();
    assertThat(retries.recordAndCheckRepeat(failed)).isFalse();
  }
}
