package dev.regent.node.membership;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.DefaultFailureDetectorRegistry;
import org.apache.pekko.remote.FailureDetector;
import scala.jdk.javaapi.OptionConverters;

/**
 * The failure detector of the gossip ring; Pekko creates one for each other member. Members answer
 * the ring every few seconds, which is too slow to notice a primary's failure. So a primary is also
 * expected to send its heartbeats to the witnesses, several times a second.
 */
public final class LivenessDetector implements FailureDetector {
  private final long timeout;

  private boolean monitoring;
  private long answeredAt;
  private long heartbeatAt;

  /** How long a primary may be silent; 0 for any other member. */
  private long heartbeatTimeout;

  /** Called by Pekko, which finds this class by its name. */
  public LivenessDetector(Config config, EventStream events) {
    this(
        config
            .getDuration("heartbeat-interval")
            .plus(config.getDuration("acceptable-heartbeat-pause")));
  }

  LivenessDetector(Duration timeout) {
    this.timeout = timeout.toNanos();
  }

  /** The detector of a member in this ring; empty if the member is not monitored yet. */
  static Optional<LivenessDetector> of(ActorSystem<?> ring, Address member) {
    return Cluster.get(Adapter.toClassic(ring)).failureDetector()
            instanceof DefaultFailureDetectorRegistry<Address> all
        ? OptionConverters.toJava(all.failureDetector(member)).map(LivenessDetector.class::cast)
        : Optional.empty();
  }

  @Override
  public synchronized boolean isAvailable() {
    return isAvailable(System.nanoTime());
  }

  synchronized boolean isAvailable(long now) {
    if (!monitoring) {
      return true;
    }
    // A member that answers the ring long after its last heartbeat is alive, but no longer the
    // primary.
    boolean primary = heartbeatTimeout > 0 && answeredAt - heartbeatAt < heartbeatTimeout;
    return primary ? now - heartbeatAt < heartbeatTimeout : now - answeredAt < timeout;
  }

  @Override
  public synchronized boolean isMonitoring() {
    return monitoring;
  }

  /** The member answered the ring. */
  @Override
  public void heartbeat() {
    answered(System.nanoTime());
  }

  synchronized void answered(long now) {
    monitoring = true;
    answeredAt = now;
  }

  /**
   * The member sent a heartbeat as a primary. It counts as unavailable if no other follows within
   * three quarters of the lease.
   */
  synchronized void heartbeat(long leaseNanos, long now) {
    heartbeatAt = now;
    heartbeatTimeout = leaseNanos / 4 * 3;
  }

  /** The member has resigned as primary, so no more heartbeats are expected. */
  synchronized void resigned(long now) {
    heartbeatTimeout = 0;
    answeredAt = now;
  }
}
