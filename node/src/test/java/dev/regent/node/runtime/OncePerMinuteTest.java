package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OncePerMinuteTest {
  private static final String D = "d";
  private static final long MINUTE = Duration.ofMinutes(1).toNanos();

  private final OncePerMinute<String> said = new OncePerMinute<>();

  @Test
  void eachNameIsDueOnceAMinute() {
    assertThat(said.tryAcquire(D, 0)).isTrue();
    assertThat(said.tryAcquire(D, MINUTE)).isFalse();
    assertThat(said.tryAcquire("e", MINUTE)).isTrue();
    assertThat(said.tryAcquire(D, MINUTE + 1)).isTrue();
  }

  @Test
  void theNumberOfRememberedNamesIsBounded() {
    IntStream.range(0, 1000).forEach(i -> said.tryAcquire("x" + i, 0));
    assertThat(said.tryAcquire(D, 0)).isFalse();
    assertThat(said.tryAcquire(D, MINUTE + 1)).isTrue();
  }
}
