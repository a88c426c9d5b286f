package dev.regent.node.instance.actors;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.jobs.Poller;
import dev.regent.node.network.messaging.MessagingFixture;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeriodicMaintenanceTest {
  private static final Duration PERIOD = Duration.ofSeconds(5);
  private static final List<Upstream> SOME = List.of(upstream("b"));
  private static final List<Upstream> MORE = List.of(upstream("b"), upstream("c"));

  private final MessagingFixture stage = new MessagingFixture();
  private final TestProbe<Call> calls = stage.probe(Call.class);
  private final PeriodicMaintenance keeping =
      new PeriodicMaintenance(this::call, () -> call(List.of()));
  private ActorRef<Poller.Command> actor = stage.probe(Poller.Command.class).getRef();

  /** One maintenance run for these members. The test decides when it completes. */
  private record Call(List<Upstream> others, CompletableFuture<Void> end) {}

  private static Upstream upstream(String name) {
    return new Upstream(new MemberId(name), "10.0.0.1", 5432);
  }

  @BeforeEach
  void start() {
    actor = stage.spawn(keeping.every(PERIOD));
  }

  @AfterEach
  void close() {
    stage.close();
  }

  private CompletionStage<Void> call(List<Upstream> others) {
    CompletableFuture<Void> end = new CompletableFuture<>();
    calls.ref().tell(new Call(others, end));
    return end;
  }

  private void serve(List<Upstream> others) {
    keeping.setPeers(others);
    actor.tell(new Poller.Within(Duration.ZERO));
  }

  private Call next(List<Upstream> others) {
    Call call = calls.receiveMessage();
    assertThat(call.others()).isEqualTo(others);
    return call;
  }

  @Test
  void maintenanceRunsOncePerPeriod() {
    next(List.of()).end().complete(null);
    calls.expectNoMessage(Duration.ofMillis(50));
    stage.passes(PERIOD);
    next(List.of());
    stage.passes(PERIOD);
    calls.expectNoMessage(Duration.ofMillis(50));
  }

  @Test
  void aRequestForEarlierMaintenanceShortensTheWait() {
    next(List.of()).end().complete(null);
    calls.expectNoMessage(Duration.ofMillis(50));
    for (int i = 0; i < 3; i++) {
      actor.tell(new Poller.Within(Duration.ofSeconds(2)));
      calls.expectNoMessage(Duration.ofMillis(50));
      stage.passes(Duration.ofMillis(700));
    }
    next(List.of());
  }

  @Test
  void newPeersAreAppliedAtOnceAndMaintenanceFollows() {
    next(List.of()).end().complete(null);
    calls.expectNoMessage(Duration.ofMillis(50));
    serve(SOME);
    next(SOME).end().complete(null);
    next(List.of()).end().complete(null);
    calls.expectNoMessage(Duration.ofMillis(50));
  }

  @Test
  void peersThatChangeDuringACallAreAppliedAfterIt() {
    Call first = next(List.of());
    serve(SOME);
    first.end().complete(null);
    Call some = next(SOME);
    serve(MORE);
    calls.expectNoMessage(Duration.ofMillis(50));
    some.end().complete(null);
    next(List.of()).end().complete(null);
    next(MORE).end().complete(null);
    next(List.of());
  }

  @Test
  void aFailedChangeOfPeersIsRetriedAndMaintenanceStillRuns() {
    next(List.of()).end().complete(null);
    calls.expectNoMessage(Duration.ofMillis(50));
    serve(SOME);
    next(SOME).end().completeExceptionally(new IllegalStateException("no such host"));
    next(List.of()).end().complete(null);
    calls.expectNoMessage(Duration.ofMillis(50));
    stage.passes(PERIOD);
    next(SOME).end().complete(null);
    next(List.of());
  }
}
