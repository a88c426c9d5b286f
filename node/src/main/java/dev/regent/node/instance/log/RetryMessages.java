package dev.regent.node.instance.log;

import dev.regent.node.postgres.programs.LogLine;
import dev.regent.node.runtime.Deadline;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Suppresses repeated log messages of a standby that cannot stream. Such a standby retries ten
 * times a second, and its messages would push everything else out of a log of limited size. Each
 * distinct message is logged only once every five seconds, which is PostgreSQL's default retry
 * interval. Not thread-safe.
 */
final class RetryMessages {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final Set<String> seen = new HashSet<>();
  private final Deadline expiry;
  private boolean repeated;

  RetryMessages(LongSupplier clock) {
    expiry = Deadline.after(INTERVAL, clock);
  }

  /** Whether this line belongs to a message that was logged a moment ago. */
  boolean recordAndCheckRepeat(String line) {
    if (line.startsWith("\t")) {
      return repeated;
    }
    if (seen.isEmpty() || expiry.hasPassed()) {
      seen.clear();
      expiry.renew();
    }
    Optional<LogLine> message = LogLine.parse(line).filter(LogLine::isOfRecovery);
    repeated = message.isPresent() && !seen.add(message.get().message());
    return repeated;
  }
}
