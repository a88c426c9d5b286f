package dev.regent.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.runtime.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the order of the fence's calls, with a fake guard, a fake PostgreSQL and a manual clock.
 */
class ProcessFenceTest {
  private static final Duration LEASE = Duration.ofSeconds(1);
  private static final long SECOND = LEASE.toNanos();

  /** All that the fence did, in order. */
  private final List<String> deeds = new CopyOnWriteArrayList<>();

  private final PlayedServer server = new PlayedServer();
  private final PlayedTime time = new PlayedTime();
  private final List<PlayedGuard> guards = new ArrayList<>();
  private final ProcessFence fence = new ProcessFence(server, this::startGuard, LEASE, time);

  @BeforeEach
  void installs() {
    done(fence.install());
    deeds.clear();
  }

  /** S10: no client is admitted before the guard holds the lease, which it ends slightly early. */
  @Test
  void guardHasTheLeaseBeforeAnyClientIsAdmitted() {
    assertThat(done(fence.open(SECOND))).isTrue();
    assertThat(deeds).containsExactly("lease 900", "admit");
  }

  @Test
  void onlyTheGuardsAnswerRulesOutASuspension() {
    assertThat(done(fence.mayHaveSuspendedSince(0))).isFalse();
    guards.getFirst().dead = true;
    assertThat(done(fence.mayHaveSuspendedSince(0))).isTrue();
  }

  @Test
  void anExpiredLeaseAdmitsNoClients() {
    guards.getFirst().over = true;
    assertThat(done(fence.open(SECOND))).isFalse();
    assertThat(deeds).containsExactly("lease 900 is over");
  }

  @Test
  void clientsAreBlockedAgainIfAdmittingThemOutlastedTheLease() {
    server.onAdmit = () -> time.now = SECOND;
    assertThat(done(fence.open(SECOND))).isFalse();
    assertThat(deeds).containsExactly("lease 900", "admit", "shut", "release");
  }

  @Test
  void guardIsReleasedOnlyAfterClientsAreBlocked() {
    done(fence.open(SECOND));
    deeds.clear();
    done(fence.close());
    assertThat(deeds).containsExactly("shut", "release");
  }

  @Test
  void guardKeepsTheLeaseWhereAccessCannotBeBlocked() {
    done(fence.open(SECOND));
    deeds.clear();
    server.sticks = true;
    assertThatThrownBy(() -> done(fence.close())).hasMessageContaining("it sticks");
    assertThat(deeds).containsExactly("shut");
  }

  /** An expired lease closes connections but does not crash the server. */
  @Test
  void anUnrenewedLeaseBlocksClientsBeforeTheGuardKillsPostgres() {
    done(fence.open(SECOND));
    deeds.clear();
    assertThat(time.alarms).containsExactly(SECOND - 2 * SECOND / 5);
    done(fence.blockBeforeEnd(SECOND));
    assertThat(deeds).containsExactly("shut", "release");
  }

  @Test
  void aPausedNodeWaitsOnceForARenewalBeforeItEndsSessions() throws Exception {
    done(fence.open(SECOND));
    deeds.clear();
    time.now = 3 * SECOND / 4;

    time.lastAlarm.run();
    done(fence.verify());
    assertThat(deeds).doesNotContain("shut");
    assertThat(time.alarms).endsWith(4 * SECOND / 5);

    time.lastAlarm.run();
    awaitRelease();
    assertThat(deeds).containsSequence("shut", "release");
  }

  @Test
  void aNodeThatResumesShortlyBeforeTheGuardActsBlocksClientsAtOnce() throws Exception {
    done(fence.open(SECOND));
    time.now = 17 * SECOND / 20;

    time.lastAlarm.run();

    awaitRelease();
    assertThat(deeds).containsSequence("shut", "release");
  }

  @Test
  void aPunctualAlarmBlocksClientsAtOnce() throws Exception {
    done(fence.open(SECOND));
    time.now = time.alarms.getLast();

    time.lastAlarm.run();

    awaitRelease();
    assertThat(deeds).containsSequence("shut", "release");
  }

