package dev.regent.node.instance.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.Health;
import dev.regent.node.runtime.Pressure;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OverloadTest {
  @ParameterizedTest
  @CsvSource({
    "RUN_QUEUE, true, true, true",
    "CPU_LIMIT, true, true, true",
    ", true, true, false",
    "RUN_QUEUE, false, true, false",
    "RUN_QUEUE, true, false, false"
  })
  void loadExcusesOnlyAServerThatWorksAndCanWrite(
      Pressure pressure, boolean works, boolean writes, boolean isExcused) throws Exception {
    Overload overload =
        new Overload(() -> Optional.ofNullable(pressure), () -> works, () -> writes);
    assertThat(overload.excuse(new Health.Unresponsive("no answer")))
        .isInstanceOf(isExcused ? Health.Busy.class : Health.Unresponsive.class);
  }

  @Test
  void aSuspendedServerIsNeverExcused() throws Exception {
    Health stopped = new Health.Stopped("SIGSTOP");
    assertThat(
            new Overload(() -> Optional.of(Pressure.RUN_QUEUE), () -> true, () -> true)
                .excuse(stopped))
        .isEqualTo(stopped);
  }
}
