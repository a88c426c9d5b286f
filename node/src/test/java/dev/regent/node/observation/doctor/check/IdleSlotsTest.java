package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.observation.doctor.slots.IdleSlots;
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
}
