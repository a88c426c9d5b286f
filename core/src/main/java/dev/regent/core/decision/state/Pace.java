package dev.regent.core.decision.state;

import dev.regent.core.decision.state.Phase.Primary;
import dev.regent.core.decision.state.Phase.Standby;
import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.values.InSyncSet;
import java.time.Duration;

/**
 * How often a member checks its deadlines and polls PostgreSQL's replication state. Both intervals
 * are long while the cluster is healthy, because no deadline is near and every change is reported
 * by an event.
 */
public enum Pace {
  /** The old primary has shut down, and this member is waiting for the last of its WAL. */
  EAGER(Duration.ofMillis(20), Duration.ofMillis(5)),
  /**
   * Clients are waiting for this member's promotion. PostgreSQL is polled rarely, so that polls do
   * not slow the promotion down.
   */
  BUSY(Duration.ofMillis(20), Duration.ofMillis(250)),
  /** A change is in progress, or a member is unreachable. */
  BRISK(Duration.ofMillis(20), Duration.ofMillis(50)),
  /** Nothing is expected to happen. */
  CALM(Duration.ofMillis(280), Duration.ofMillis(280)),
  /**
   * A calm standby has replayed its WAL, and the last poll has shown no more. A primary is never
   * idle, because its polls find new subscriptions and record the confirmed position (S18).
   */
  IDLE(Duration.ofMillis(280), Duration.ofMillis(840)),
  /**
   * The pace of an arbiter, whose only timed task is to query the other members when heartbeats
   * stop.
   */
  RESTING(Duration.ofSeconds(1), Duration.ofSeconds(1));

  private static final Duration SHORTEST_LEASE = Duration.ofMillis(900);

  /**
   * How long a new primary polls frequently after it has admitted clients, so that it notices their
   * first write promptly.
   */
  public static final Duration FIRST_WRITE_PERIOD = Duration.ofSeconds(2);

  /**
   * Polling slows down after this time without a primary. Frequent polls have not helped by then,
   * and may be delaying the election on a busy machine.
   */
  private static final Duration SLOW_DOWN_AFTER = Duration.ofSeconds(5);

  /**
   * How long after a resignation the old primary's last WAL is expected. After this time the WAL
   * may never arrive.
   */
  private static final Duration ARRIVAL_TIME = Duration.ofSeconds(1);

  private final Duration deadlines;
  private final Duration replication;

  Pace(Duration deadlines, Duration replication) {
    this.deadlines = deadlines;
    this.replication = replication;
  }

  /** The time between two checks of the deadlines. */
  public Duration deadlines() {
    return deadlines;
  }

  /** The time between two polls of PostgreSQL's replication. */
  public Duration replication() {
    return replication;
  }

  /** Returns the pace that follows this one after a decision. */
  public Pace after(Rules rules, State before, Event event, State state, Moment now) {
    if (isLongWithoutPrimary(state, now, rules.lease())) {
      return CALM;
    }
    Pace needed = of(rules, state, now);
    if (needed != CALM || !(state.phase() instanceof Standby)) {
      return needed;
    }
    boolean isIdle =
        event instanceof Event.ReplicationSeen(ReplicationView view)
            ? before.facts().data().position().equals(state.facts().data().position())
                && !view.lsn().isAfter(view.replayed())
            : this == IDLE;
    return isIdle ? IDLE : CALM;
  }

  /** The pace that a member in this state needs. */
  private static Pace of(Rules configured, State state, Moment now) {
    Facts facts = state.facts();
    boolean vacant = facts.clusterState().filter(it -> facts.hasResigned(it.epoch())).isPresent();
    if (state.phase() instanceof Phase.Promoting
        || (vacant && state.phase() instanceof Phase.Candidate)) {
      boolean fresh = facts.witnesses().resignedAt().isNewerThan(ARRIVAL_TIME, now);
      return !lacksWal(facts) ? BUSY : fresh ? EAGER : BRISK;
    }
    Rules rules = configured.of(facts.clusterState());
    boolean troubled =
        facts.stopping()
            || facts.health().since().isPresent()
            // With a shorter lease, the lease could expire between two checks at the calm pace.
            || rules.lease().compareTo(SHORTEST_LEASE) < 0;
    if (state.phase() instanceof Phase.Arbiter && !troubled) {
      return RESTING;
    }
    boolean calm =
        state.phase() instanceof Primary primary
            ? isCalm(primary, rules) && !isNew(facts, now)
            : state.phase() instanceof Standby standby && isCalm(standby, facts, now);
    return calm && !troubled ? CALM : BRISK;
  }

  private static boolean isLongWithoutPrimary(State state, Moment now, Duration lease) {
    return (state.phase() instanceof Standby || state.phase() instanceof Phase.Candidate)
        && state.facts().witnesses().leaseEnd(lease).isOlderThan(SLOW_DOWN_AFTER, now);
  }

  private static boolean lacksWal(Facts facts) {
    return facts
        .clusterState()
        .flatMap(known -> facts.finalPosition(known.epoch()))
        .filter(end -> end.isAfter(facts.data().position()))
        .isPresent();
  }

  /**
   * Whether the standby streams, and received a heartbeat so recently that it will not suspect the
   * primary soon.
   */
  private static boolean isCalm(Standby standby, Facts facts, Moment now) {
    return standby.isRunning()
        && standby.upstreamChange() == Phase.UpstreamChange.DONE
        && standby.upstream().isPresent()
        && standby.leaving().isEmpty()
        && standby.candidacyRequest().isEmpty()
        && facts.data().receiving()
        && facts
            .clusterState()
            .filter(clusterState -> facts.witnesses().hearsInTime(clusterState, now))
            .filter(clusterState -> !facts.lost().contains(clusterState.primary()))
            .isPresent();
  }

  /** Whether clients have just been admitted. Their first write is the last stage of a failover. */
  private static boolean isNew(Facts facts, Moment now) {
    return facts.fence().since().isNewerThan(FIRST_WRITE_PERIOD, now);
  }

  /** Whether every standby that is eligible for the in-sync set is in it and keeps up. */
  private static boolean isCalm(Primary primary, Rules rules) {
    SyncReplication replication = primary.replication();
    InSyncSet inSync = primary.committed().inSync();
    Standbys standbys = replication.standbys();
    return !primary.isChanging()
        && replication.pending().isEmpty()
        && primary.access().open()
        && inSync.copies().stream().allMatch(standbys::keepsUp)
        && standbys.standbys().keySet().stream()
            .filter(copy -> rules.promotable().contains(copy.member()) && standbys.streams(copy))
            .allMatch(inSync::contains);
  }
}
