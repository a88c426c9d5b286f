package dev.regent.node.instance.actors;

import dev.regent.core.decision.state.Event;
import dev.regent.node.postgres.values.SupersededException;
import dev.regent.node.runtime.Failures;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;

/** Turns the result of an operation into an event for the coordinator. */
public final class OperationResults {
  private OperationResults() {}

  /**
   * Reports the result of an operation, or why it failed. Reports nothing if a later operation has
   * superseded it, because the later operation reports its own result.
   *
   * @param wording rewrites the reason for a failure
   */
  static <T> void to(
      ActorRef<Event> coordinator,
      Event.Operation operation,
      CompletionStage<T> stage,
      Function<T, Event> event,
      UnaryOperator<String> wording) {
    stage.whenComplete(
        (value, failure) -> {
          if (failure == null) {
            coordinator.tell(event.apply(value));
          } else if (!(cause(failure) instanceof SupersededException)) {
            coordinator.tell(new Event.Failed(operation, wording.apply(reason(failure))));
          }
        });
  }

  private static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  /** The reason of a failure, as operators should read it. */
  public static String reason(Throwable failure) {
    return Failures.describe(cause(failure));
  }
}
