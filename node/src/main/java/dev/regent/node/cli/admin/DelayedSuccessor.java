package dev.regent.node.cli.admin;

import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.Outcome;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Requests a switchover to a standby that has a replay delay or an upstream other than the primary.
 * Such a standby must first catch up, and returns to its settings if the switchover fails.
 */
final class DelayedSuccessor {
  /** How long a request is sent again while it is rejected for a temporary reason. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /**
   * How long the switchover is retried while the standby replays its backlog of WAL. The primary
   * keeps accepting clients in the meantime.
   */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(10);

  private final MemberRow standby;
  private final MemberId name;
  private final NodeClient client;
  private boolean catchesUp;

  DelayedSuccessor(MemberRow standby, NodeClient client) {
    this.standby = standby;
    this.name = new MemberId(standby.member());
    this.client = client;
  }

  /**
   * Sends the switchover command, and makes the standby catch up.
   *
   * <p>Catching up ends the standby's apply delay, and the replay cannot be undone. The standby is
   * therefore told to catch up only if the primary accepts the switchover, or has no objection
   * other than the standby's backlog or upstream.
   */
  Outcome request(OperatorCommand switchover, Consumer<String> progress)
      throws InterruptedException {
    Outcome first =
        client.sendWithRetries(switchover, TIMEOUT, declined -> !isFixedByCatchUp(declined));
    if (first instanceof Outcome.Declined declined && !isFixedByCatchUp(declined)) {
      return first;
    }
    Outcome catchUp = client.sendWithRetries(new OperatorCommand.CatchUp(name), TIMEOUT);
    if (catchUp instanceof Outcome.Declined) {
      return first instanceof Outcome.Accepted ? first : catchUp;
    }
    catchesUp = true;
    progress.accept("waiting for %s to receive and replay all WAL".formatted(name));
    if (first instanceof Outcome.Accepted) {
      return first;
    }
    Runnable cancelHook = Threads.onShutdown("restore-delay", this::cancel);
    try {
      return client.sendWithRetries(switchover, CATCH_UP_TIMEOUT);
    } finally {
      cancelHook.run();
    }
  }

  /** Whether catching up removes this reason for a rejection. */
  private boolean isFixedByCatchUp(Outcome.Declined declined) {
    return switch (declined.shortfall()) {
      case NONE -> false;
      case REPLAY -> true;
      case STREAM -> standby.upstream().isPresent();
    };
  }

  /**
   * Makes the standby return to its delay and upstream after a failed switchover.
   *
   * @return what the switchover has changed nevertheless, as text that follows the error message
   */
  String restore() throws InterruptedException {
    if (!catchesUp) {
      return "";
    }
    boolean accepted = cancel();
    if (standby.replayDelayMillis().isEmpty()) {
      return "";
    }
    // The status is checked, because an earlier version of Regent accepts the command but keeps
    // the delay suspended.
    boolean restored =
        accepted
            && client
                .await(
                    TIMEOUT,
                    status ->
                        status
                            .member(name.name())
                            .flatMap(MemberRow::replayDelayMillis)
                            .isPresent())
                .isPresent();
    return ". %s was told to replay its delayed WAL, and its delay %s"
        .formatted(name, restored ? "applies again" : "is suspended for up to 15 minutes");
  }

  private boolean cancel() {
    try {
      return client.sendWithRetries(new OperatorCommand.CatchUp(name, true), TIMEOUT)
          instanceof Outcome.Accepted;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
