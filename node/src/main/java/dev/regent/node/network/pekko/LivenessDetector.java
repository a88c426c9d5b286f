package dev.regent.node.network.pekko;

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
 * The failure detector of the gossip ring. Pekko creates one for each other member. Gossip
 * heartbeats are seconds apart, which is too slow for a failover, so this detector also expects the
 * lease heartbeats that a primary sends several times a second.
 */
public final class LivenessDetector implements FailureDetector {
  private final long timeout;

  private boolean monitoring;
  private long answeredAt;
  private long heartbeatAt;

  /** How long the member may be silent if it is the primary; 0 for any other member. */
  private long heartbeatTimeout;

  /** Pekko calls this constructor by reflection. */
  public LivenessDetector(Config config, EventStream events) {
    this(
        config
            .getDuration("heartbeat-interval")
            .plus(config.getDuration("acceptable-heartbeat-pause")));
  }

  LivenessDetector(Duration timeout) {
    this.timeout = timeout.toNanos();
  }

  /** Returns a member's detector in this ring, or empty if the member is not monitored yet. */
  public static Optional<LivenessDetector> of(ActorSystem<?> ring, Address member) {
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
    // A member that answers gossip long after its last lease heartbeat is alive, but is no longer
    // the primary.
    boolean primary = heartbeatTimeout > 0 && answeredAt - heartbeatAt < heartbeatTimeout;
    return primary ? now - heartbeatAt < heartbeatTimeout : now - answeredAt < timeout;
  }

  @Override
  public synchronized boolean isMonitoring() {
    return monitoring;
  }

  /** Records that the member answered a gossip heartbeat. */
  @Override
  public void heartbeat() {
    answered(System.nanoTime());
  }

  public synchronized void answered(long now) {
    monitoring = true;
    answeredAt = now;
  }

  /**
   * Records a lease heartbeat from the primary. The member becomes unavailable unless the next one
   * arrives within three quarters of the lease.
   */
  public synchronized void heartbeat(long leaseNanos, long now) {
    heartbeatAt = now;
    heartbeatTimeout = leaseNanos / 4 * 3;
  }

  /** Records that the member has resigned as primary, so no more lease heartbeats are expected. */
  public synchronized void resigned(long now) {
    heartbeatTimeout = 0;
    answeredAt = now;
  }
}
