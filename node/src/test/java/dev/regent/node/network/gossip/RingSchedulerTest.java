package dev.regent.node.network.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.event.NoLogging;
import org.junit.jupiter.api.Test;

class RingSchedulerTest {
  private static final long REAPER = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long HEARTBEAT = TimeUnit.SECONDS.toNanos(3);

  @Test
  void reachabilityIsCheckedLessOftenWhileNothingChanges() {
    var scheduler = new RingScheduler(ConfigFactory.empty(), NoLogging.getInstance(), Thread::new);
    long now = System.nanoTime();
    assertThat(scheduler.pause(REAPER, now)).isEqualTo(REAPER);
    long later = now + TimeUnit.SECONDS.toNanos(11);
    assertThat(scheduler.pause(REAPER, later)).isEqualTo(TimeUnit.SECONDS.toNanos(2));
    assertThat(scheduler.pause(HEARTBEAT, later)).isEqualTo(HEARTBEAT);
  }
}