  /** An alarm only submits the block. No later alarm runs, so a postponed block fails here. */
  private void awaitRelease() throws Exception {
    assertThat(
            Deadline.after(Duration.ofMinutes(1))
                .await(Duration.ofMillis(1), () -> deeds.contains("release")))
        .isTrue();
  }

  @Test
  void marginOfALongLeaseIsBounded() {
    ProcessFence slow = new ProcessFence(server, this::startGuard, Duration.ofSeconds(10), time);
    done(slow.install());
    done(slow.open(10 * SECOND));
    assertThat(time.alarms).containsExactly(10 * SECOND - 400_000_000);
  }

  @Test
  void renewedLeaseDoesNotLapse() {
    done(fence.open(SECOND));
    done(fence.open(2 * SECOND));
    deeds.clear();
    done(fence.blockBeforeEnd(SECOND));
    assertThat(deeds).isEmpty();
    done(fence.blockBeforeEnd(2 * SECOND));
    assertThat(deeds).containsExactly("shut", "release");
  }

  @Test
  void aRenewalWhileClientsAreBeingBlockedAdmitsThemAgainWithoutAKill() throws Exception {
    done(fence.open(SECOND));
    assertThat(server.entered.take()).isEqualTo("admit");
    assertThat(guards.getFirst().leases.take()).isEqualTo(900);
    deeds.clear();
    server.hold();
    CompletionStage<Void> lapse = fence.blockBeforeEnd(SECOND);
    assertThat(server.entered.take()).isEqualTo("shut");
    CompletionStage<Boolean> renewal = fence.open(2 * SECOND);
    assertThat(guards.getFirst().leases.take()).as("out of turn").isEqualTo(1900);
    server.let();
    done(lapse);
    assertThat(done(renewal)).isTrue();
    assertThat(deeds).containsExactly("shut", "lease 1900", "release", "lease 1900", "admit");
  }

  /** After a brief pause of all processes, sessions and PostgreSQL survive if a lease follows. */
  @Test
  void theFenceLeavesASuspendedPostgresToTheGuard() {
    done(fence.open(SECOND));
    deeds.clear();
    guards.getFirst().suspends = true;
    time.now = SECOND;
    done(fence.blockBeforeEnd(SECOND));
    done(fence.close());
    assertThat(deeds).isEmpty();
    assertThat(done(fence.open(2 * SECOND))).isTrue();
    assertThat(deeds).containsExactly("lease 1900", "admit");
  }

  @Test
  void aLapseWhileClientsAreBeingAdmittedBlocksThem() throws Exception {
    server.hold();
    CompletionStage<Boolean> opening = fence.open(SECOND);
    assertThat(server.entered.take()).isEqualTo("admit");
    CompletionStage<Void> lapse = fence.blockBeforeEnd(SECOND);
    server.let();
    done(opening);
    done(lapse);
    assertThat(deeds).containsExactly("lease 900", "admit", "shut", "release");
  }

  /** S9: read-only clients are admitted separately, without a lease or a guard. */
  @Test
  void readersPassWithoutALease() {
    done(fence.readers(true));
    done(fence.readers(false));
    assertThat(deeds).containsExactly("admit", "shut");
  }

  @Test
  void accessStaysOpenWhileThereIsALeaseOrReadersAreAdmitted() {
    done(fence.readers(true));
    done(fence.open(SECOND));
    deeds.clear();
    done(fence.readers(false));
    assertThat(deeds).isEmpty();
    done(fence.readers(true));
    deeds.clear();
    done(fence.close());
    assertThat(deeds).containsExactly("release");
  }

  /** That server was killed, and the running one is a new server. */
  @Test
  void anExpiredLeaseDoesNotKeepAccessOpenAfterAFailedBlock() {
    done(fence.open(SECOND));
    server.sticks = true;
    assertThatThrownBy(() -> done(fence.blockBeforeEnd(SECOND))).hasMessageContaining("it sticks");
    server.sticks = false;
    time.now = SECOND;
    deeds.clear();
    done(fence.readers(false));
    assertThat(deeds).containsExactly("shut");
  }

