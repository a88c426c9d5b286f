package dev.regent.core.decision.state;

import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.values.Lsn;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Optional;

/**
 * The replication progress of one standby.
 *
 * @param streaming whether it has a streaming session now
 * @param seenAt when it last had a streaming session
 * @param target the LSN that it must confirm next
 * @param lateSince when a poll first showed that it had not confirmed the target; empty if it has
 * @param advancedAt the last poll at which it had confirmed more WAL, or was not late
 * @param excusedAt the last poll at which it was late, but delayed no commit or had just flushed
 *     the target. Its deadline runs from then, so that it stays electable during a long
 *     transaction, and until commits stop waiting for a slow replay
 * @param waiting the commits that wait for it
 * @param busyAt the last poll at which it had much WAL to write or to replay
 * @param answers whether its member answers heartbeats
 * @param drops how often it was dropped from the in-sync set recently
 * @param outUntil the earliest time at which it may rejoin the in-sync set
 */
@RecordBuilder
public record StandbyProgress(
    boolean streaming,
    Lsn confirmed,
    Lsn flushed,
    Lsn replayed,
    Moment seenAt,
    Lsn target,
    Optional<Moment> lateSince,
    Moment advancedAt,
    Optional<Moment> excusedAt,
    WaitingCommits waiting,
    Optional<Moment> busyAt,
    boolean answers,
    int drops,
    Moment outUntil) {

  /**
   * The longest time for which a standby that was removed from the in-sync set cannot rejoin it.
   */
  private static final Duration LONGEST_BACKOFF = Duration.ofSeconds(30);

  /**
   * How long a standby cannot rejoin the in-sync set after its first removal. The time doubles with
   * each further removal.
   */
  private static final Duration FIRST_BACKOFF = Duration.ofMillis(500);

  /**
   * After this time without another removal from the in-sync set, a standby's earlier removals no
   * longer increase its delay.
   */
  private static final Duration PENALTY_PERIOD = Duration.ofMinutes(1);

  /** How long a lagging standby may make no progress while no commit waits for it. */
  private static final Duration STALL_LIMIT = Duration.ofSeconds(30);

  /**
   * A WAL receiver that is behind flushes once per segment, which has this size by default, and
   * reports nothing in between.
   */
  private static final long BULK_BYTES = 16 << 20;

  /**
   * A disk stays busy for this long after a bulk write. By default, Linux begins to write a changed
   * page after 30 s, unless a restartpoint flushes it earlier.
   */
  private static final Duration WRITEBACK_PERIOD = Duration.ofSeconds(30);

  static StandbyProgress unseen(Moment seenAt, Lsn target, Moment now) {
    return new StandbyProgress(
        false,
        Lsn.ZERO,
        Lsn.ZERO,
        Lsn.ZERO,
        seenAt,
        target,
        Optional.empty(),
        now,
        Optional.empty(),
        WaitingCommits.NONE,
        Optional.empty(),
        false,
        0,
        now);
  }

  public StandbyProgress seen(
      ReplicationView.Standby session, Lsn lsn, boolean answers, Moment now) {
    boolean caughtUp = session.confirmed().compareTo(target) >= 0;
    Moment advanced = caughtUp || session.confirmed().isAfter(confirmed) ? now : advancedAt;
    boolean hasJustFlushed = target.isAfter(flushed) && !target.isAfter(session.flushed());
    boolean isExcused =
        hasJustFlushed || (!session.isAwaited() && advanced.isNewerThan(STALL_LIMIT, now));
    return StandbyProgressBuilder.from(this)
        .streaming(session.isStreaming())
        .confirmed(session.confirmed())
        .flushed(session.flushed())
        .replayed(session.replayed())
        .seenAt(session.isStreaming() ? now : seenAt)
        .target(caughtUp ? lsn : target)
        .lateSince(caughtUp ? Optional.empty() : lateSince.or(() -> Optional.of(now)))
        .advancedAt(advanced)
        .excusedAt(caughtUp ? Optional.empty() : isExcused ? Optional.of(now) : excusedAt)
        .waiting(waiting.seen(session, lsn, now))
        .busyAt(hasBacklog(session, lsn) ? Optional.of(now) : busyAt)
        .answers(answers)
        .build();
  }

  /** A standby that has just connected has not reported a position yet. */
  private static boolean hasBacklog(ReplicationView.Standby session, Lsn lsn) {
    return session.replayed().isAfter(Lsn.ZERO) && lsn.bytesAfter(session.replayed()) >= BULK_BYTES;
  }

  /**
   * Marks the standby as disconnected. The timeout {@code goneAfter} starts now rather than at the
   * previous poll, because the standby may have been streaming for a while after that poll.
   */
  public StandbyProgress gone(Moment now) {
    return StandbyProgressBuilder.from(this)
        .streaming(false)
        .seenAt(streaming ? now : seenAt)
        .build();
  }

  public StandbyProgress restartDeadlines(Lsn next, Moment now) {
    return StandbyProgressBuilder.from(this)
        .seenAt(Moment.later(seenAt, now))
        .target(next)
        .lateSince(Optional.empty())
        .excusedAt(Optional.empty())
        .waiting(WaitingCommits.NONE)
        .build();
  }

  /** Whether the standby has missed its target for longer than this, without an excuse. */
  boolean isLate(Duration limit, Moment now) {
    return excusedAt.or(() -> lateSince).filter(it -> it.isOlderThan(limit, now)).isPresent();
  }

  /**
   * Whether the standby is late and has stopped confirming WAL. One flush on a saturated disk can
   * take seconds, so a busy standby has as long as a primary whose WAL does not reach the disk.
   */
  boolean hasStalled(Rules.Timing timing, Moment now) {
    boolean isBusy =
        answers && busyAt.filter(it -> it.isNewerThan(WRITEBACK_PERIOD, now)).isPresent();
    return isLate(timing.dropAfter(), now)
        && advancedAt.isOlderThan(isBusy ? timing.unresponsive() : timing.dropAfter(), now);
  }

  /** Whether commits have waited too long for the standby, whatever its progress. */
  boolean isTooSlow(Rules.Timing timing, Moment now) {
    return isLate(timing.dropAfter(), now)
        && delaysSince().filter(it -> it.isOlderThan(timing.dropSlowAfter(), now)).isPresent();
  }

  /** Since when commits have been waiting for the standby; empty if it is not late. */
  Optional<Moment> delaysSince() {
    return excusedAt
        .or(() -> lateSince)
        .map(late -> waiting.since().filter(late::isAfter).orElse(late));
  }

  /** When the standby was last dropped from the in-sync set, or else was first seen. */
  public Moment outSince() {
    return drops == 0
        ? outUntil
        : outUntil.plus(Durations.backoff(FIRST_BACKOFF, drops - 1, LONGEST_BACKOFF).negated());
  }

  public StandbyProgress dropped(Moment now) {
    int times = outUntil.isOlderThan(PENALTY_PERIOD, now) ? 0 : drops;
    Duration backoff = Durations.backoff(FIRST_BACKOFF, times, LONGEST_BACKOFF);
    return StandbyProgressBuilder.from(this).drops(times + 1).outUntil(now.plus(backoff)).build();
  }
}
