package dev.regent.node.observation;

import dev.regent.node.runtime.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Shares one call among many requests, so that a flood of them cannot overload the member. */
public final class SharedCall<T> {
  private final Supplier<CompletionStage<T>> call;
  private final Deadline nextStart;
  private @Nullable CompletableFuture<T> last;

  /** At most one call runs at a time, and at most one starts per interval. */
  public SharedCall(Duration interval, Supplier<CompletionStage<T>> call) {
    this.call = call;
    this.nextStart = Deadline.expired(interval);
  }

  /** Starts a call if one is due, and returns the caller's own copy of the latest result. */
  public synchronized CompletableFuture<T> request() {
    if (last == null || (last.isDone() && nextStart.hasPassed())) {
      nextStart.renew();
      last = call.get().toCompletableFuture();
    }
    return last.copy();
  }
}
