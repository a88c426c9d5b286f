package dev.regent.node.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.settings.NodeSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Searches the members' history for the reason why an accepted command was cancelled. A command can
 * be cancelled after it was accepted, because some risks of data loss become visible only while it
 * runs.
 */
public final class Cancellation {
  private static final int ATTEMPTS = 4;

  /** The delay between attempts. A member writes its history shortly after its status changes. */
  private static final Duration RETRY_DELAY = Duration.ofMillis(600);

  /**
   * The allowance for clock skew between this host and the members. It is short, so that the
   * cancellation of an earlier command is not attributed to this command.
   */
  private static final Duration CLOCK_SKEW = Duration.ofSeconds(2);

  private final NodeSettings settings;
  private final Instant since = Instant.now().minus(CLOCK_SKEW);

  /**
   * Notes the current time; {@link #reason} ignores history entries from before that time. Create
   * the instance just before you send the command.
   */
  public Cancellation(NodeSettings settings) {
    this.settings = settings;
  }

  /** Returns the newest history entry about a cancellation. Blocks for a few seconds at most. */
  public Optional<String> reason() throws InterruptedException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Optional<JsonNode> entry = entryWith("cancelled");
      if (entry.isPresent()) {
        return entry.map(it -> it.path("sentence").asText());
      }
      Deadline.pause(RETRY_DELAY);
    }
    return Optional.empty();
  }

  /** Returns the newest history entry since the command that has this fact. */
  public Optional<JsonNode> entryWith(String fact) {
    return newest(HistoryClient.ofMembers(settings).read().entries(), fact, since);
  }

  /** An entry from the future was written before its member's clock was corrected. */
  static Optional<JsonNode> newest(List<JsonNode> entries, String fact, Instant since) {
    Instant until = Instant.now().plus(HistoryOrder.TOLERANCE);
    return entries.reversed().stream()
        .filter(entry -> entry.path("facts").has(fact))
        .filter(entry -> HistoryOrder.timeOf(entry).isAfter(since))
        .filter(entry -> HistoryOrder.timeOf(entry).isBefore(until))
        .findFirst();
  }
}
