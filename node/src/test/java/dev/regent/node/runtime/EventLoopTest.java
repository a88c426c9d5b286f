package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import scala.concurrent.Await;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.FutureConverters;

/** Tests an actor system on the single event loop thread, as a node configures it. */
@Isolated // It counts and changes the threads of the loop, which all tests share.
class EventLoopTest {
  private static final Duration MOMENT = Duration.ofMillis(10);
  private static final Duration LONG = Duration.ofDays(1);

  private record Ask(ActorRef<String> replyTo) {}

  private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
  private final ActorSystem<Ask> system =
      ActorSystem.create(
          Behaviors.receiveMessage(
              (Ask ask) -> {
                ask.replyTo().tell(Thread.currentThread().getName());
                return Behaviors.same();
              }),
          "loop",
          BootstrapSetup.create(ConfigFactory.load("control.conf").resolve())
              .withDefaultExecutionContext(EventLoop.context()));

  @AfterEach
  void close() throws Exception {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().get(1, TimeUnit.MINUTES);
  }

  private String next() throws InterruptedException {
    return String.valueOf(heard.poll(1, TimeUnit.MINUTES));
  }

  private Cancellable every(Duration period, Runnable task) {
    return system.scheduler().scheduleAtFixedRate(period, period, task, system.executionContext());
  }

  @Test
  void timersFireInOrderUntilTheyAreCancelled() throws Exception {
    Cancellable never =
        system.scheduler().scheduleOnce(LONG, () -> heard.add("never"), system.executionContext());
    Cancellable ticks = every(MOMENT, () -> heard.add("tick"));
    assertThat(next()).isEqualTo("tick");
    assertThat(next()).isEqualTo("tick");
    assertThat(ticks.cancel()).isTrue();
    assertThat(ticks.isCancelled()).isTrue();
    assertThat(never.cancel()).isTrue();
    assertThat(never.isCancelled()).isTrue();
    assertThatThrownBy(() -> every(Duration.ZERO, () -> {}))
        .isInstanceOf(IllegalArgumentException.class);
  }

  /** This also holds when Pekko wraps the scheduler, as its cluster module does. */
  @Test
  void onlyRepeatedTasksMayBeEarly() throws Exception {
    var executor = system.executionContext();
    system.scheduler().scheduleOnce(LONG, () -> heard.add("never"), executor);
    system.scheduler().scheduleWithFixedDelay(LONG, LONG, () -> heard.add("early"), executor);
    EventLoop.repeated().awake(System.nanoTime() + LONG.toNanos() / 10 * 9);
    assertThat(next()).isEqualTo("early");
    assertThat(heard).isEmpty();
  }

  /** Pekko's own code blocks on actors' answers, which would deadlock on a single thread. */
  @Test
  void aThreadThatBlocksOnAnActorIsReplacedTemporarily() throws Exception {
    EventLoop.timers()
        .execute(
            () -> {
              var answer = AskPattern.ask(system, Ask::new, LONG, system.scheduler());
              try {
                heard.add(
                    Await.result(
                        FutureConverters.asScala(answer), FiniteDuration.apply(1, "minute")));
              } catch (Exception e) {
                heard.add(e.toString());
              }
            });
    assertThat(next()).isEqualTo("actors");
    assertThat(EventLoop.timers().getCorePoolSize()).isOne();
  }

  @Test
  void aLongTaskOfABurstDoesNotDelayActors() throws Exception {
    CompletableFuture<Void> answered = new CompletableFuture<>();
    EventLoop.timers()
        .execute(
            () -> {
              EventLoop.expectBurst();
              AskPattern.ask(system, Ask::new, LONG, system.scheduler()).thenAccept(heard::add);
              answered.join();
            });
    try {
      assertThat(next()).isEqualTo("actors");
    } finally {
      answered.complete(null);
    }

    Cancellable poll = every(MOMENT, this::reportSingleThread);
    assertThat(next()).isEqualTo("one thread");
    poll.cancel();
  }

  private void reportSingleThread() {
    if (EventLoop.timers().getCorePoolSize() == 1) {
      heard.add("one thread");
    }
  }

  @Test
  void repeatedTasksEndWithTheirSystem() throws Exception {
    system
        .scheduler()
        .scheduleWithFixedDelay(LONG, LONG, () -> heard.add("late"), system.executionContext());
    close();
    assertThat(EventLoop.timers().getQueue())
        .noneMatch(timer -> ((Delayed) timer).getDelay(TimeUnit.HOURS) > LONG.toHours());
  }

  @Test
  void nothingIsScheduledAfterTheEnd() throws Exception {
    close();
    assertThatThrownBy(() -> every(MOMENT, () -> heard.add("late")))
        .isInstanceOf(IllegalStateException.class);
  }
}