  /** S9: a promotion waits for this report, so it must not come too early. */
  @Test
  void readersCountAsBlockedOnlyWhenAccessIsKnownToBeBlocked() throws Exception {
    done(fence.readers(true));
    server.hold();
    CompletionStage<Void> out = fence.readers(false);
    assertThat(server.entered.take()).isEqualTo("admit");
    assertThat(server.entered.take()).isEqualTo("shut");
    assertThat(out.toCompletableFuture()).isNotDone();
    server.let();
    done(out);
    server.sticks = true;
    assertThatThrownBy(() -> done(fence.readers(false))).hasMessageContaining("it sticks");
  }

  @Test
  void readersAreAdmittedAgainAfterARestartOfPostgres() {
    server.runs = false;
    done(fence.readers(true));
    deeds.clear();
    assertThat(done(fence.verify())).isTrue();
    assertThat(deeds).containsExactly("look", "admit");
    done(fence.readers(false));
    deeds.clear();
    done(fence.verify());
    assertThat(deeds).containsExactly("look");
  }

  @Test
  void serverThatIsNotReadyForItsReadersIsNoFaultOfTheFence() {
    done(fence.readers(true));
    server.onAdmit =
        () -> {
          throw new CompletionException(new IllegalStateException("starting up"));
        };
    assertThat(done(fence.verify())).isTrue();
  }

  @Test
  void accessIsNotReportedAsOpenWhileTheServerIsDown() {
    server.runs = false;
    assertThat(done(fence.open(SECOND))).isFalse();
  }

  @Test
  void deadGuardIsReplacedWhileClientsAreBlocked() {
    done(fence.open(SECOND));
    deeds.clear();
    guards.getFirst().dead = true;
    assertThat(done(fence.verify())).isFalse();
    assertThat(deeds).containsExactly("look", "shut", "dismiss", "start");
    deeds.clear();
    done(fence.blockBeforeEnd(SECOND));
    assertThat(deeds).as("the lease went with its guard").isEmpty();
    assertThat(done(fence.open(SECOND))).isTrue();
  }

  @Test
  void renewalThatFindsTheGuardDeadBlocksClients() {
    done(fence.open(SECOND));
    deeds.clear();
    guards.getFirst().dead = true;
    assertThat(done(fence.open(2 * SECOND))).isFalse();
    assertThat(deeds).containsExactly("lease 1900", "shut", "dismiss", "start");
  }

  @Test
  void withoutAGuardPostgresqlIsKilledWhereAccessCannotBeBlocked() {
    done(fence.open(SECOND));
    deeds.clear();
    guards.getFirst().dead = true;
    server.sticks = true;
    assertThat(done(fence.verify())).isFalse();
    assertThat(deeds).containsExactly("look", "shut", "kill", "dismiss", "start");
  }

  /** Otherwise PostgreSQL would stay down during a pause. */
  @Test
  void aKillByTheFenceOrItsGuardIsReported() {
    AtomicInteger told = new AtomicInteger();
    fence.onKill(told::incrementAndGet);
    killListener.run();
    assertThat(told).as("the guard did").hasValue(1);
    guards.getFirst().dead = true;
    server.sticks = true;
    done(fence.verify());
    assertThat(told).as("the fence did").hasValue(2);
  }

  @Test
  void serverThatCannotBeKilledFromHereIsLeftToTheGuard() {
    done(fence.open(SECOND));
    deeds.clear();
    guards.getFirst().silent = true;
    server.sticks = true;
    server.survives = true;
    assertThat(done(fence.verify())).isFalse();
    assertThat(deeds).containsExactly("look", "shut", "kill", "strike", "dismiss", "start");
  }

  /** S10: a guard that still holds the lease may be the last that can end it. */
  @Test
  void guardIsKeptWhileTheServerMayServe() {
    done(fence.open(SECOND));
    deeds.clear();
    guards.getFirst().dead = true;
    server.sticks = true;
    server.survives = true;
    noMoreGuards = true;
    assertThatThrownBy(() -> done(fence.verify())).hasMessageContaining("the guard has ended");
    assertThat(deeds).containsExactly("look", "shut", "kill", "strike");
    deeds.clear();
    server.survives = false;
    assertThatThrownBy(() -> done(fence.verify())).hasMessageContaining("no guard");
    assertThat(deeds).containsExactly("look", "shut", "kill", "dismiss");
  }

