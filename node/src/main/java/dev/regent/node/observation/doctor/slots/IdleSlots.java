package dev.regent.node.observation.doctor.slots;

import dev.regent.node.api.Check;
import dev.regent.node.postgres.values.WalUsage;
import dev.regent.node.postgres.values.WalUsage.Slot;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.Names;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Finds inactive replication slots that retain a lot of WAL. */
public record IdleSlots(Supplier<CompletionStage<WalUsage>> wal) implements Check {
  private static final long MAX_RETAINED_BYTES = 100 << 20;

  /** The prefix of the members' own slots, which Regent advances and replaces itself. */
  private static final String MEMBER_SLOT_PREFIX = "regent_";

  @Override
  public List<Finding> findings() {
    List<Slot> idle =
        wal.get().toCompletableFuture().join().slots().stream()
            .filter(slot -> !slot.active() && slot.retainedBytes() > MAX_RETAINED_BYTES)
            .filter(slot -> !slot.name().startsWith(MEMBER_SLOT_PREFIX))
            .toList();
    Names names = Names.of(idle.stream().map(Slot::name).toList());
    return names.first().size() == idle.size()
        ? idle.stream().map(IdleSlots::finding).toList()
        : List.of(
            Finding.warning(
                ProblemCode.SLOT_RETAINS_WAL,
                "these replication slots each retain more than %d MB of WAL, and no consumer is connected: %s"
                    .formatted(MAX_RETAINED_BYTES >> 20, names),
                "start their consumers. " + dropping(names.first())));
  }

  private static Finding finding(Slot slot) {
    return Finding.warning(
        ProblemCode.SLOT_RETAINS_WAL,
        "the replication slot %s retains %d MB of WAL, and no consumer is connected"
            .formatted(slot.name(), slot.retainedBytes() >> 20),
        "start its consumer. " + dropping(List.of(slot.name())));
  }

  /** Returns the advice to drop the first of these slots. One paste must not drop others too. */
  static String dropping(List<String> slots) {
    return "To drop a slot that no consumer will use again, run on this member: SELECT pg_catalog.pg_drop_replication_slot('%s');"
        .formatted(slots.getFirst());
  }
}
