package dev.regent.node.instance.actors;

import dev.regent.core.decision.state.Event;
import dev.regent.core.values.Health;
import dev.regent.node.instance.api.Replication;
import dev.regent.node.jobs.Poller;
import dev.regent.node.runtime.Failures;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;

/** Polls the local PostgreSQL, and reports its health and replication to the coordinator. */
public final class DatabaseProbe {
  private DatabaseProbe() {}

  /**
   * Reports PostgreSQL's health. A server that does not answer is reported as unresponsive. A
   * failed probe is not reported if the fence suspended the server meanwhile, because such a probe
   * shows neither a hang nor the end of one.
   *
   * @param suspendedSince whether the fence may have kept the server suspended at or after this
   *     time, by {@link System#nanoTime}
   */
  public static Behavior<Poller.Command> ofHealth(
      Supplier<CompletionStage<Health>> probe,
      LongFunction<CompletionStage<Boolean>> suspendedSince,
      Duration period,
      ActorRef<Event> coordinator) {
    return Poller.create(
        Duration.ZERO,
        period,
        () -> {
          long begun = System.nanoTime();
          return probe
              .get()
              .exceptionally(failure -> new Health.Unresponsive(Failures.describe(failure)))
              .thenCompose(
                  health ->
                      health instanceof Health.Unresponsive || health instanceof Health.Stopped
                          ? suspendedSince
                              .apply(begun)
                              .thenApply(was -> Optional.of(health).filter(it -> !was))
                          : CompletableFuture.completedStage(Optional.of(health)));
        },
        (health, failure) -> {
          if (health != null) {
            health.map(Event.Probed::new).ifPresent(coordinator::tell);
          }
        });
  }

  /** Reports PostgreSQL's replication. Reports nothing while it does not answer. */
  public static Behavior<Poller.Command> ofReplication(
      Replication postgres, Duration period, ActorRef<Event> coordinator) {
    return Poller.create(
        Duration.ZERO,
        period,
        postgres::poll,
        (view, failure) -> {
          if (view != null) {
            coordinator.tell(new Event.ReplicationSeen(view));
          }
        });
  }
}
