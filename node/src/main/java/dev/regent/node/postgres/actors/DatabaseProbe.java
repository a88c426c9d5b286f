package dev.regent.node.postgres.actors;

import static java.util.Objects.requireNonNull;

import dev.regent.core.decision.state.Event;
import dev.regent.core.values.Health;
import dev.regent.node.jobs.Poller;
import dev.regent.node.postgres.api.Diagnostics;
import dev.regent.node.postgres.api.Replication;
import dev.regent.node.runtime.Failures;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;

/** Polls the local PostgreSQL, and reports its health and replication to the coordinator. */
public final class DatabaseProbe {
  private DatabaseProbe() {}

  /** Reports PostgreSQL's health. A server that does not answer is reported as unresponsive. */
  public static Behavior<Poller.Command> ofHealth(
      Diagnostics postgres, Duration period, ActorRef<Event> coordinator) {
    return Poller.create(
        Duration.ZERO,
        period,
        postgres::probe,
        (health, failure) ->
            coordinator.tell(
                new Event.Probed(
                    health == null
                        ? new Health.Unresponsive(Failures.describe(requireNonNull(failure)))
                        : health)));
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
