package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.observation.doctor.slots.SlotConsumers;
import dev.regent.node.postgres.values.WalUsage;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.MemberStatus.SlotState;
import dev.regent.protocol.status.Finding;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlotConsumersTest {
  private static List<Finding> findings(SlotState state, int count) {
    List<WalUsage.Slot> slots =
        IntStream.rangeClosed(1, count)
            .mapToObj(
                i ->
                    new WalUsage.Slot(
                        "s" + i,
                        false,
                        0,
                        Optional.of(new MemberStatus.Slot("s" + i, "", 0, state))))
            .toList();
    WalUsage usage = new WalUsage(slots, Optional.empty());
    return new SlotConsumers(() -> CompletableFuture.completedStage(usage)).findings();
  }

  @ParameterizedTest
  @CsvSource({"FAILOVER, 0", "COPY, 0", "LOCAL, 1", "UNSUPPORTED, 1", "LOST, 1", "FORMER, 1"})
  void aSlotWhoseConsumerCannotContinueIsReported(SlotState state, int findings) {
    assertThat(findings(state, 2)).hasSize(findings);
    assertThat(findings(state, 2)).allSatisfy(it -> assertThat(it.problem()).endsWith(": s1, s2"));
  }

  @Test
  void aLongListOfSlotsIsTruncated() {
    assertThat(findings(SlotState.LOST, 12).getFirst().problem()).endsWith("s9, s10 and 2 more");
  }
}
