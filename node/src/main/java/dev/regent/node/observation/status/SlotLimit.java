package dev.regent.node.observation.status;

import dev.regent.protocol.messages.MemberStatus;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the slots in a member's status. A long list would use up the rate limit of the port that
 * also receives the heartbeats.
 */
public final class SlotLimit {
  public static final int MAX_SLOTS = 100;

  private static final Logger LOG = LoggerFactory.getLogger(SlotLimit.class);

  private final AtomicBoolean hasWarned = new AtomicBoolean();

  List<MemberStatus.Slot> first(List<MemberStatus.Slot> all) {
    if (all.size() > MAX_SLOTS && !hasWarned.getAndSet(true)) {
      LOG.warn(
          "the status lists only the first {} of {} logical replication slots: use the metrics to check all of them",
          MAX_SLOTS,
          all.size());
    }
    return all.subList(0, Math.min(all.size(), MAX_SLOTS));
  }
}
