package dev.regent.node.core.decision.state;

import dev.regent.node.core.values.ReplicationView;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What this member knows about whether its data directory has gone back in time (S16). A snapshot
 * keeps the copy id, so only a comparison with other members can reveal a restore.
 *
 * @param passed whether the directory is known to hold everything that it ever confirmed. That is
 *     unknown after a start of the node, until the member has been primary or has caught up with
 *     one
 * @param reached the furthest position that the local WAL is known to have reached. In recovery it
 *     is always the end of a complete record
 * @param confirmed the position that every possible successor had when this copy was last primary
 * @param reports what the other data members have said while the check had not passed
 * @param busy whether WAL is being fetched or saved
 * @param retryAt the earliest time at which WAL is fetched or saved again
 * @param saved the end of the local WAL when it was last saved
 */
@RecordBuilder
public record SnapshotCheck(
    boolean passed,
    Position reached,
    Position confirmed,
    Map<MemberId, Report> reports,
    boolean busy,
    Optional<Moment> retryAt,
    Optional<Position> saved) {
  static final SnapshotCheck NONE =
      new SnapshotCheck(
          false, Position.NONE, Position.NONE, Map.of(), false, Optional.empty(), Optional.empty());

  /** A member counts as reachable for this long after its last answer. */
  private static final Duration CONTACT = Duration.ofSeconds(2);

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

  public SnapshotCheck withPassed(boolean next) {
    return next == passed
        ? this
        : SnapshotCheckBuilder.from(this).passed(next).reports(Map.of()).build();
  }

  /** Notes that WAL is being fetched or, if a position is given, saved up to that position. */
  public SnapshotCheck working(Optional<Position> saving) {
    return SnapshotCheckBuilder.from(this).busy(true).saved(saving).build();
  }

  public boolean mayWork(Moment now) {
    return !busy && retryAt.filter(now::isBefore).isEmpty();
  }

  /** Adds a data member's answer. Any answer shows that the member is worth asking for its WAL. */
  public SnapshotCheck answered(MemberId from, Answer answer, Moment now) {
    Optional<Report> before = Optional.ofNullable(reports.get(from));
    Optional<Report> recent = before.filter(it -> it.isRecent(now));
    Moment since = recent.map(Report::since).orElse(now);
    Optional<Position> end = before.flatMap(Report::end);
    Map<MemberId, Report> all = new HashMap<>(reports);
    all.put(
        from,
        answer instanceof Answer.Known known
            ? new Report(since, now, known.starting(), known.walEnd().or(() -> end))
            : before
                // A slow vote must not make the candidate wait for a position that it already has.
                .filter(it -> it.isRecent(now) || it.end().isPresent())
                .orElse(new Report(now, now, true, end)));
    return SnapshotCheckBuilder.from(this).reports(all).build();
  }

  /**
   * Adds what an event of the local PostgreSQL shows.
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
      return SnapshotCheckBuilder.from(checked)
          .reached(end)
          .confirmed(recorded)
          .busy(false)
          .build();
    }
    if (event instanceof Event.WalFetched(Position end)) {
      return SnapshotCheckBuilder.from(resting(now)).reached(end).build();
    }
    if (event instanceof Event.WalSaved) {
      return SnapshotCheckBuilder.from(this).busy(false).build();
    }
    boolean failed =
        event instanceof Event.Failed(Event.Operation operation, String reason)
            && (operation == Event.Operation.FETCH_WAL || operation == Event.Operation.SAVE_WAL);
    return failed ? resting(now) : this;
  }

  private SnapshotCheck resting(Moment now) {
    return SnapshotCheckBuilder.from(this)
        .busy(false)
        .saved(Optional.empty())
        .retryAt(Optional.of(now.plus(RETRY_DELAY)))
        .build();
  }

  /**
   * Under load a standby never has the primary's very last WAL, so the previous poll counts too.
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
        ? SnapshotCheckBuilder.from(next).reached(new Position(view.timeline(), whole)).build()
        : next;
  }
}
