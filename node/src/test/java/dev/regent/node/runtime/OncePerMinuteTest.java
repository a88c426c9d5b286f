package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OncePerMinuteTest {
  private static final String D = "d";
  private static final long MINUTE = Duration.ofMinutes(1).toNanos();

  private long now;
  private final OncePerMinute<String> said = new OncePerMinute<>(() -> now);

  @Test
  void eachNameIsDueOnceAMinute() {
    assertThat(said.tryAcquire(D)).isTrue();
    now = MINUTE - 1;
    assertThat(said.tryAcquire(D)).isFalse();
    assertThat(said.tryAcquire("e")).isTrue();
    now = MINUTE;
    assertThat(said.tryAcquire(D)).isTrue();
  }

  @Test
  void theNumberOfRememberedNamesIsBounded() {
    IntStream.range(0, 1000).forEach(i -> said.tryAcquire("x" + i));
    assertThat(said.tryAcquire(D)).isFalse();
    now = MINUTE;
    assertThat(said.tryAcquire(D)).isTrue();
  }
}
