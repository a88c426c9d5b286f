package dev.regent.node.addon.pooler.pgbouncer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.pooler.polling.Endpoint;
import dev.regent.node.settings.ConnectionTimeouts;
import java.time.Duration;
import java.util.Set;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class RouteTest {
  private static final Endpoint FIRST = Endpoint.parse("10.0.0.1");
  private static final Endpoint SECOND = Endpoint.parse("10.0.0.2");
  private static final long NOW = 7;
  private static final ConnectionTimeouts NO_HOLD =
      new ConnectionTimeouts(Duration.ofSeconds(1), Duration.ZERO);

  private long now;
  private final Route begun = Route.begin(FIRST, at(NOW));

  /** Sets the clock and returns it. */
  private LongSupplier at(long time) {
    now = time;
    return () -> now;
  }

  @Test
  void clientsFollowTheMemberThatAdmitsThem() {
    Route route = begun.next(Set.of(SECOND), false, NO_HOLD, at(NOW));
    assertThat(route.server()).isEqualTo(SECOND);
    assertThat(route.paused()).isFalse();
  }

  /** Both members may appear to admit clients for a moment, because one answer is older. */
  @Test
  void clientsStayWhereTheyAreAdmitted() {
    assertThat(begun.next(Set.of(FIRST, SECOND), false, NO_HOLD, at(NOW)).server())
        .isEqualTo(FIRST);
  }

  @Test
  void clientsWaitTenSecondsAtMostWhileNoMemberAdmitsThem() {
    Route waiting =
        begun.next(Set.of(), false, NO_HOLD, at(NOW + Duration.ofSeconds(10).toNanos() - 1));
    assertThat(waiting.paused()).isTrue();
    Route late = waiting.next(Set.of(), false, NO_HOLD, at(NOW + Duration.ofSeconds(11).toNanos()));
    assertThat(late.paused()).isFalse();
    assertThat(
            late.next(Set.of(), false, NO_HOLD, at(NOW + Duration.ofSeconds(12).toNanos()))
                .paused())
        .isFalse();
  }

  @Test
  void clientsWaitThroughAnUpgradeAndThenBrieflyForATakeover() {
    long minute = Duration.ofMinutes(1).toNanos();
    Route upgrading = begun.next(Set.of(), true, NO_HOLD, at(NOW + minute));
    assertThat(upgrading.paused()).isTrue();
    assertThat(upgrading.next(Set.of(), false, NO_HOLD, at(NOW + minute + 1)).paused()).isTrue();
    assertThat(upgrading.next(Set.of(), false, NO_HOLD, at(NOW + 2 * minute)).paused()).isFalse();
    assertThat(upgrading.next(Set.of(SECOND), true, NO_HOLD, at(NOW + minute)).paused()).isFalse();
  }

  @Test
  void clientsWaitForTheLeaseAndTheHoldTimeIfThatIsLonger() {
    ConnectionTimeouts slow =
        new ConnectionTimeouts(Duration.ofSeconds(10), Duration.ofSeconds(10));
    long end = NOW + Duration.ofSeconds(20).toNanos();
    assertThat(begun.next(Set.of(), false, slow, at(end - 1)).paused()).isTrue();
    assertThat(begun.next(Set.of(), false, slow, at(end)).paused()).isFalse();
  }
}
