package dev.regent.core.report;

import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.State;
import dev.regent.protocol.status.Wait;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Selects the waits for the log: those that outlast a normal failover. Not thread-safe. */
public final class WaitLog {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration LOG_AFTER = Duration.ofSeconds(3);
  private static final Duration REPEAT_AFTER = Duration.ofMinutes(1);

  private final Rules rules;
  private final Map<String, Moment> loggedAt = new HashMap<>();
  private Optional<Moment> checkedAt = Optional.empty();

  public WaitLog(Rules rules) {
    this.rules = rules;
  }

  /** Returns the line to log after a decision, if one is due. */
  public Optional<String> decided(State after, Moment now) {
    if (checkedAt.filter(at -> at.isNewerThan(CHECK_INTERVAL, now)).isPresent()) {
      return Optional.empty();
    }
    checkedAt = Optional.of(now);
    loggedAt.values().removeIf(at -> at.isOlderThan(REPEAT_AFTER, now));
    return Waits.of(rules, after, now)
        .filter(wait -> wait.forMillis() >= LOG_AFTER.toMillis())
        .filter(wait -> loggedAt.putIfAbsent(wait.text(), now) == null)
        .map(Wait::sentence);
  }
}
