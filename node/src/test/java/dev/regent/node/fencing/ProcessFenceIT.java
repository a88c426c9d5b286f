package dev.regent.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The fence without privileges: a real guard, and a real server that blocks clients itself. */
@NeedsPostgres
@Isolated // The guard kills PostgreSQL if a busy machine delays the fence by half a second.
class ProcessFenceIT {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessFenceIT.class);
  private static final Duration LEASE = Duration.ofSeconds(1);
  private static final Duration LATE = Duration.ofMillis(120);

  @TempDir Path folder;

  private final AtomicReference<Guard> guard = new AtomicReference<>();

  /** S10: clients are blocked before the lease ends, and PostgreSQL lives on. */
  @Test
  void leaseThatIsNotRenewedCostsSessionsAndNotTheServer() throws Exception {
    try (TestMember one = TestMember.shutPrimary("one", folder)) {
      Fence fence = fence(one);
      assertThatThrownBy(one::app).isInstanceOf(SQLException.class);
      for (int round = 0; round < 3; round++) {
        assertNotServedAfter(renewLease(fence), one);
        assertThat(Processes.any(one.settings.dataDirectory())).isTrue();
      }
      done(fence.open(System.nanoTime() + LEASE.toNanos()));
      done(fence.close());
      assertThatThrownBy(one::app).isInstanceOf(SQLException.class);
    } finally {
      dismissGuard();
    }
  }

  /**
   * S10 when this process is too late to block clients. The guard suspends PostgreSQL in time, so
   * the client's statement hangs, and its error arrives only after the lease has ended.
   */
  @Test
  void lateBlockingDelaysTheErrorButServesNoStatement() throws Exception {
    try (TestMember one = TestMember.shutPrimary("one", folder)) {
      CompletableFuture<Void> blockingAllowed = new CompletableFuture<>();
      Fence fence = fence(one, blockingAllowed);
      long end = renewLease(fence);
      blockingAllowed.completeOnTimeout(
          null, end + LATE.toNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);

      assertNotServedAfter(end, one);

      assertThat(System.nanoTime() - end).as("the error arrives after the lease").isPositive();
      done(fence.close());
    } finally {
      dismissGuard();
    }
  }

  /** Returns the end of the last of several leases, as a value of {@link System#nanoTime}. */
  private static long renewLease(Fence fence) {
    long end = 0;
    for (int heartbeat = 0; heartbeat < 10; heartbeat++) {
      end = System.nanoTime() + LEASE.toNanos();
      assertThat(done(fence.open(end))).isTrue();
    }
    return end;
  }

  /**
   * Runs statements until one fails, and checks by the server's clock that the last one ran before
   * the lease ended. S10 does not limit when the client receives its error.
   */
  private static void assertNotServedAfter(long end, TestMember member) throws SQLException {
    Instant leaseEnd = Instant.now().plusNanos(end - System.nanoTime());
    AtomicReference<Instant> served = new AtomicReference<>(Instant.MAX);
    try (Connection client = member.app();
        Statement statement = client.createStatement()) {
      assertThatThrownBy(
              () -> {
                do {
                  served.set(serverTime(statement));
                } while (leaseEnd.isAfter(served.get()));
              })
          .as("the session ends without a statement after the lease")
          .isInstanceOf(SQLException.class);
    }
    assertThat(served.get()).isBefore(leaseEnd);
  }

  private static Instant serverTime(Statement statement) throws SQLException {
    try (ResultSet row = statement.executeQuery("select clock_timestamp()")) {
      row.next();
      return row.getObject(1, OffsetDateTime.class).toInstant();
    }
  }

  @Test
  void deadGuardIsReplacedAndClientsAreBlocked() throws Exception {
    try (TestMember one = TestMember.shutPrimary("one", folder)) {
      Fence fence = fence(one);
      assertThat(done(fence.open(System.nanoTime() + LEASE.toNanos()))).isTrue();
      try (Connection client = one.app()) {
        dismissGuard();
        assertThat(done(fence.verify())).isFalse();
        assertThat(client.isValid(1)).isFalse();
      }
      assertThat(done(fence.verify())).isTrue();
      assertThat(done(fence.open(System.nanoTime() + LEASE.toNanos()))).isTrue();
      one.app("select 1");
      done(fence.close());
    } finally {
      dismissGuard();
    }
  }

  /** S9: read-only clients are accepted again after a restart of PostgreSQL. */
  @Test
  void readersAreAdmittedAndBlocked() throws Exception {
    try (TestMember one = TestMember.shutPrimary("one", folder)) {
      Fence fence = fence(one);
      done(fence.readers(true));
      one.app("select 1");
      one.ask("kill", one.postgres.server().kill());
      one.ask("start", one.postgres.server().start());
      assertThatThrownBy(one::app).isInstanceOf(SQLException.class);
      assertThat(done(fence.verify())).isTrue();
      one.app("select 1");
      done(fence.readers(false));
      assertThatThrownBy(one::app).isInstanceOf(SQLException.class);
    } finally {
      dismissGuard();
    }
  }

  private Fence fence(TestMember trial) {
    return fence(trial, CompletableFuture.completedStage(null));
  }

  private Fence fence(TestMember trial, CompletionStage<Void> blockingAllowed) {
    Fence fence =
        new ProcessFence(
            new FencedServer() {
              @Override
              public CompletionStage<Boolean> admit(boolean clients) {
                return clients
                    ? trial.postgres.server().admit(true)
                    : blockingAllowed.thenCompose(allowed -> trial.postgres.server().admit(false));
              }

              @Override
              public CompletionStage<Void> kill() {
                return trial.postgres.server().kill();
              }
            },
            killed -> {
              Guard started = GuardProcess.start(trial.settings.dataDirectory(), killed);
              guard.set(started);
              return started;
            },
            LEASE);
    done(fence.install());
    return fence;
  }

  private void dismissGuard() throws InterruptedException {
    if (guard.get() != null) {
      guard.get().stop();
    }
  }

  private static <T> T done(CompletionStage<T> stage) {
    long start = System.nanoTime();
    try {
      return stage.toCompletableFuture().join();
    } finally {
      LOG.info("call: {} ms", (System.nanoTime() - start) / 1e6);
    }
  }
}
