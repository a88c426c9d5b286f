package dev.regent.node.network.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.event.NoLogging;
import org.junit.jupiter.api.Test;

class RingSchedulerTest {
  private static final long REAPER = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long HEARTBEAT = TimeUnit.SECONDS.toNanos(3);

  @Test
  void reachabilityIsCheckedLessOftenWhileNothingChanges() {
    AtomicLong now = new AtomicLong();
    var scheduler =
        new RingScheduler(ConfigFactory.empty(), NoLogging.getInstance(), Thread::new, now::get);
    assertThat(scheduler.pause(REAPER)).isEqualTo(REAPER);
    now.set(TimeUnit.SECONDS.toNanos(11));
    assertThat(scheduler.pause(REAPER)).isEqualTo(TimeUnit.SECONDS.toNanos(2));
    assertThat(scheduler.pause(HEARTBEAT)).isEqualTo(HEARTBEAT);
  }
}
