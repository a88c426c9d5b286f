package dev.regent.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the lease is renewed when the calls to the firewall are slow. */
class NftablesFenceTest {
  private static final Duration LEASE = Duration.ofMillis(900);
  private static final Duration HEARTBEAT = Duration.ofMillis(250);

  private final SlowFirewall firewall = new SlowFirewall();
  private Set<OrphanedSockets.Connection> orphans = Set.of();
  private final Fence fence =
      new NftablesFence(
          firewall::apply,
          () -> firewall.now,
          new Ruleset(5432, 0),
          () -> orphans,
          List.of(),
          LEASE);
  private int cuts;

  /** A firewall whose calls take the given times. The last time repeats. */
  private static final class SlowFirewall {
    private static final Pattern TIMEOUT = Pattern.compile("lease \\{ 5432 timeout (\\d+)ms");

    private final Deque<Long> durations = new ArrayDeque<>(List.of(0L));
    private long now = 1_000_000_000_000L;
    private long openUntil;
    private int closings;
    private int unansweredCalls;
    private final List<String> batches = new ArrayList<>();

    Nft.Outcome apply(Supplier<String> batch) {
      String orders = batch.get();
      batches.add(orders);
      if (unansweredCalls > 0) {
        unansweredCalls--;
        return new Nft.Outcome(false, "nft has not answered within 2 s", true);
      }
      long millis = durations.size() > 1 ? durations.remove() : durations.element();
      now += Duration.ofMillis(millis).toNanos();
      if (orders.contains("delete element inet regent_5432 lease") && now >= openUntil) {
        return new Nft.Outcome(false, "Error: no such element");
      }
      if (orders.contains("flush set inet regent_5432 lease")) {
        closings++;
        openUntil = 0;
      }
      Matcher timeout = TIMEOUT.matcher(orders);
      if (timeout.find()) {
        openUntil = now + Duration.ofMillis(Long.parseLong(timeout.group(1))).toNanos();
      }
      return new Nft.Outcome(true, "");
    }

    void takes(String millis) {
      durations.clear();
      Stream.of(millis.split(" ", -1)).map(Long::valueOf).forEach(durations::add);
    }
  }

  @BeforeEach
  void isClosedAtFirst() {
    fence.onCut(() -> cuts++);
    fence.close().toCompletableFuture().join();
    firewall.closings = 0;
  }

  private boolean renewed() {
    return renewed(firewall.now);
  }

  private boolean renewed(long heartbeat) {
    long until = heartbeat + LEASE.toNanos();
    boolean open = fence.open(until).toCompletableFuture().join();
    assertThat(firewall.openUntil).as("S10: the lease's end").isLessThanOrEqualTo(until);
    return open;
  }

  /** S10: some kernels never remove an element whose timeout is below one tick. */
  @ParameterizedTest
  @CsvSource({"1", "3", "9"})
  void aTimeoutOfAFewMillisecondsCountsAsExpired(long millis) {
    long left = Duration.ofMillis(millis).toNanos();
    long margin = Duration.ofMillis(50).toNanos();

    assertThat(fence.open(firewall.now + margin + left).toCompletableFuture().join()).isFalse();
    fence.hold(firewall.now + left).toCompletableFuture().join();

    assertThat(firewall.batches).noneMatch(batch -> batch.contains("timeout"));
  }

  @ParameterizedTest(name = "calls of {0} ms")
  @CsvSource({
    "1",
    "60",
    "130",
    "60 60 60 60 60 60 60 60 60 1",
    "20 150 70 180 10 120 30",
    "20 200 70 260 10 140 30"
  })
  void s10SlowCallsAloneCutNoSession(String millis) {
    assertThat(renewed()).isTrue();
    firewall.takes(millis);
    long last = firewall.now;
    for (int renewal = 0; renewal < 50; renewal++) {
      firewall.now = Math.max(firewall.now, last + HEARTBEAT.toNanos());
      // A later renewal replaces one that is waiting.
      while (last + HEARTBEAT.toNanos() <= firewall.now) {
        last += HEARTBEAT.toNanos();
      }
      assertThat(firewall.openUntil).as("renewal %d", renewal).isGreaterThan(firewall.now);
      assertThat(renewed(last)).isTrue();
    }
    assertThat(firewall.closings).isZero();
    assertThat(cuts).isZero();
  }

