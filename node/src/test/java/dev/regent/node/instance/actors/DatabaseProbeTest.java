package dev.regent.node.instance.actors;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Event;
import dev.regent.core.values.Health;
import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.api.Replication;
import dev.regent.node.jobs.Poller;
import dev.regent.protocol.values.Lsn;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DatabaseProbeTest {
  private final ActorTestKit kit = ActorTestKit.create();
  private final TestProbe<Event> coordinator = kit.createTestProbe(Event.class);
  private final BlockingQueue<CompletableFuture<ReplicationView>> questions =
      new LinkedBlockingQueue<>();
  private final ActorRef<Poller.Command> probe =
      kit.spawn(
          DatabaseProbe.ofReplication(
              (Replication)
                  Proxy.newProxyInstance(
                      Replication.class.getClassLoader(),
                      new Class<?>[] {Replication.class},
                      (self, method, arguments) -> {
                        CompletableFuture<ReplicationView> question = new CompletableFuture<>();
                        questions.add(question);
                        return question;
                      }),
              Duration.ofHours(1),
              coordinator.ref()));

  @AfterEach
  void shutDown() {
    kit.shutdownTestKit();
  }

  private void answer() throws InterruptedException {
    CompletableFuture<ReplicationView> question = questions.poll(1, TimeUnit.MINUTES);
    assertThat(question).isNotNull();
    question.complete(
        new ReplicationView(false, 1, Lsn.ZERO, List.of(), false, Lsn.ZERO, Lsn.ZERO));
    coordinator.expectMessageClass(Event.ReplicationSeen.class);
  }

  @Test
  void asksBeforeItsPeriodEndsWhenSomethingMayHaveChanged() throws Exception {
    answer();
    probe.tell(new Poller.Within(Duration.ofMillis(10)));
    answer();
    probe.tell(new Poller.Every(Duration.ofMillis(1)));
    answer();
  }

  /**
   * If a standby disconnects while a poll is running, the result may still include that standby.
   */
  @Test
  void asksOnceMoreWhenTheAnswerMayBeOld() throws Exception {
    probe.tell(new Poller.Within(Duration.ofMillis(10)));
    answer();
    answer();
  }

  @Test
  void aProbeThatFailsDuringASuspensionByTheFenceIsNotReported() {
    Health byOperator = new Health.Stopped("by an operator");
    Queue<CompletionStage<Health>> results =
        new ArrayDeque<>(
            List.of(
                CompletableFuture.completedStage(new Health.Stopped("by the guard")),
                CompletableFuture.completedStage(new Health.Unresponsive("no new connection")),
                CompletableFuture.failedStage(new IllegalStateException("timed out")),
                CompletableFuture.completedStage(byOperator)));
    AtomicLong suspendedAt = new AtomicLong();
    kit.spawn(
        DatabaseProbe.ofHealth(
            () -> {
              if (results.size() > 1) {
                suspendedAt.set(System.nanoTime());
              }
              return results.isEmpty() ? new CompletableFuture<>() : results.remove();
            },
            since -> CompletableFuture.completedStage(suspendedAt.get() - since >= 0),
            Duration.ofMillis(1),
            coordinator.ref()));

    coordinator.expectMessage(Duration.ofMinutes(1), new Event.Probed(byOperator));
  }
}
