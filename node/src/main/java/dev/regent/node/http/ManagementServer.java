package dev.regent.node.http;

import dev.regent.node.runtime.Failures;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.stream.javadsl.Tcp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the member's HTTP port. The port belongs to the control actor system, which runs as long as
 * the node, and not to the actor system for gossip. Load balancers therefore still see a healthy
 * primary while gossip restarts.
 */
public final class ManagementServer {
  private static final Logger LOG = LoggerFactory.getLogger(ManagementServer.class);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

  private ManagementServer() {}

  /**
   * Opens the port and serves requests until the actor system terminates. Retries until the port
   * can be bound.
   *
   * @param bind creates the routes and binds the port
   * @param after how long to wait before calling {@code bind}. Creating the routes takes CPU time,
   *     which the witness and PostgreSQL need more urgently while the node starts
   */
  public static CompletionStage<Tcp.ServerBinding> open(
      ClassicActorSystemProvider system,
      int port,
      Supplier<CompletionStage<Tcp.ServerBinding>> bind,
      Duration after) {
    Executor then = CompletableFuture.delayedExecutor(after.toMillis(), TimeUnit.MILLISECONDS);
    return CompletableFuture.supplyAsync(() -> hasEnded(system), then)
        .thenCompose(
            ended ->
                ended ? CompletableFuture.failedStage(new CancellationException()) : bind.get())
        .exceptionallyCompose(
            failure -> {
              if (hasEnded(system)) {
                return CompletableFuture.failedStage(failure);
              }
              LOG.error(
                  "port {} for status and health checks cannot be opened, trying again every {} s: {}",
                  port,
                  RETRY_INTERVAL.toSeconds(),
                  Failures.describe(failure));
              return open(system, port, bind, RETRY_INTERVAL);
            });
  }

  private static boolean hasEnded(ClassicActorSystemProvider system) {
    return system.classicSystem().getWhenTerminated().toCompletableFuture().isDone();
  }
}
