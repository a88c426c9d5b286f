package dev.regent.node.observation.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.MemberStatusBuilder;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlotLimitTest {
  @Test
  void theStatusOfAThousandSlotsStaysSmall() {
    List<MemberStatus.Slot> slots =
        IntStream.range(0, 1000)
            .mapToObj(
                n ->
                    new MemberStatus.Slot(
                        "%063d".formatted(n),
                        "debezium at 192.0.2.1",
                        1 << 30,
                        MemberStatus.SlotState.FAILOVER))
            .toList();
    MemberStatus primary =
        MemberStatusBuilder.from(Statuses.primary(true))
            .slots(new SlotLimit().first(slots))
            .build();

    assertThat(primary.slots()).isEqualTo(slots.subList(0, SlotLimit.MAX_SLOTS));
    assertThat(Statuses.document(primary).toString().length()).isLessThan(25_000);
  }
}
