package dev.regent.node.instance.actors;

import dev.regent.node.jobs.Poller;
import dev.regent.protocol.status.Finding;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks regularly for problems that an operator should know of, such as data that Regent's
 * guarantees do not cover, or a certificate that is about to expire. Logs new problems, and shows
 * them in the status. No decision depends on them.
 */
public final class CaveatProbe {
  private static final Logger LOG = LoggerFactory.getLogger(CaveatProbe.class);

  private final Consumer<List<Finding>> status;
  private List<Finding> known = List.of();

  private CaveatProbe(Consumer<List<Finding>> status) {
    this.status = status;
  }

  /** Creates an actor that runs the check once a period. */
  public static Behavior<Poller.Command> create(
      Supplier<CompletionStage<List<Finding>>> question,
      Duration period,
      Consumer<List<Finding>> status) {
    return Poller.create(period, period, question, new CaveatProbe(status)::checked);
  }

  private void checked(@Nullable List<Finding> caveats, @Nullable Throwable failure) {
    if (caveats == null) {
      return; // The last result remains valid.
    }
    caveats.stream()
        .filter(each -> !known.contains(each))
        .forEach(each -> LOG.warn("{} [{}]", each.problem(), each.code()));
    status.accept(caveats);
    known = caveats;
  }
}
