package dev.regent.core.replication;

import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.values.Lsn;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Determines, under {@code remote_apply}, whether the standbys replay WAL too slowly for commits to
 * wait for it. A standby that has flushed a commit already protects it, so it is better to wait
 * only for the flush than to lose the last electable standby. Not thread-safe.
 */
public final class ReplayLag {
  /** How long replay must keep up before commits wait for it again. */
  private static final Duration RECOVERY_PERIOD = Duration.ofSeconds(10);

  /**
   * While no standby is synchronous, replay must lag for this many times longer. No commit waits
   * then, and a standby that has just started usually catches up.
   */
  private static final int JOIN_FACTOR = 10;

  /**
   * What commits wait for.
   *
   * @param synchronous the application names of the synchronous standbys
   * @param hasOldWaiters whether a commit may be waiting whose statement began before the last
   *     reload. Such a commit keeps the level that was in effect then
   */
  public record Commits(Set<String> synchronous, boolean hasOldWaiters) {}

  /**
   * The replay of one standby. Times are values of {@link System#nanoTime}.
   *
   * @param target the WAL that the standby had flushed at {@code since}, and has not replayed yet
   * @param advancedAt when {@code replayed} last changed
   */
  private record Replay(Lsn target, long since, Lsn replayed, long advancedAt) {
    static Replay begin(ReplicationView.Standby standby, long now) {
      return new Replay(standby.flushed(), now, standby.confirmed(), now);
    }

    Replay seen(ReplicationView.Standby standby, long now) {
      Lsn position = standby.confirmed();
      if (target.isAfter(position)) {
        return new Replay(target, since, position, position.isAfter(replayed) ? now : advancedAt);
      }
      return begin(standby, now);
    }

    /** Replay that is paused does not count as slow, because it would delay a promotion forever. */
    boolean isSlow(long limit, long now) {
      return now - since >= limit && advancedAt != since;
    }
  }

  private Map<String, Replay> replays = Map.of();
  private boolean isTooSlow;
  private long laggedAt;

  /** Whether commits should wait only until a standby has flushed them. */
  public boolean isTooSlow() {
    return isTooSlow;
  }

  /** Forgets all standbys, because the server is not a primary under {@code remote_apply}. */
  public void reset() {
    replays = Map.of();
    isTooSlow = false;
  }

  /**
   * Records a poll of the primary, and returns the view with the positions that commits now wait
   * for.
   *
   * @param view a view in which each standby's confirmed position is the replayed one
   * @param isLocal whether an application name belongs to a member in the primary's site
   * @param patience how long replay may lag behind the flush
   * @param now the current {@link System#nanoTime}
   */
  public ReplicationView recordPoll(
      ReplicationView view,
      Commits commits,
      Predicate<String> isLocal,
      Duration patience,
      long now) {
    Map<String, Replay> next = new HashMap<>();
    for (ReplicationView.Standby standby : view.standbys()) {
      String name = standby.applicationName();
      if (standby.isStreaming() && isLocal.test(name)) {
        Replay before = replays.get(name);
        next.put(name, before == null ? Replay.begin(standby, now) : before.seen(standby, now));
      }
    }
    replays = next;
    long limit = patience.toNanos();
    update(commits.synchronous(), limit, now);
    return isTooSlow
        ? view.withStandbys(
            view.standbys().stream()
                .map(it -> blocksCommits(it, commits, limit, now) ? it : it.confirmingReceipt())
                .toList())
        : view;
  }

  private void update(Set<String> synchronous, long limit, long now) {
    List<Replay> relevant =
        replays.entrySet().stream()
            .filter(it -> synchronous.isEmpty() || synchronous.contains(it.getKey()))
            .map(Map.Entry::getValue)
            .toList();
    long entryLimit = synchronous.isEmpty() ? JOIN_FACTOR * limit : limit;
    Predicate<Replay> isLagging =
        isTooSlow ? it -> now - it.since() >= limit / 2 : it -> it.isSlow(entryLimit, now);
    boolean lags = !relevant.isEmpty() && relevant.stream().allMatch(isLagging);
    if (lags) {
      laggedAt = now;
    }
    isTooSlow = lags || (isTooSlow && now - laggedAt < RECOVERY_PERIOD.toNanos());
  }

  /**
   * Whether the standby's replay has stopped while a commit still waits for it. Only the standby's
   * removal from the in-sync set can end that wait, so its replayed position must count.
   */
  private boolean blocksCommits(
      ReplicationView.Standby standby, Commits commits, long limit, long now) {
    Replay replay = replays.get(standby.applicationName());
    return replay != null
        && commits.hasOldWaiters()
        && commits.synchronous().contains(standby.applicationName())
        && now - replay.advancedAt() >= limit;
  }
}
