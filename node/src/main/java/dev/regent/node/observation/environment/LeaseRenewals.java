package dev.regent.node.observation.environment;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.State;
import dev.regent.node.observation.environment.PauseDetector.Pause;
import dev.regent.protocol.values.ClusterState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/**
 * Measures how much of its lease a primary uses up before the next renewal. A lease that is longer
 * than this renewal gap would not have expired, and no witness would have voted for another member.
 * All times are values of this member's monotonic clock. Not thread-safe.
 */
public final class LeaseRenewals {
  /**
   * A pause is the cause of a failover only if the primary learns of its successor this soon after
   * the pause. Otherwise the network was down too.
   */
  private static final long MAX_NANOS_AFTER_PAUSE = Duration.ofSeconds(2).toNanos();

  private record Lease(long start, long end) {}

  private record Demotion(ClusterState own, long at) {}

  private final Supplier<List<Pause>> pauses;
  private final ObjLongConsumer<Stall.Kind> measured;
  private Optional<Lease> last = Optional.empty();
  private Optional<Demotion> demotion = Optional.empty();

  LeaseRenewals(Supplier<List<Pause>> pauses, ObjLongConsumer<Stall.Kind> measured) {
    this.pauses = pauses;
    this.measured = measured;
  }

  /** Follows the coordinator. Call it for every decision, in order. */
  public void decided(Event event, State after, long now) {
    if (after.phase() instanceof Phase.Demoting demoting
        && demotion.isEmpty()
        && (hasExpired(now) || after.facts().hasSuccessor(demoting.clusterState()))) {
      demotion = Optional.of(new Demotion(demoting.clusterState(), now));
    }
    if (demotion.isPresent()) {
      awaitSuccessor(demotion.get(), after, now);
    } else if (!(after.phase() instanceof Phase.Primary primary) || primary.isAlone()) {
      last = Optional.empty(); // A lone primary renews its lease without the witnesses (S11).
    } else if (event instanceof Event.LeaseExtended extended) {
      renewed(extended.sentAt().nanos(), extended.until().nanos(), now);
    }
  }

  private boolean hasExpired(long now) {
    return last.filter(lease -> now - lease.end() >= 0).isPresent();
  }

  /**
   * The process fence kills PostgreSQL during a long pause, so a primary may step down just before
   * it learns of its successor.
   */
  private void awaitSuccessor(Demotion demoted, State after, long now) {
    if (now - demoted.at() <= MAX_NANOS_AFTER_PAUSE) {
      if (!after.facts().hasSuccessor(demoted.own())) {
        return;
      }
      replaced(now);
    }
    last = Optional.empty();
    demotion = Optional.empty();
  }

  /** Notes that a majority has acknowledged the heartbeat that was sent at {@code start}. */
  void renewed(long start, long end, long now) {
    measured.accept(Stall.Kind.ROUND_TRIP, now - start);
    if (end - now <= 0) {
      return; // The acknowledgement came too late to end the gap.
    }
    last.ifPresent(
        before -> {
          long gap = now - before.start();
          long length = before.end() - before.start();
          if (gap >= length) {
            measured.accept(Stall.Kind.LAPSE, gap);
          } else if (gap > length / 4 * 3) {
            measured.accept(Stall.Kind.NEAR_MISS, gap);
          }
        });
    last = Optional.of(new Lease(start, end));
  }

  /** Notes that this primary has learned of its successor. */
  void replaced(long now) {
    last.ifPresent(lease -> replaced(lease, now));
  }

  private void replaced(Lease lease, long now) {
    List<Pause> during =
        pauses.get().stream()
            .filter(pause -> pause.end() - lease.start() >= 0 && now - pause.end() >= 0)
            .toList();
    long gap = now - lease.start() + during.stream().mapToLong(Pause::unseen).sum();
    if (gap < lease.end() - lease.start()) {
      return; // Either the promotion was forced, or both clocks were stopped for an unknown time.
    }
    boolean isCausedByPause =
        during.stream()
            .anyMatch(
                pause ->
                    pause.begin() - lease.end() < 0
                        && pause.end() + pause.unseen() - lease.end() >= 0
                        && now - pause.end() <= MAX_NANOS_AFTER_PAUSE);
    measured.accept(
        isCausedByPause ? Stall.Kind.FAILOVER_AFTER_PAUSE : Stall.Kind.FAILOVER_AFTER_LAPSE, gap);
  }
}
