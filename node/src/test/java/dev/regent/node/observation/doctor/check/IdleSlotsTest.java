package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.observation.doctor.slots.IdleSlots;
import dev.regent.node.postgres.values.WalUsage;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdleSlotsTest {
  @ParameterizedTest
  @CsvSource({
    "old, false, 101, 1",
    "old, false, 100, 0",
    "old, true, 500, 0",
    "regent_pg_slave, false, 500, 0"
  })
  void anInactiveSlotThatRetainsMuchWalIsReported(
      String slot, boolean active, int megabytes, int findings) {
    assertThat(new IdleSlots(Wal.keptFor(slot, active, megabytes)).findings()).hasSize(findings);
  }

  @Test
  void aThousandIdleSlotsAreOneFinding() {
    List<WalUsage.Slot> slots =
        IntStream.range(0, 1000)
            .mapToObj(n -> new WalUsage.Slot("cdc_" + n, false, 1 << 30, Optional.empty()))
            .toList();

    assertThat(new IdleSlots(Wal.answer(new WalUsage(slots, Optional.empty()))).findings())
        .singleElement()
        .satisfies(it -> assertThat(it.problem()).endsWith("cdc_9 and 990 more"));
  }
}
