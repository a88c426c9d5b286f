package dev.regent.core.decision.state;

import dev.regent.core.values.FetchedWal;
import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What this member knows about whether its data directory was restored from a snapshot (S18). A
 * restored directory has the same copy id as before, so only a comparison with other members can
 * reveal the restore.
 *
 * @param passed whether the directory is known to hold all WAL that this member ever confirmed. It
 *     is false after the node starts, until the member has been primary or has caught up with a
 *     primary
 * @param restored whether this member is known to have gone back in time. It stays true after
 *     missing WAL has been fetched, because another member may have still more
 * @param contactAt when the first answer of any other member arrived before the check passed
 * @param reached the furthest position that the local WAL is known to have reached. In recovery it
 *     is always the end of a complete record
 * @param confirmed the position that {@code Effect.RecordConfirmed} stored when this member was
 *     last the primary. Every member that could have been elected next had the WAL up to that
 *     position
 * @param reports the answers that the other data members sent before the check passed
 * @param busy whether WAL is being fetched
 * @param retryAt the earliest time at which WAL is fetched again
 * @param newestTimeline the highest timeline that the last fetch of WAL found in any source
 * @param followed the promotion that the local WAL is taken to descend from
 */
@RecordBuilder
public record SnapshotCheck(
    boolean passed,
    boolean restored,
    Optional<Moment> contactAt,
    Position reached,
    Position confirmed,
    Map<MemberId, Report> reports,
    boolean busy,
    Optional<Moment> retryAt,
    int newestTimeline,
    Optional<PromotionRecord> followed)
    implements SnapshotCheckBuilder.With {
  static final SnapshotCheck NONE =
      SnapshotCheckBuilder.builder()
          .reached(Position.NONE)
          .confirmed(Position.NONE)
          .reports(Map.of())
          .build();

  /** A member counts as reachable for this long after its last answer. */
  private static final Duration CONTACT = Duration.ofSeconds(5);

  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

  /**
   * The answers of one member.
   *
   * @param since when the current series of answers began
   * @param at when the member last answered
   * @param expected whether the member is about to report the end of its WAL
   * @param end the last reported end of its WAL; it is kept when the member stops answering
   */
  public record Report(Moment since, Moment at, boolean expected, Optional<Position> end) {
    public boolean isRecent(Moment now) {
      return at.isNewerThan(CONTACT, now);
    }
  }

  public SnapshotCheck {
    reports = Map.copyOf(reports);
  }

  /** A change of the result also discards the evidence that has been collected. */
  @Override
  public SnapshotCheck withPassed(boolean next) {
    return next == passed
        ? this
        : SnapshotCheckBuilder.from(this)
            .passed(next)
            .restored(false)
            .contactAt(Optional.empty())
            .reports(Map.of())
            .build();
  }

  /** Notes that another member has answered. */
  public SnapshotCheck contacted(Moment now) {
    return contactAt.isPresent() ? this : withContactAt(Optional.of(now));
  }

  public boolean mayWork(Moment now) {
    return !busy && retryAt.filter(now::isBefore).isEmpty();
  }

  /**
   * Adds a data member's answer. Even an answer without a WAL position shows that the member is
   * running, so its position is expected to follow.
   */
  public SnapshotCheck answered(MemberId from, Answer answer, Moment now) {
    Optional<Report> before = Optional.ofNullable(reports.get(from));
    Moment since = before.filter(it -> it.isRecent(now)).map(Report::since).orElse(now);
    Optional<Position> end = before.flatMap(Report::end);
    Map<MemberId, Report> all = new HashMap<>(reports);
    if (answer instanceof Answer.Known known) {
      all.put(from, new Report(since, now, known.starting(), known.walEnd().or(() -> end)));
    } else if (end.isEmpty() && before.filter(it -> it.isRecent(now)).isEmpty()) {
      // Other answers, such as a late vote, carry no WAL position. They replace no report that is
      // recent or has a position, because this member would then wait for the position again.
      all.put(from, new Report(now, now, true, end));
    }
    return withReports(all);
  }

  /**
   * Updates the check from an event of the local PostgreSQL.
   *
   * @param source the end of the primary's WAL as of the previous poll
   */
  public SnapshotCheck learn(Event event, Optional<Position> source, Moment now) {
    if (event instanceof Event.ReplicationSeen(ReplicationView view)) {
      return seen(view, source);
    }
    if (event instanceof Event.DirectoryMade) {
      return NONE.withPassed(true);
    }
    if (event instanceof Event.Started(Position end, Position recorded)) {
      SnapshotCheck checked = withPassed(passed && !reached.lsn().isAfter(end.lsn()));
      return checked.withReached(end).withConfirmed(recorded).withBusy(false);
    }
    if (event instanceof Event.WalFetched(FetchedWal result)) {
      return resting(now).withReached(result.end()).withNewestTimeline(result.newestTimeline());
    }
    // A fetch that a start has superseded reports nothing.
    boolean failed =
        event instanceof Event.Failed(Event.Operation operation, String reason)
            && (operation == Event.Operation.FETCH_WAL
                || (busy && operation == Event.Operation.START));
    return failed ? resting(now) : this;
  }

  private SnapshotCheck resting(Moment now) {
    return withBusy(false).withRetryAt(Optional.of(now.plus(RETRY_DELAY)));
  }

  /**
   * Updates the check from a replication poll. The check passes once the standby has caught up with
   * the primary. Under load a standby never has the primary's very latest WAL, so it is enough to
   * reach the position that the primary had at the previous poll.
   */
  private SnapshotCheck seen(ReplicationView view, Optional<Position> source) {
    Lsn whole = view.inRecovery() ? view.replayed() : view.lsn();
    boolean caughtUp =
        view.receiving()
            && view.sourceEnd().isAfter(Lsn.ZERO)
            && (!view.sourceEnd().isAfter(view.lsn())
                || source
                    .filter(it -> it.timeline() == view.timeline())
                    .filter(it -> !it.lsn().isAfter(view.lsn()))
                    .isPresent());
    SnapshotCheck next = withPassed(passed || caughtUp);
    return whole.isAfter(reached.lsn())
        ? next.withReached(new Position(view.timeline(), whole))
        : next;
  }
}
