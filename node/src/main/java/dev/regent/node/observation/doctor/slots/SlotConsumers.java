package dev.regent.node.observation.doctor.slots;

import dev.regent.node.api.Check;
import dev.regent.node.postgres.values.WalUsage;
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

/** Finds logical replication slots whose consumers cannot continue, now or after a failover. */
public record SlotConsumers(Supplier<CompletionStage<WalUsage>> wal) implements Check {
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
        finding(state, names).ifPresent(findings::add);
      }
    }
    return findings;
  }

  private static Optional<Finding> finding(SlotState state, List<String> slots) {
    Names names = Names.of(slots);
    return switch (state) {
      case LOST ->
          found(
              ProblemCode.SLOT_INVALIDATED,
              "these replication slots need WAL that has been removed: " + names,
              "resynchronize their consumers with new slots, and raise max_slot_wal_keep_size"
                  + " to tolerate longer outages. "
                  + IdleSlots.dropping(slots));
      case LOCAL ->
          found(
              ProblemCode.SLOT_LOST_ON_FAILOVER,
              "these replication slots do not survive a failover: " + names,
              "configure their consumers with failover = true");
      case UNSUPPORTED ->
          found(
              ProblemCode.SLOT_LOST_ON_FAILOVER,
              "these replication slots do not survive a failover, because that needs PostgreSQL 17: "
                  + names,
              "upgrade PostgreSQL, or resynchronize the consumers with new slots after each failover");
      case FORMER ->
          found(
              ProblemCode.SLOT_ORPHANED,
              "these replication slots remain from when this member was the primary: " + names,
              "wait until this member streams from a primary. If they remain then, switch over to"
                  + " this member to use them again, or resynchronize their consumers. "
                  + IdleSlots.dropping(slots));
      case FAILOVER, COPY -> Optional.empty();
    };
  }

  private static Optional<Finding> found(ProblemCode code, String problem, String remedy) {
    return Optional.of(Finding.warning(code, problem, remedy));
  }
}
