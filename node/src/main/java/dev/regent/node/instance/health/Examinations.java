package dev.regent.node.instance.health;

import dev.regent.node.instance.process.Calls;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.values.Suspect;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Answers the members that ask whether the place of their fault is intact here (S20). They ask
 * after each probe, so the examination runs in the background, and a later request gets its result.
 */
public final class Examinations {
  private static final Duration TIMEOUT = Duration.ofMinutes(30);

  /** A result is forgotten when no member has asked for it for this long. */
  private static final Duration IDLE_LIMIT = Duration.ofSeconds(15);

  /** A file is read again at this interval while a member keeps asking. */
  private static final Duration VALIDITY = Duration.ofMinutes(1);

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  private final LoginProbe probe;
  private final Map<Suspect, Examination> all = new HashMap<>();

  public Examinations(LoginProbe probe) {
    this.probe = probe;
  }

  /** Returns the last result, and begins an examination if one is due. Does not block. */
  public synchronized Optional<Suspect.Examined> resultFor(Suspect suspect) {
    all.values().removeIf(it -> it.asked.hasPassed() && it.running.isDone());
    Examination examination = all.computeIfAbsent(suspect, any -> new Examination());
    examination.asked.renew();
    Optional<Boolean> intact = examination.intact;
    if (examination.running.isDone()
        && (intact.isEmpty() ? examination.retry : examination.valid).hasPassed()) {
      examination.running =
          Calls.repeat(
              "examining another member's damage", TIMEOUT, () -> run(examination, suspect));
    }
    return intact.map(it -> new Suspect.Examined(suspect, it));
  }

  private boolean run(Examination examination, Suspect suspect)
      throws IOException, InterruptedException {
    Optional<Boolean> intact = Optional.empty();
    try {
      intact = probe.examine(suspect);
      return true;
    } finally {
      examination.intact = intact;
      examination.valid.renew();
      examination.retry.renew();
    }
  }

  private static final class Examination {
    final Deadline asked = Deadline.after(IDLE_LIMIT);
    final Deadline valid = Deadline.after(VALIDITY);
    final Deadline retry = Deadline.expired(RETRY_INTERVAL);
    CompletableFuture<?> running = CompletableFuture.completedFuture(null);
    volatile Optional<Boolean> intact = Optional.empty();
  }
}