  @Test
  void guardThatDoesNotStartAgainLeavesClientsBlocked() {
    done(fence.open(SECOND));
    guards.getFirst().dead = true;
    noMoreGuards = true;
    assertThatThrownBy(() -> done(fence.verify())).hasMessageContaining("no guard");
    assertThat(done(fence.open(SECOND))).isFalse();
    noMoreGuards = false;
    assertThat(done(fence.verify())).isFalse();
    assertThat(done(fence.open(SECOND))).isTrue();
  }

  @Test
  void theProcessFenceBlocksNoUpstreamAndItsDescriptionSaysSo() {
    done(fence.block(List.of("10.0.0.2")));
    assertThat(deeds).isEmpty();
    assertThat(fence.describe().kind()).isEqualTo("process");
    assertThat(fence.describe().note())
        .contains("1000 ms", "killed together", "no firewall blocks");
  }

  private boolean noMoreGuards;
  private Runnable killListener = () -> {};

  private Guard startGuard(Runnable killed) throws IOException {
    if (noMoreGuards) {
      throw new IOException("no guard");
    }
    deeds.add("start");
    killListener = killed;
    PlayedGuard guard = new PlayedGuard();
    guards.add(guard);
    return guard;
  }

  private static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private final class PlayedGuard implements Guard {
    private final BlockingQueue<Long> leases = new LinkedBlockingQueue<>();
    private volatile boolean over;
    private volatile boolean dead;
    private volatile boolean silent;
    private volatile boolean suspends;

    @Override
    public boolean lease(long untilNanos) throws IOException {
      deeds.add("lease " + untilNanos / 1_000_000 + (over ? " is over" : ""));
      leases.add(untilNanos / 1_000_000);
      failIfDead();
      return !over;
    }

    @Override
    public void release() throws IOException {
      deeds.add("release");
      failIfDead();
    }

    @Override
    public boolean suspends() {
      return suspends;
    }

    @Override
    public boolean hasSuspendedSince(long nanos) throws IOException {
      failIfDead();
      return suspends;
    }

    @Override
    public boolean answers() {
      deeds.add("look");
      return !dead && !silent;
    }

    @Override
    public void killServer() throws IOException {
      deeds.add("strike");
      failIfDead();
      dead = true;
    }

    @Override
    public void stop() {
      deeds.add("dismiss");
    }

    private void failIfDead() throws IOException {
      if (dead) {
        throw new IOException("the guard has ended");
      }
    }
  }

  private final class PlayedServer implements FencedServer {
    private final BlockingQueue<String> entered = new LinkedBlockingQueue<>();
    private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);
    private volatile boolean sticks;
    private volatile boolean survives;
    private volatile boolean runs = true;
    private volatile Runnable onAdmit = () -> {};

    @Override
    public CompletionStage<Boolean> admit(boolean clients) {
      deeds.add(clients ? "admit" : "shut");
      entered.add(clients ? "admit" : "shut");
      if (clients) {
        onAdmit.run();
      }
      return sticks && !clients
          ? CompletableFuture.failedFuture(new IllegalStateException("it sticks"))
          : gate.thenApply(passed -> clients && runs);
    }

    @Override
    public CompletionStage<Void> kill() {
      deeds.add("kill");
      return survives
          ? CompletableFuture.failedFuture(new IllegalStateException("it survives"))
          : CompletableFuture.completedFuture(null);
    }

    void hold() {
      gate = new CompletableFuture<>();
    }

    void let() {
      gate.complete(null);
    }
  }

  private static final class PlayedTime implements LeaseClock {
    private final List<Long> alarms = new CopyOnWriteArrayList<>();
    private volatile long now;
    private volatile Runnable lastAlarm = () -> {};

    @Override
    public long nanos() {
      return now;
    }

    @Override
    public void at(long nanos, Runnable alarm) {
      alarms.add(nanos);
      lastAlarm = alarm;
    }
  }
}