  @Test
  void s10CallsThatOutlastTheLeaseLeaveNothingOpen() {
    assertThat(renewed()).isTrue();
    firewall.takes("500");
    assertThat(renewed()).isFalse();
    assertThat(firewall.openUntil).isLessThanOrEqualTo(firewall.now);
  }

  @Test
  void s10OrphanedSocketsAreResetBeforeReadersAreAdmittedAndUntilTheyAreClosed() {
    assertThat(renewed()).isTrue();
    fence.close().toCompletableFuture().join();
    orphans = Set.of(new OrphanedSockets.Connection("10.0.0.1", "10.0.0.9", 40000));
    firewall.batches.clear();

    fence.readers(true).toCompletableFuture().join();
    assertThat(firewall.batches).hasSize(2);
    assertThat(firewall.batches.getFirst()).contains("orphans4 { 10.0.0.1 . 10.0.0.9 . 40000 }");

    fence.verify().toCompletableFuture().join();
    assertThat(firewall.batches.getLast()).doesNotContain("orphans4");

    orphans = Set.of(new OrphanedSockets.Connection("10.0.0.1", "10.0.0.9", 40001));
    fence.verify().toCompletableFuture().join();
    assertThat(firewall.batches.getLast()).contains("orphans4").doesNotContain("add element");
  }

  @Test
  void anOwnedTableIsListedAgainOnlyAfterItsOwnerHasChanged() {
    AtomicLong owner = new AtomicLong(1);
    NftablesFence.Firewall owned =
        new NftablesFence.Firewall() {
          @Override
          public Nft.Outcome apply(Supplier<String> batch) {
            return firewall.apply(batch);
          }

          @Override
          public long processId() {
            return owner.get();
          }
        };
    Fence checked =
        new NftablesFence(owned, () -> 0, new Ruleset(5432, 0), Set::of, List.of(), LEASE);
    checked.install().thenCompose(done -> checked.verify()).toCompletableFuture().join();
    firewall.batches.clear();

    for (int check = 0; check < 20; check++) {
      assertThat(checked.verify().toCompletableFuture()).isCompletedWithValue(true);
    }
    assertThat(firewall.batches).isEmpty();

    owner.set(2);
    checked.verify().toCompletableFuture().join();
    assertThat(firewall.batches).singleElement().asString().startsWith("list table");
  }

  @Test
  void anUnansweredCheckDoesNotEndSessions() {
    fence.install().toCompletableFuture().join();
    assertThat(renewed()).isTrue();
    firewall.batches.clear();
    firewall.unansweredCalls = 1;

    assertThat(fence.verify().toCompletableFuture().join()).isTrue();

    assertThat(firewall.batches).allMatch(batch -> batch.startsWith("list table"));
  }

  @Test
  void anUnansweredInstallationDoesNotFallBackToWeakerRules() {
    firewall.unansweredCalls = 2;

    fence.install().toCompletableFuture().join();

    assertThat(fence.isRemovable()).isFalse();
    assertThat(fence.portTo(5432)).as("addresses are translated").isNotEqualTo(5432);
  }

  /** Otherwise neither the log nor the history would show why the sessions ended. */
  @Test
  void aBriefCutOfClientAccessIsReported() {
    assertThat(renewed()).isTrue();
    assertThat(cuts).isZero();
    firewall.now += LEASE.toNanos();
    assertThat(renewed()).isTrue();
    assertThat(cuts).isOne();
  }
}
