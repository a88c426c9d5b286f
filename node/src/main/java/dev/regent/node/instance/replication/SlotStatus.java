package dev.regent.node.instance.replication;

import dev.regent.node.instance.process.Calls;
import dev.regent.node.postgres.config.LogicalSlots;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.messages.MemberStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Keeps the state of the logical replication slots current for the status. It runs no query while
 * the data directory has no logical slot.
 */
public final class SlotStatus {
  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  private final Path data;
  private final WalUsageQuery query;
  private final AtomicBoolean running = new AtomicBoolean();

  private final Deadline nextRun = Deadline.expired(INTERVAL);
  private volatile List<MemberStatus.Slot> slots = List.of();

  public SlotStatus(Path data, WalUsageQuery query) {
    this.data = data;
    this.query = query;
  }

  /** The result of the last successful query. */
  public List<MemberStatus.Slot> slots() {
    return slots;
  }

  /** Forgets the slots, because the server may be restarting with another role or other data. */
  public void forget() {
    slots = List.of();
  }

  /** Starts a query in the background if one is due. Never blocks. */
  public void poll() {
    if (!nextRun.hasPassed() || !running.compareAndSet(false, true)) {
      return;
    }
    var unused =
        Calls.repeat(
                "reading the state of logical slots",
                DEADLINE,
                () -> slots = LogicalSlots.in(data).isEmpty() ? List.of() : query.logicalSlots())
            .whenComplete(
                (done, failure) -> {
                  nextRun.renew();
                  running.set(false);
                });
  }
}
