package dev.regent.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A real guard over a real server. */
@NeedsPostgres
@Isolated // It measures time, and must renew a lease within half a second.
class GuardProcessIT {
  private static final Duration TOLERANCE = Duration.ofMillis(500);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /** The guard rejects a lease that expires before it has read the request. */
  private static final Duration FIRST_LEASE = Duration.ofSeconds(1);

  @TempDir Path folder;
  private Path data;

  @BeforeEach
  void knowsTheDirectory() {
    data = folder.resolve("one").resolve("data");
  }

  /** S10: the server of a suspended node serves no client past its lease. */
  @Test
  void theGuardKillsPostgresWhenItsNodeIsSuspended() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      Process node = feeder();
      try {
        signal("STOP", node.pid());
        long stopped = System.nanoTime();
        assertThat(lastServed(one) - stopped)
            .isLessThan(LeaseFeeder.LEASE.plus(TOLERANCE).toNanos());
        // The client's backend is not necessarily the last process that the guard kills.
        new Await(POLL_INTERVAL).until(TIMEOUT, () -> !Processes.any(data));
      } finally {
        node.destroyForcibly();
      }
    }
  }

  @Test
  void theGuardKillsPostgresAtOnceWhenItsNodeDies() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      Process node = feeder();
      node.destroyForcibly();
      long died = System.nanoTime();
      assertThat(lastServed(one) - died).isLessThan(TOLERANCE.toNanos());
    }
  }

  /** A machine that was paused briefly does not even disconnect its clients. */
  @Test
  void leaseThatIsRenewedAtOnceResumesPostgres() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Connection client = one.app();
        Statement statement = client.createStatement()) {
      Guard guard = GuardProcess.start(data, () -> {});
      assertThat(guard.lease(System.nanoTime() + FIRST_LEASE.toNanos())).isTrue();
      new Await(POLL_INTERVAL).until(TIMEOUT, guard::suspends);
      assertThat(Processes.isStopped(Processes.postmaster(data))).isTrue();
      assertThat(guard.lease(System.nanoTime() + Duration.ofMinutes(1).toNanos())).isTrue();
      statement.execute("select 1");
      guard.killServer();
    }
  }

  @Test
  void aReleasedGuardLeavesPostgresRunningUntilItsNodeExits() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      Guard guard = GuardProcess.start(data, () -> {});
      long end = System.nanoTime() + FIRST_LEASE.toNanos();
      assertThat(guard.lease(end)).isTrue();
      guard.release();
      while (System.nanoTime() - end < 0) {
        one.app("select 1");
      }
      assertThat(guard.lease(end)).as("a lease that has ended").isFalse();
      one.app("select 1");
      assertThat(guard.answers()).isTrue();
      guard.killServer();
      assertThat(Processes.any(data)).isFalse();
      assertThat(guard.answers()).isFalse();
    }
  }

  @Test
  void theGuardReportsAKillAndKeepsRunning() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      CompletableFuture<Void> output = new CompletableFuture<>();
      Guard guard = GuardProcess.start(data, () -> output.complete(null));
      CompletableFuture<Void> ended = new CompletableFuture<>();
      one.postgres.server().onExit(() -> ended.complete(null));
      assertThat(guard.lease(System.nanoTime() + FIRST_LEASE.toNanos())).isTrue();
      ended.get(1, TimeUnit.MINUTES);
      output.get(1, TimeUnit.MINUTES);
      assertThat(guard.answers()).isTrue();
      one.ask("start", one.postgres.server().start());
      assertThat(guard.lease(System.nanoTime() + Duration.ofSeconds(60).toNanos())).isTrue();
      guard.release();
      guard.killServer();
    }
  }

  /** Terminal signals are meant for the node, which hands over. They must not kill its guard. */
  @Test
  void theGuardIgnoresTerminalSignals() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      Guard guard = GuardProcess.start(data, () -> {});
      long pid = pid();
      for (String each : new String[] {"HUP", "INT", "QUIT", "TERM", "TSTP"}) {
        signal(each, pid);
      }
      assertThat(guard.answers()).isTrue();
      one.app("select 1");
      guard.killServer();
    }
  }

  /** A JVM with the attach mechanism would leave a socket in /tmp each time it is killed. */
  @Test
  void theGuardCreatesNoAttachSocket() throws Exception {
    Guard guard = GuardProcess.start(data, () -> {});
    long pid = pid();
    assertThat(guard.answers()).isTrue();
    assertThat(Path.of("/tmp", ".java_pid" + pid)).doesNotExist();
    guard.stop();
  }

  @Test
  void aKilledGuardIsNotAssumedToHaveKilledPostgres() throws Exception {
    Guard guard = GuardProcess.start(data, () -> {});
    guard.stop();
    assertThatThrownBy(guard::killServer).hasMessageContaining("without killing PostgreSQL");
  }

  /** A restarted node must not meet a PostgreSQL that its former guard is about to kill. */
  @Test
  void newGuardAnswersAfterTheOldOneHasKilled() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      Process node = feeder();
      assertThat(Processes.any(data)).isTrue();
      node.destroyForcibly();
      Guard next = GuardProcess.start(data, () -> {});
      assertThat(Processes.any(data)).isFalse();
      next.killServer();
      one.ask("inspect", one.postgres.directory().inspect());
    }
  }

  /**
   * Queries continuously, and returns the time of the last answer before the client was cut off.
   */
  private static long lastServed(TestMember one) throws SQLException {
    long served = System.nanoTime();
    long end = served + Duration.ofSeconds(5).toNanos();
    try (Connection client = one.app();
        Statement statement = client.createStatement()) {
      while (true) {
        statement.execute("select 1");
        served = System.nanoTime();
        assertThat(served - end).isNegative();
      }
    } catch (SQLException e) {
      return served;
    }
  }

  private Process feeder() throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                LeaseFeeder.class.getName(),
                data.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String line;
    do {
      line = process.inputReader().readLine();
      assertThat(line).as("the feeder lives").isNotNull();
    } while (!line.equals("feeding"));
    return process;
  }

  /** Returns the process ID of the only running guard that this process has started. */
  private static long pid() {
    return ProcessHandle.current()
        .children()
        .filter(child -> child.info().commandLine().orElse("").contains(GuardMain.class.getName()))
        .findFirst()
        .orElseThrow()
        .pid();
  }

  private static void signal(String name, long pid) throws Exception {
    new ProcessBuilder("kill", "-s", name, Long.toString(pid)).start().waitFor();
  }
}
