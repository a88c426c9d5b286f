package dev.regent.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.values.Lsn;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The primary is polled every 100 ms, and replay may lag for 500 ms. */
class ReplayLagTest {
  private final ReplayLag lag = new ReplayLag();
  private ReplayLag.Commits commits = new ReplayLag.Commits(Set.of("s"), false);
  private boolean isLocal = true;
  private long now;
  private long flushed = 1000;
  private long replayed = 1000;

  @Test
  void aStandbyThatKeepsUpIsAwaitedUntilItHasReplayed() {
    flushed += 50;
    assertThat(confirmedAfter(100, 100, 100)).isEqualTo(replayed);
    assertThat(lag.isTooSlow()).isFalse();
  }

  @Test
  void slowReplayStopsCountingBeforeTheStandbyWouldBeDropped() {
    assertThat(confirmedAfter(5, 100, 1)).isEqualTo(replayed);
    assertThat(confirmedAfter(1, 100, 1)).isEqualTo(flushed);
    assertThat(lag.isTooSlow()).isTrue();
  }

  @Test
  void commitsWaitForReplayAgainTenSecondsAfterItHasCaughtUp() {
    confirmedAfter(10, 100, 1);
    replayed = flushed;
    confirmedAfter(99, 100, 100);
    assertThat(lag.isTooSlow()).isTrue();
    confirmedAfter(1, 100, 100);
    assertThat(lag.isTooSlow()).isFalse();
  }

  @Test
  void pausedReplayStillRemovesTheStandby() {
    assertThat(confirmedAfter(100, 100, 0)).isEqualTo(replayed);
    assertThat(lag.isTooSlow()).isFalse();
  }

  @Test
  void aCommitThatBeganAtTheFormerLevelDoesNotWaitForStoppedReplay() {
    confirmedAfter(10, 100, 1);
    assertThat(confirmedAfter(10, 100, 0)).isEqualTo(flushed);
    commits = new ReplayLag.Commits(Set.of("s"), true);
    assertThat(confirmedAfter(1, 100, 0)).isEqualTo(replayed);
  }

  @Test
  void aStandbyThatIsNotSynchronousGetsLongerToCatchUpAndCanThenJoin() {
    commits = new ReplayLag.Commits(Set.of(), false);
    assertThat(confirmedAfter(50, 100, 1)).isEqualTo(replayed);
    assertThat(confirmedAfter(1, 100, 1)).isEqualTo(flushed);
  }

  @Test
  void aStandbyInAnotherSiteDoesNotChangeTheLevel() {
    commits = new ReplayLag.Commits(Set.of(), false);
    isLocal = false;
    confirmedAfter(100, 100, 1);
    assertThat(lag.isTooSlow()).isFalse();
  }

  /** Advances both positions before each poll, and returns the position that counts at the end. */
  private long confirmedAfter(int polls, long flushes, long replays) {
    Lsn confirmed = Lsn.ZERO;
    for (int poll = 0; poll < polls; poll++) {
      now += Duration.ofMillis(100).toNanos();
      flushed += flushes;
      replayed += replays;
      ReplicationView.Standby standby =
          new ReplicationView.Standby(
              "s", "streaming", new Lsn(replayed), new Lsn(flushed), new Lsn(replayed));
      ReplicationView view =
          new ReplicationView(
              false, 1, new Lsn(flushed), List.of(standby), false, Lsn.ZERO, Lsn.ZERO);
      confirmed =
          lag.recordPoll(view, commits, name -> isLocal, Duration.ofMillis(500), now)
              .standbys()
              .getFirst()
              .confirmed();
    }
    return confirmed.bytesAfter(Lsn.ZERO);
  }
}
