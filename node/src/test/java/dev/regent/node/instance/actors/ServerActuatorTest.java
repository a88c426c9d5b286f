package dev.regent.node.instance.actors;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.values.Health;
import dev.regent.node.instance.api.Diagnostics;
import dev.regent.node.instance.api.Postgres;
import dev.regent.node.instance.api.Replication;
import dev.regent.node.instance.api.Server;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the order of the calls to PostgreSQL. The integration tests cover the real server. */
class ServerActuatorTest {
  private static final Position END = new Position(2, Lsn.parse("0/6000000"));

  private final ActorTestKit kit = ActorTestKit.create();
  private final TestProbe<Event> coordinator = kit.createTestProbe(Event.class);
  private final CompletableFuture<Optional<Position>> stop = new CompletableFuture<>();
  private final CompletableFuture<Consumer<Position>> shutDown = new CompletableFuture<>();
  private final CompletableFuture<Void> kill = new CompletableFuture<>();
  private volatile Optional<Health.Faulty> loss = Optional.empty();
  private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
  private final ActorRef<ServerActuator.Command> orders =
      kit.spawn(
          ServerActuator.create(
              slowly(),
              member -> new Upstream(member, "127.0.0.1", 5432),
              error -> error,
              coordinator.ref()));

  @AfterEach
  void shutDown() {
    kit.shutdownTestKit();
  }

  /** Returns a PostgreSQL whose stops and kills complete when the test says so. */
  @SuppressWarnings("unchecked")
  private Postgres slowly() {
    return (Postgres)
        Proxy.newProxyInstance(
            Postgres.class.getClassLoader(),
            new Class<?>[] {Postgres.class, Server.class, Replication.class, Diagnostics.class},
            (self, method, arguments) -> {
              if (method.getDeclaringClass() == Postgres.class) {
                return self;
              }
              if (method.getName().equals("confirmed")) {
                return Position.NONE;
              }
              if (method.getName().equals("loss")) {
                return loss;
              }
              if (method.getName().equals("sinceDamageSwitchover")) {
                return Optional.empty();
              }
              if (method.getName().equals("onWalFound")) {
                return null;
              }
              if (method.getName().equals("awaitTransactions")) {
                return CompletableFuture.completedFuture(null);
              }
              calls.add(method.getName());
              return switch (method.getName()) {
                case "stop" -> stop;
                case "demote" -> {
                  shutDown.complete((Consumer<Position>) arguments[1]);
                  yield stop;
                }
                case "kill" -> kill;
                case "start" -> CompletableFuture.completedFuture(END);
                case "checkpoint" -> CompletableFuture.completedFuture(null);
                default -> null;
              };
            });
  }

  private void order(Effect.ToLifecycle effect) {
    orders.tell(new ServerActuator.Execute(effect));
  }

  private void called(String method) throws InterruptedException {
    assertThat(calls.poll(1, TimeUnit.MINUTES)).isEqualTo(method);
  }

  /** If a stop and a kill are both pending, a late kill could hit the next server. */
  @Test
  void aStartWaitsForEveryPendingStopAndKill() throws Exception {
    called("onExit");
    called("onComplaint");
    order(new Effect.Stop());
    called("stop");
    order(new Effect.Kill());
    called("kill");
    stop.complete(Optional.of(END));
    coordinator.expectMessage(new Event.Stopped(Optional.of(END)));
    order(new Effect.Start());
    order(new Effect.Checkpoint(Optional.empty(), Duration.ZERO));
    called("checkpoint");
    coordinator.expectMessage(new Event.Checkpointed(Optional.empty()));
    kill.complete(null);
    coordinator.expectMessage(new Event.Stopped(Optional.empty()));
    coordinator.expectMessage(new Event.Started(END));
    called("start");
  }

  /**
   * While an archive_command outlives the shutdown, the successor need not wait, but a new start
   * must.
   */
  @Test
  void theShutdownIsReportedBeforeTheLastProcessHasExited() throws Exception {
    called("onExit");
    called("onComplaint");
    order(new Effect.Demote(new Copy(new MemberId("pg-slave"), "0123456789abcdef")));
    called("demote");
    shutDown.get(10, TimeUnit.SECONDS).accept(END);
    coordinator.expectMessage(new Event.ShutDown(END));
    order(new Effect.Start());
    order(new Effect.Checkpoint(Optional.empty(), Duration.ZERO));
    called("checkpoint");
    coordinator.expectMessage(new Event.Checkpointed(Optional.empty()));
    stop.complete(Optional.of(END));
    coordinator.expectMessage(new Event.Stopped(Optional.of(END)));
    coordinator.expectMessage(new Event.Started(END));
    called("start");
  }

  @Test
  void aStopCancelsAWaitingStart() throws Exception {
    called("onExit");
    called("onComplaint");
    order(new Effect.Kill());
    called("kill");
    order(new Effect.Start());
    order(new Effect.Stop());
    called("stop");
    kill.complete(null);
    stop.complete(Optional.empty());
    coordinator.expectMessage(new Event.Stopped(Optional.empty()));
    coordinator.expectMessage(new Event.Stopped(Optional.empty()));
    order(new Effect.Checkpoint(Optional.empty(), Duration.ZERO));
    called("checkpoint");
  }

  @Test
  void s20ALossIsReportedBeforeTheStart() {
    loss = Optional.of(new Health.Faulty("a file was lost", Health.Extent.ROWS, true));
    orders.tell(new ServerActuator.Execute(new Effect.Start()));
    coordinator.expectMessage(new Event.Probed(loss.orElseThrow()));
    coordinator.expectMessage(new Event.Started(END));
  }
}
