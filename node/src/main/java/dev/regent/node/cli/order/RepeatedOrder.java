package dev.regent.node.cli.order;

import dev.regent.node.cli.command.OwnNode;
import dev.regent.protocol.messages.Order;
import dev.regent.protocol.status.ClusterStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Repeats a command until its effect appears in the cluster state. Sending it once is not enough:
 * the member that accepted the command may crash or lose an election before a majority has stored
 * the change.
 */
final class RepeatedOrder {
  private static final Duration RESEND_INTERVAL = Duration.ofSeconds(2);

  private final OwnNode node;
  private final OrderClient orders;

  RepeatedOrder(OwnNode node, OrderClient orders) {
    this.node = node;
    this.orders = orders;
  }

  /**
   * Repeats the command until the node's status meets the condition, and then sends it once more.
   *
   * <p>The last request proves that a majority has stored the change, because the primary accepts
   * no command while it is still writing a revision of the cluster state.
   *
   * @return the error, or empty on success
   */
  Optional<String> give(Order order, Predicate<ClusterStatus> recorded, Duration timeout)
      throws InterruptedException {
    long until = System.nanoTime() + timeout.toNanos();
    do {
      if (orders.insist(order, timeout) instanceof OrderClient.Outcome.Declined declined) {
        return Optional.of(declined.reason());
      }
      if (System.nanoTime() > until) {
        return Optional.of(
            ("accepted, but not recorded by a majority within %d s: run regent status"
                    + " to see which members do not answer")
                .formatted(timeout.toSeconds()));
      }
    } while (node.await(RESEND_INTERVAL, recorded).isEmpty());
    return orders.insist(order, timeout) instanceof OrderClient.Outcome.Declined declined
        ? Optional.of(declined.reason())
        : Optional.empty();
  }
}
