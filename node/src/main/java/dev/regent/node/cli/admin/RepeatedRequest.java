package dev.regent.node.cli.admin;

import dev.regent.node.cli.command.LocalNodeClient;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.ClusterStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Repeats a command until its effect appears in the cluster state. Sending it once is not enough:
 * the member that accepted the command may crash or lose an election before a majority has stored
 * the change.
 */
public final class RepeatedRequest {
  private static final Duration RESEND_INTERVAL = Duration.ofSeconds(2);

  private final LocalNodeClient node;
  private final CommandClient commandClient;

  public RepeatedRequest(LocalNodeClient node, CommandClient commandClient) {
    this.node = node;
    this.commandClient = commandClient;
  }

  /**
   * Repeats the command until the node's status meets the condition, and then sends the command
   * once more.
   *
   * <p>The extra request confirms that a majority has stored the change. The status is not proof of
   * that, because it may show a change earlier. The primary, however, accepts no command while it
   * is still writing a revision of the cluster state. If it accepts the extra request, the write
   * has finished.
   *
   * @return the error, or empty on success
   */
  public Optional<String> send(
      OperatorCommand command, Predicate<ClusterStatus> recorded, Duration timeout)
      throws InterruptedException {
    long until = System.nanoTime() + timeout.toNanos();
    do {
      if (commandClient.sendWithRetries(command, timeout)
          instanceof CommandClient.Outcome.Declined declined) {
        return Optional.of(declined.reason());
      }
      if (System.nanoTime() > until) {
        return Optional.of(
            ("accepted, but not recorded by a majority within %d s: run regent status"
                    + " to see which members do not answer")
                .formatted(timeout.toSeconds()));
      }
    } while (node.await(RESEND_INTERVAL, recorded).isEmpty());
    return commandClient.sendWithRetries(command, timeout)
            instanceof CommandClient.Outcome.Declined declined
        ? Optional.of(declined.reason())
        : Optional.empty();
  }
}
