package dev.regent.node.instance.actors;

import static java.util.Objects.requireNonNull;

import dev.regent.core.decision.state.Event;
import dev.regent.node.jobs.Poller;
import dev.regent.node.runtime.Failures;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the free space on PostgreSQL's disk, and reports when it runs out and when there is enough
 * again.
 */
public final class DiskSpaceProbe {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceProbe.class);

  private final ActorRef<Event> coordinator;
  private boolean isFull;

  private DiskSpaceProbe(ActorRef<Event> coordinator) {
    this.coordinator = coordinator;
  }

  /**
   * Creates an actor that checks the free space once a period.
   *
   * @param shortage returns a description of the lack of space; empty if there is enough space
   */
  public static Behavior<Poller.Command> create(
      Supplier<CompletionStage<Optional<String>>> shortage,
      Duration period,
      ActorRef<Event> coordinator) {
    DiskSpaceProbe probe = new DiskSpaceProbe(coordinator);
    return Poller.create(
        Duration.ZERO,
        period,
        shortage,
        (found, failure) -> {
          if (found == null) {
            LOG.debug(Failures.describe(requireNonNull(failure)));
          } else {
            probe.checked(found);
          }
        });
  }

  /** Reports a shortage at every check while it lasts. Reports the end of a shortage only once. */
  private void checked(Optional<String> shortage) {
    if (shortage.isPresent() != isFull) {
      shortage.ifPresentOrElse(
          LOG::warn, () -> LOG.info("there is enough space on the disk again"));
    }
    if (shortage.isPresent() || isFull) {
      coordinator.tell(new Event.DiskSpaceSeen(shortage));
    }
    isFull = shortage.isPresent();
  }
}
