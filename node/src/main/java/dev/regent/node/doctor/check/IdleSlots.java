package dev.regent.node.doctor.check;

import dev.regent.node.doctor.Check;
import dev.regent.node.postgres.api.WalUsage;
import dev.regent.node.postgres.api.WalUsage.Slot;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Replication slots that keep WAL on the disk for a reader that is not connected. */
public record IdleSlots(Supplier<CompletionStage<WalUsage>> wal) implements Check {
  private static final long MUCH = 100 << 20;

  /** The members' own: Regent advances them and replaces them. */
  private static final String MEMBERS = "regent_";

  @Override
  public List<Finding> findings() {
    return wal.get().toCompletableFuture().join().slots().stream()
        .filter(slot -> !slot.active() && slot.retainedBytes() > MUCH)
        .filter(slot -> !slot.name().startsWith(MEMBERS))
        .map(IdleSlots::finding)
        .toList();
  }

  private static Finding finding(Slot slot) {
    return Finding.warning(
        ProblemCode.SLOT_RETAINS_WAL,
        "the replication slot %s keeps %d MB of WAL, and nobody reads from it"
            .formatted(slot.name(), slot.retainedBytes() >> 20),
        "start its reader, or drop it: select pg_drop_replication_slot('%s')"
            .formatted(slot.name()));
  }
}
