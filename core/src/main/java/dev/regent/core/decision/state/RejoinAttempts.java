package dev.regent.core.decision.state;

import dev.regent.core.values.ProcessFailure;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Optional;

/**
 * The attempts to make this member follow the primary again: what was tried since it last streamed,
 * what failed, and when to try again.
 *
 * @param rewinds how many rewinds were begun. If the member still cannot follow after a rewind, it
 *     is cloned
 * @param restarted whether PostgreSQL was restarted to repair replication. If the restart did not
 *     help, the member is cloned
 * @param clones how many clones were begun
 * @param ofPrimary whether the last clone is one of the current primary, and has not failed
 * @param failedStarts how many starts of PostgreSQL failed in a row
 * @param lastError PostgreSQL's own error message about why it does not start or stream
 * @param failure why the last rewind, clone or {@code initdb} failed
 * @param retryAt the earliest time of the next rewind or clone
 * @param discardedBytes how many bytes of WAL existed only on this member and were removed from its
 *     data directory by a rewind or clone. {@code reset} keeps this value
 * @param kept why the data directory has diverged, as long as it is not set aside (S16)
 */
@RecordBuilder
public record RejoinAttempts(
    int rewinds,
    boolean restarted,
    int clones,
    boolean ofPrimary,
    int failedStarts,
    Optional<ProcessFailure> lastError,
    Optional<String> failure,
    Optional<Moment> retryAt,
    long discardedBytes,
    Optional<String> kept)
    implements RejoinAttemptsBuilder.With {
  public static final RejoinAttempts NONE = RejoinAttemptsBuilder.builder().build();

  private static final Duration FIRST_BACKOFF = Duration.ofSeconds(1);

  /**
   * The longest delay between two attempts. Each clone forces a checkpoint on the primary, and by
   * default the primary runs a checkpoint about this often anyway.
   */
  private static final Duration MAX_BACKOFF = Duration.ofMinutes(5);

  private static final Duration MAX_START_DELAY = Duration.ofSeconds(10);

  /** After this many failed starts, a problem with the data is considered permanent. */
  private static final int FAILED_STARTS_BEFORE_CLONE = 3;

  /** How often a rewind is attempted if it fails without changing the data directory. */
  private static final int MAX_REWINDS = 3;

  public RejoinAttempts rewinding() {
    return withRewinds(rewinds + 1);
  }

  /** Whether all attempts to rewind are used up. */
  public boolean areRewindsUsedUp() {
    return rewinds >= MAX_REWINDS;
  }

  public RejoinAttempts cloning(boolean thePrimary) {
    return RejoinAttemptsBuilder.from(this)
        .clones(clones + 1)
        // If the clone fails, one more rewind may be tried, because that needs less disk space.
        .rewinds(Math.min(rewinds, MAX_REWINDS - 1))
        .ofPrimary(thePrimary)
        .build();
  }

  /**
   * Notes that a rewind or clone has completed. If the member still cannot follow after a rewind,
   * it is cloned at once. If it still cannot follow after a clone, the next clone is delayed.
   */
  public RejoinAttempts completed(Moment now) {
    return RejoinAttemptsBuilder.from(this)
        .rewinds(rewinds == 0 ? 0 : MAX_REWINDS)
        .failedStarts(0)
        .lastError(Optional.empty())
        .failure(Optional.empty())
        .kept(Optional.empty())
        .retryAt(backoff(clones, now))
        .build();
  }

  public RejoinAttempts failed(String reason, Moment now) {
    return RejoinAttemptsBuilder.from(this)
        .ofPrimary(false)
        .failure(Optional.of(reason))
        .retryAt(backoff(Math.max(1, Math.max(clones, rewinds)), now))
        .build();
  }

  public RejoinAttempts failedToStart(String reason) {
    Optional<ProcessFailure> why = lastError.filter(ProcessFailure::ofData).or(() -> of(reason));
    return RejoinAttemptsBuilder.from(this).failedStarts(failedStarts + 1).lastError(why).build();
  }

  private static Optional<ProcessFailure> of(String reason) {
    return Optional.of(new ProcessFailure(reason, false, false));
  }

  /** A start that fails again first reports only its last line, which must not hide the cause. */
  public RejoinAttempts withError(ProcessFailure newest) {
    boolean isRepeated =
        failedStarts > 0
            && !newest.ofData()
            && lastError
                .filter(it -> !it.ofData() && it.sentence().contains(newest.sentence()))
                .isPresent();
    return isRepeated ? this : withLastError(Optional.of(newest));
  }

  /**
   * Forgets the error of a server that has stopped, so that the error is not mistaken for the cause
   * of a later failed start. The error of a failed start is kept.
   */
  public RejoinAttempts stopped() {
    return failedStarts == 0 ? withLastError(Optional.empty()) : this;
  }

  public RejoinAttempts started() {
    return RejoinAttemptsBuilder.from(this).failedStarts(0).lastError(Optional.empty()).build();
  }

  /**
   * Forgets all attempts, because the standby streams again or an operator has requested a new
   * clone. Only the amount of discarded WAL is kept.
   */
  public RejoinAttempts reset() {
    return NONE.withDiscardedBytes(discardedBytes);
  }

  public boolean isDue(Moment now) {
    return retryAt.filter(now::isBefore).isEmpty();
  }

  /**
   * Whether PostgreSQL repeatedly fails to start because of its data directory, so that a new clone
   * may help. Other causes do not count, because a clone would not fix a wrong setting, a port in
   * use or a lack of memory. The result is also false if this member has already tried a clone of
   * the primary itself.
   */
  public boolean isBroken() {
    return failedStarts >= FAILED_STARTS_BEFORE_CLONE && isCopyAtFault() && !ofPrimary;
  }

  /** Whether PostgreSQL's last error blames the data directory. */
  public boolean isCopyAtFault() {
    return lastError.filter(ProcessFailure::ofData).isPresent();
  }

  /** Whether a restart may help; it is tried once before a clone. */
  public boolean mayRestartHelp() {
    return !restarted && lastError.filter(ProcessFailure::restartMayHelp).isPresent();
  }

  /** How long to wait before the next start. */
  public Duration startDelay() {
    return Durations.backoff(
        FIRST_BACKOFF, failedStarts - FAILED_STARTS_BEFORE_CLONE, MAX_START_DELAY);
  }

  /**
   * Whether the next clone may be taken from a standby, to reduce the load on the primary. Only the
   * first clone may be. Later clones are taken from the primary.
   */
  public boolean mayCloneStandby() {
    return clones == 0;
  }

  private static Optional<Moment> backoff(int attempts, Moment now) {

    return attempts == 0
        ? Optional.empty()
        : Optional.of(now.plus(Durations.backoff(FIRST_BACKOFF, attempts - 1, MAX_BACKOFF)));
  }
}
