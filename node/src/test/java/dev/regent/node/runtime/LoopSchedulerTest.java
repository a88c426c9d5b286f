package dev.regent.node.runtime;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LoopSchedulerTest {
  private static final Duration NEVER = Duration.ofDays(1);

  private final ActorTestKit testKit =
      ActorTestKit.create(
          ConfigFactory.parseString(
              "pekko.scheduler.implementation = " + LoopScheduler.class.getName()));

  @AfterEach
  void shutDown() {
    testKit.shutdownTestKit();
  }

  /** The scheduler recognizes a repeated task by how Pekko implements it, which may change. */
  @Test
  void repeatedTasksAreRecognized() {
    ActorSystem<?> system = testKit.system();
    TestProbe<String> ran = testKit.createTestProbe();
    system.scheduler().scheduleOnce(NEVER, () -> ran.ref().tell("once"), system.executionContext());
    system
        .scheduler()
        .scheduleWithFixedDelay(
            NEVER, NEVER, () -> ran.ref().tell("repeated"), system.executionContext());

    ((LoopScheduler) Adapter.toClassic(system).scheduler()).runRepeated();

    ran.expectMessage("repeated");
    ran.expectNoMessage();
  }
}
