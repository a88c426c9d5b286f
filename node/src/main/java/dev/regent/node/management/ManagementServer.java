package dev.regent.node.management;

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
 * The member's HTTP port. It belongs to the control system, which lives as long as the node, so
 * that no load balancer misses a healthy primary while gossip is restarted.
 */
public final class ManagementServer {
  private static final Logger LOG = LoggerFactory.getLogger(ManagementServer.class);
  private static final Duration AGAIN = Duration.ofSeconds(5);

  private ManagementServer() {}

  /**
   * Serves until the actor system ends. Tries again until the port can be had.
   *
   * @param bind opens the port, and makes what it needs only then: that takes processor time
   * @param after witnesses and PostgreSQL need it first when a node starts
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
                  AGAIN.toSeconds(),
                  String.valueOf(failure.getMessage()));
              return open(system, port, bind, AGAIN);
            });
  }

  private static boolean hasEnded(ClassicActorSystemProvider system) {
    return system.classicSystem().getWhenTerminated().toCompletableFuture().isDone();
  }
}
