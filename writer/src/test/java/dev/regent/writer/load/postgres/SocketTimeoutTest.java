package dev.regent.writer.load.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SocketTimeoutTest {
  @ParameterizedTest
  @CsvSource({"true, 14, 14", "true, 0, 5", "true, 7875, 120", "false, 14, 5"})
  void aWriteWaitsAsLongAsThePrimaryUnlessTheUserHasSetTheTimeout(
      boolean followsServer, long primary, long expected) {
    SocketTimeout timeout = new SocketTimeout(Duration.ofSeconds(5), followsServer);
    timeout.primaryWaits(primary);

    assertThat(timeout.forWrites()).hasSeconds(expected);
    assertThat(timeout.usual()).hasSeconds(5);
  }
}
