package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import scala.concurrent.ExecutionContext;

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

  @Test
  void onlyRepeatedTasksRunEarly() {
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

  @Test
  void aRepeatedTaskRunsUntilItIsCancelled() {
    ActorSystem<?> system = testKit.system();
    AtomicInteger runs = new AtomicInteger();
    LoopScheduler scheduler = (LoopScheduler) Adapter.toClassic(system).scheduler();
    Cancellable task =
        scheduler.scheduleWithFixedDelay(
            NEVER, NEVER, runs::incrementAndGet, ExecutionContext.fromExecutor(Runnable::run));

    scheduler.runRepeated();
    scheduler.runRepeated();
    assertThat(task.cancel()).isTrue();
    scheduler.runRepeated();

    assertThat(runs).hasValue(2);
    assertThat(task.cancel()).isFalse();
  }
}
