package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OncePerMinuteTest {
  private static final String D = "d";
  private static final long MINUTE = Duration.ofMinutes(1).toNanos();

  private long now;
  private final OncePerMinute<String> output = new OncePerMinute<>(() -> now);

  @Test
  void eachNameIsDueOnceAMinute() {
    assertThat(output.tryAcquire(D)).isTrue();
    now = MINUTE - 1;
    assertThat(output.tryAcquire(D)).isFalse();
    assertThat(output.tryAcquire("e")).isTrue();
    now = MINUTE;
    assertThat(output.tryAcquire(D)).isTrue();
  }

  @Test
  void theNumberOfRememberedNamesIsBounded() {
    IntStream.range(0, 1000).forEach(i -> output.tryAcquire("x" + i));
    assertThat(output.tryAcquire(D)).isFalse();
    now = MINUTE;
    assertThat(output.tryAcquire(D)).isTrue();
  }
}
