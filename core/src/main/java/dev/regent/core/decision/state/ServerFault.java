package dev.regent.core.decision.state;

import dev.regent.core.values.Health;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Optional;

/**
 * A fault that the probes have found in the running server, and the attempts to repair it.
 *
 * @param found the fault. It is remembered across a restart, until a probe succeeds
 * @param since when the running server first showed the fault; empty if the last probe did not
 * @param tried the most thorough repair after which the fault may still exist
 * @param shared whether the primary, or on the primary an in-sync standby, last reported a fault
 *     too
 */
@RecordBuilder
public record ServerFault(
    Optional<Health.Faulty> found, Optional<Moment> since, Repair tried, boolean shared)
    implements ServerFaultBuilder.With {
  public static final ServerFault NONE =
      new ServerFault(Optional.empty(), Optional.empty(), Repair.NONE, false);

  /** The repairs, in the order in which they are tried. */
  public enum Repair {
    NONE,
    RESTART,
    CLONE
  }

  ServerFault probed(Health probed, Moment now) {
    if (probed instanceof Health.Faulty faulty) {
      return new ServerFault(Optional.of(faulty), since.or(() -> Optional.of(now)), tried, shared);
    }
    return probed instanceof Health.Well ? NONE : withSince(Optional.empty());
  }

  /** Notes that the server has exited or has just started. */
  ServerFault restarted() {
    return found.isEmpty()
        ? this
        : new ServerFault(
            found, Optional.empty(), tried == Repair.NONE ? Repair.RESTART : tried, shared);
  }

  /** Whether every probe has shown the fault for longer than this. */
  public boolean isOlderThan(Duration age, Moment now) {
    return since.filter(it -> it.isOlderThan(age, now)).isPresent();
  }

  public boolean affects(Health.Extent extent) {
    return found.filter(it -> it.extent() == extent).isPresent();
  }

  /**
   * Whether a primary must keep its in-sync set, because a standby that cannot log in may soon have
   * to replace it.
   *
   * @param timeout the time after which such a primary is replaced
   */
  public boolean holdsInSyncSet(Duration timeout, Moment now) {
    return affects(Health.Extent.SERVER)
        && since.isPresent()
        && !isOlderThan(timeout.multipliedBy(2), now);
  }

  /**
   * Whether a handover continues although its preparation, which needs new sessions and
   * checkpoints, has failed. With asynchronous commits, a damaged file is not worth the risk of a
   * failed shutdown.
   */
  public boolean overridesHindrance(boolean asynchronous) {
    return found.isPresent() && !(affects(Health.Extent.FILE) && asynchronous);
  }

  public String reason() {
    return found.map(Health.Faulty::reason).orElse("");
  }

  /**
   * Whether the member must not be reported as ready. A server that works in part counts as ready
   * if no other server can do better, because load balancers would otherwise turn away all its
   * clients.
   */
  public boolean preventsReadiness(boolean primary) {
    boolean awaitsRepair =
        primary ? affects(Health.Extent.DATABASE) && tried == Repair.NONE : tried != Repair.CLONE;
    return since.isPresent() && (affects(Health.Extent.SERVER) || (awaitsRepair && !shared));
  }
}
