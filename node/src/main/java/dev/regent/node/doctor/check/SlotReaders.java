package dev.regent.node.doctor.check;

import dev.regent.node.doctor.Check;
import dev.regent.node.postgres.api.WalUsage;
import dev.regent.protocol.messages.MemberStatus.Slot;
import dev.regent.protocol.messages.MemberStatus.SlotState;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Logical replication slots whose readers cannot go on, now or after a failover. */
public record SlotReaders(Supplier<CompletionStage<WalUsage>> wal) implements Check {
  @Override
  public List<Finding> findings() {
    List<Slot> slots =
        wal.get().toCompletableFuture().join().slots().stream()
            .flatMap(slot -> slot.logical().stream())
            .toList();
    List<Finding> findings = new ArrayList<>();
    for (SlotState state : SlotState.values()) {
      List<String> names =
          slots.stream().filter(slot -> slot.state() == state).map(Slot::name).toList();
      if (!names.isEmpty()) {
        finding(state, Names.of(names).toString()).ifPresent(findings::add);
      }
    }
    return findings;
  }

  private static Optional<Finding> finding(SlotState state, String names) {
    return switch (state) {
      case LOST ->
          found(
              ProblemCode.SLOT_INVALIDATED,
              "WAL that the readers of these replication slots need next is gone: " + names,
              "drop the slots, and have the readers begin anew; with a higher max_slot_wal_keep_size "
                  + "a reader may be away for longer");
      case LOCAL ->
          found(
              ProblemCode.SLOT_LOST_ON_FAILOVER,
              "the readers of these replication slots cannot go on after a failover: " + names,
              "have them ask for slots that survive, with failover = true");
      case UNSUPPORTED ->
          found(
              ProblemCode.SLOT_LOST_ON_FAILOVER,
              "the readers of these replication slots cannot go on after a failover, which takes "
                  + "PostgreSQL 17: "
                  + names,
              "update PostgreSQL, or give them new slots and a new copy of the data after each failover");
      case FORMER ->
          found(
              ProblemCode.SLOT_ORPHANED,
              "these replication slots are from when this member was the primary, and the primary "
                  + "has none of their names: "
                  + names,
              "drop them here if their readers have begun anew; a switchover to this member brings them back");
      case FAILOVER, COPY -> Optional.empty();
    };
  }

  private static Optional<Finding> found(ProblemCode code, String problem, String remedy) {
    return Optional.of(Finding.warning(code, problem, remedy));
  }
}
