package dev.regent.node.instance.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.values.Lsn;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class DataAgeTest {
  private final DataAge age = new DataAge(0);

  /** Adds a poll at this second, and returns the age in seconds. */
  private long poll(int second, long primary, long replayed) {
    long now = Duration.ofSeconds(second).toNanos();
    Lsn end = new Lsn(primary);
    age.seen(new ReplicationView(true, 1, end, List.of(), true, end, new Lsn(replayed)), now);
    return age.at(now).toSeconds();
  }

  @Test
  void aStandbyThatIsStillCatchingUpHasOldData() {
    assertThat(poll(1, 900, 100)).isGreaterThan(3600);
    assertThat(poll(30, 950, 900)).isEqualTo(29);
    assertThat(poll(31, 960, 960)).isZero();
  }

  @Test
  void aStreamThatIsSilentMakesTheDataOlder() {
    assertThat(poll(1, 100, 100)).isZero();
    assertThat(poll(12, 100, 100)).isEqualTo(11);
  }

  @Test
  void aNewPrimaryWithLessWalIsFollowed() {
    poll(1, 900, 100);
    assertThat(poll(2, 500, 500)).isZero();
  }
}
