package dev.regent.core.decision.state;

import dev.regent.core.values.Health;
import dev.regent.core.values.PostgresMessage;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Suspect;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A fault that the probes have found in the running server, and the state of its repair.
 *
 * @param found the fault. It is remembered across a restart, until a probe succeeds
 * @param since when the running server first showed the fault; empty if the last probe did not
 * @param restarted whether the server has been restarted since the fault was found
 * @param cloned whether the data directory has been replaced since the last successful probe
 * @param copies what the other data members have last reported about the same place
 * @param reportsOnly whether the setting {@code repair} forbids repairs
 * @param switchedOverAt the last time at which a fault of a primary may have caused a switchover
 */
@RecordBuilder
public record ServerFault(
    Optional<Health.Faulty> found,
    Optional<Moment> since,
    Step step,
    boolean restarted,
    boolean cloned,
    Map<MemberId, Verdict> copies,
    boolean reportsOnly,
    Optional<Moment> switchedOverAt)
    implements ServerFaultBuilder.With {
  public static final ServerFault NONE =
      ServerFaultBuilder.builder().step(Step.OBSERVING).copies(Map.of()).build();

  /** The states of a repair. */
  public enum Step {
    /** There is no fault, or it is too recent to act on. */
    OBSERVING,
    /** A pause or a setting leaves the repair to an operator. */
    DISABLED,
    /** The member that could replace this data has not examined its own copy yet. */
    COMPARING,
    /** That member is damaged too, so nothing is changed. */
    BOTH_DAMAGED,
    /** Damage has already caused a switchover within the last hour. */
    RATE_LIMITED,
    /** An intact standby is not ready to take over, or the next clone is not due. */
    WAITING,
    SWITCHING_OVER,
    RESTARTING,
    LEAVING_IN_SYNC_SET,
    CLONING,
    /** A clone has not removed the fault, or cannot remove it. */
    EXHAUSTED
  }

  /** What another member has reported about its copy of the damaged place. */
  public enum Verdict {
    /** It has not answered, is still reading, or runs a version before 0.6.0. */
    UNKNOWN,
    INTACT,
    SAME_DAMAGE,
    /** It has a fault of its own, and is not known to have this one. */
    OTHER_DAMAGE
  }

  public ServerFault {
    copies = Map.copyOf(copies);
  }

  ServerFault probed(Health probed, Moment now) {
    if (probed instanceof Health.Faulty faulty) {
      boolean isSame = suspect().equals(Optional.of(faulty.suspect()));
      return ServerFaultBuilder.from(this)
          .found(Optional.of(faulty))
          .since(since.or(() -> Optional.of(now)))
          .copies(isSame ? copies : Map.of())
          .build();
    }
    return probed instanceof Health.Well ? cleared() : withSince(Optional.empty());
  }

  /** Forgets the fault and its repair. */
  public ServerFault cleared() {
    return NONE.withReportsOnly(reportsOnly).withSwitchedOverAt(switchedOverAt);
  }

  /** The stored time comes from the wall clock, so it cannot end a limit that this node knows. */
  ServerFault switchoverFound(Moment stored) {
    return withSwitchedOverAt(Optional.of(Moment.later(stored, switchedOverAt.orElse(stored))));
  }

  /** Notes that the server has exited or has just started. */
  ServerFault serverRestarted() {
    return found.isEmpty() ? this : withSince(Optional.empty()).withRestarted(true);
  }

  public Optional<Suspect> suspect() {
    return found.map(Health.Faulty::suspect);
  }

  public Verdict verdictOf(MemberId member) {
    return copies.getOrDefault(member, Verdict.UNKNOWN);
  }

  public ServerFault withVerdict(MemberId member, Verdict verdict) {
    Map<MemberId, Verdict> all = new HashMap<>(copies);
    all.put(member, verdict);
    return withCopies(all);
  }

  /** Whether every probe has shown the fault for longer than this. */
  public boolean isOlderThan(Duration age, Moment now) {
    return since.filter(it -> it.isOlderThan(age, now)).isPresent();
  }

  public boolean affects(Health.Extent extent) {
    return found.filter(it -> it.extent() == extent).isPresent();
  }

  public boolean isOfData() {
    return found.filter(Health.Faulty::ofData).isPresent();
  }

  /** Whether the member must neither serve clients nor be elected (S20). */
  public boolean hasLostRows() {
    return affects(Health.Extent.ROWS);
  }

  /**
   * Whether all logins fail for a reason that a first restart may remove. It does not remove a
   * fault that another member has too, except for lost shared memory.
   */
  public boolean mayRestartFixLogins() {
    return !restarted
        && affects(Health.Extent.SERVER)
        && (hasLostSharedMemory() || !copies.containsValue(Verdict.SAME_DAMAGE));
  }

  /** Whether a restart is known to help, whatever the other members have. */
  public boolean needsRestart() {
    return !restarted && (affects(Health.Extent.SOCKET) || hasLostSharedMemory());
  }

  private boolean hasLostSharedMemory() {
    return affects(Health.Extent.SERVER) && PostgresMessage.SHARED_MEMORY_DELETED.isIn(reason());
  }

  /**
   * Whether a handover continues although its preparation, which needs new sessions and
   * checkpoints, has failed. With asynchronous commits, a fault that lets clients log in is not
   * worth the risk of a failed shutdown.
   */
  public boolean overridesHindrance(boolean asynchronous) {
    boolean admitsClients = affects(Health.Extent.FILE) || affects(Health.Extent.SOCKET);
    return found.isPresent() && !(admitsClients && asynchronous);
  }

  public String reason() {
    return found.map(Health.Faulty::reason).orElse("");
  }

  /**
   * Whether the member must not be reported as ready. A server that works in part counts as ready,
   * because load balancers would otherwise turn away all its clients. The exception is a standby
   * whose readers are known to be better off on another member.
   */
  public boolean preventsReadiness(boolean primary) {
    boolean awaitsRepair =
        !primary
            && !cloned
            && (affects(Health.Extent.SOCKET) || copies.containsValue(Verdict.INTACT));
    return (primary ? since : found).isPresent()
        && (affects(Health.Extent.SERVER) || hasLostRows() || awaitsRepair);
  }
}
