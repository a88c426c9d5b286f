package dev.regent.core.decision.state;

import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The primary's view of its standbys over time: which ones keep up, which ones are disconnected,
 * and which ones may rejoin the in-sync set.
 *
 * @param standbys the progress of each standby that this primary has seen, keyed by its data
 *     directory
 * @param leaving members that asked to leave the in-sync set, and when
 * @param lsn the end of the primary's own WAL at the last poll
 * @param polledAt the time of the last poll
 */
@RecordBuilder
public record Standbys(
    Map<Copy, StandbyProgress> standbys, Map<MemberId, Moment> leaving, Lsn lsn, Moment polledAt)
    implements StandbysBuilder.With {

  /**
   * With synchronous commits, a standby may join the in-sync set if it lags by at most this factor
   * times {@code Rules.Commits.maximumLag}. A larger lag is acceptable here, because the standby
   * catches up as soon as commits wait for it.
   */
  private static final long JOIN_FACTOR = 16;

  /**
   * A request to leave the in-sync set expires after this time, so that a standby that is still
   * streaming can rejoin.
   */
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(5);

  public Standbys {
    standbys = Map.copyOf(standbys);
    leaving = Map.copyOf(leaving);
  }

  /**
   * Returns the initial state for a new primary, whose in-sync standbys have not connected yet.
   * Each standby has {@code Rules.Timing.dropAfter} to connect, which is as long as a commit may
   * wait for it.
   */
  public static Standbys expecting(List<Copy> copies, Rules rules, Moment now) {
    Rules.Timing timing = rules.timing();
    Moment seen = now.plus(timing.dropAfter().minus(timing.goneAfter()));
    Map<Copy, StandbyProgress> expected = new HashMap<>();
    copies.forEach(copy -> expected.put(copy, StandbyProgress.unseen(seen, Lsn.ZERO, now)));
    return new Standbys(expected, Map.of(), Lsn.ZERO, now);
  }

  /**
   * Adds what {@code pg_stat_replication} shows.
   *
   * @param answering the members that answer heartbeats
   */
  public Standbys seen(ReplicationView view, Set<MemberId> answering, Rules rules, Moment now) {
    Map<Copy, StandbyProgress> next = new HashMap<>();
    standbys.forEach((copy, standby) -> next.put(copy, standby.gone(now)));
    Lsn at = view.lsn();
    Map<MemberId, Moment> stillLeaving = new HashMap<>();
    for (ReplicationView.Standby session : view.standbys()) {
      Copy copy = copyOf(session.applicationName(), rules).orElse(null);
      if (copy == null) {
        continue;
      }
      // A standby in another site may delay its replay, so its progress is measured by the WAL that
      // it has flushed.
      ReplicationView.Standby seen =
          rules.isRemote(copy.member()) ? session.confirmingReceipt() : session;
      StandbyProgress before = standbys.getOrDefault(copy, StandbyProgress.unseen(now, at, now));
      next.put(copy, before.seen(seen, at, answering.contains(copy.member()), now));
      Moment since = leaving.get(copy.member());
      if (since != null && since.isNewerThan(LEAVE_TIMEOUT, now)) {
        stillLeaving.put(copy.member(), since);
      }
    }
    return new Standbys(next, stillLeaving, at, now);
  }

  public Standbys leaving(MemberId member, Moment now) {
    Map<MemberId, Moment> all = new HashMap<>(leaving);
    all.put(member, now);
    return withLeaving(all);
  }

  /** Restarts the deadlines of these copies, because commits begin to wait for them now. */
  public Standbys restartDeadlines(List<Copy> copies, Lsn target, Moment now) {
    Map<Copy, StandbyProgress> next = new HashMap<>(standbys);
    copies.forEach(
        copy ->
            next.computeIfPresent(copy, (same, standby) -> standby.restartDeadlines(target, now)));
    return withStandbys(next);
  }

  public Standbys dropped(Copy copy, Moment now) {
    Map<Copy, StandbyProgress> next = new HashMap<>(standbys);
    next.computeIfPresent(copy, (same, standby) -> standby.dropped(now));
    return withStandbys(next);
  }

  public boolean streams(Copy copy) {
    StandbyProgress it = standbys.get(copy);
    return it != null && it.streaming();
  }

  /** The data directory with which this member is streaming; empty if it is not streaming. */
  public Optional<Copy> streaming(MemberId member) {
    return standbys.keySet().stream()
        .filter(copy -> copy.member().equals(member) && streams(copy))
        .findFirst();
  }

  /** Whether the standby is streaming and, at the last poll, had confirmed its target LSN. */
  public boolean keepsUp(Copy copy) {
    StandbyProgress it = standbys.get(copy);
    return it != null && it.streaming() && it.lateSince().isEmpty();
  }

  /** The LSN up to which the standby has confirmed WAL; zero if it never connected. */
  public Lsn confirmed(Copy copy) {
    StandbyProgress it = standbys.get(copy);
    return it == null ? Lsn.ZERO : it.confirmed();
  }

  /** The LSN up to which the standby has replayed WAL; zero if it never connected. */
  public Lsn replayed(Copy copy) {
    StandbyProgress it = standbys.get(copy);
    return it == null ? Lsn.ZERO : it.replayed();
  }

  /** How many bytes of WAL the standby has yet to replay; the whole WAL if it never connected. */
  public long unreplayed(Copy copy) {
    return lsn.bytesAfter(replayed(copy));
  }

  /** How many of these copies have confirmed WAL up to this LSN. */
  public long confirmedPast(List<Copy> copies, Lsn position) {
    return copies.stream()
        .filter(it -> standbys.containsKey(it) && !position.isAfter(confirmed(it)))
        .count();
  }

  /**
   * Since when commits have been waiting for this standby; empty unless that is longer than {@code
   * Rules.Timing.dropAfter}.
   */
  public Optional<Moment> delaysCommitsSince(Copy copy, Rules rules) {
    return Optional.ofNullable(standbys.get(copy))
        .filter(it -> it.streaming() && it.isLate(rules.timing().dropAfter(), polledAt))
        .flatMap(StandbyProgress::delaysSince);
  }

  /** Why a copy has to leave the in-sync set; empty if it may stay. */
  public Optional<String> fault(Copy copy, Rules rules) {
    StandbyProgress it = standbys.get(copy);
    Rules.Timing timing = rules.timing();
    if (leaving.containsKey(copy.member())) {
      return Optional.of("it is about to stop, or its disk is full");
    }
    if (rules.isLeaving(copy.member())) {
      return Optional.of("it is being removed");
    }
    if (rules.isRemote(copy.member())) {
      return Optional.of("it is in another site than the primary");
    }
    if (!rules.promotable().contains(copy.member())) {
      return Optional.of("it is configured with nofailover or nosync");
    }
    if (it == null) {
      return Optional.of("it never connected to this primary");
    }
    if (!it.streaming() && streaming(copy.member()).isPresent()) {
      return Optional.of("its data directory was replaced");
    }
    if (!it.streaming() && it.seenAt().isOlderThan(timing.goneAfter(), polledAt)) {
      return Optional.of("its replication connection is gone");
    }
    if (rules.commits().asynchronous()
        ? it.isLate(timing.dropAfter(), polledAt)
        : it.hasStalled(timing, polledAt)) {
      return Optional.of(
          "it has not confirmed %s in time, because it has not %s that WAL"
              .formatted(it.target(), it.target().isAfter(it.flushed()) ? "flushed" : "replayed"));
    }
    if (it.isTooSlow(timing, polledAt)) {
      return Optional.of(
          "it is %d bytes behind, and has kept commits waiting for more than %d ms"
              .formatted(lsn.bytesAfter(it.confirmed()), timing.dropSlowAfter().toMillis()));
    }
    if (rules.commits().asynchronous()
        && lsn.bytesAfter(it.confirmed()) > rules.commits().maximumLag()) {
      return Optional.of("it lags by " + lsn.bytesAfter(it.confirmed()) + " bytes");
    }
    return Optional.empty();
  }

  /**
   * The standbys that should be in the in-sync set: its current standbys that have no {@code
   * fault}, and other standbys that are fit to join.
   */
  public List<Copy> wanted(InSyncSet inSync, Rules rules, Moment now) {
    return standbys.entrySet().stream()
        .filter(
            it ->
                inSync.contains(it.getKey())
                    ? fault(it.getKey(), rules).isEmpty()
                    : isFitToJoin(it.getKey(), it.getValue(), rules, now))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  /**
   * Whether a standby may join the in-sync set. A standby that was removed for not confirming an
   * LSN must confirm that LSN first, or it would be removed again at once.
   */
  private boolean isFitToJoin(Copy copy, StandbyProgress it, Rules rules, Moment now) {
    return it.streaming()
        && !it.isLate(rules.timing().dropAfter(), polledAt)
        && rules.promotable().contains(copy.member())
        && !now.isBefore(it.outUntil())
        && !leaving.containsKey(copy.member())
        && lsn.bytesAfter(it.confirmed()) <= lagToJoin(rules.commits());
  }

  private static long lagToJoin(Rules.Commits commits) {
    return commits.asynchronous() ? commits.maximumLag() : JOIN_FACTOR * commits.maximumLag();
  }

  private static Optional<Copy> copyOf(String applicationName, Rules rules) {
    return rules.data().stream()
        .filter(member -> !member.equals(rules.me()))
        .flatMap(member -> Copy.named(applicationName, member).stream())
        .findFirst();
  }
}
