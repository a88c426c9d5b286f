package dev.regent.node.instance.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.values.Health;
import dev.regent.node.instance.TestMember;
import dev.regent.node.instance.actors.ServerActuator;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.SupersededException;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Position;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.FishingOutcomes;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** Tests starts and stops that go wrong. */
@NeedsPostgres
class ServerLifeIT {
  @TempDir Path folder;

  @Test
  void anOrphanedServerOfAnEarlierNodeIsKilledFirst() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      CountDownLatch ended = new CountDownLatch(1);
      one.postgres.server().onExit(ended::countDown);
      one.postgres = one.reborn();
      assertThat(one.ask("inspect", one.postgres.directory().inspect()))
          .isInstanceOf(DataDirectory.Present.class);
      assertThat(ended.await(1, TimeUnit.SECONDS)).isTrue();
      assertThat(one.ask("start after a crash", one.postgres.server().start()).timeline())
          .isEqualTo(2);
      one.promote(new Epoch(2));
      one.app("create table t (n int)");
    }
  }

  /**
   * The clone still has its backup_label then, like a backup that an administrator has restored.
   */
  @Test
  void aCloneKeepsItsCopyIdIfItsFirstStartFails() throws Exception {
    ActorTestKit kit = ActorTestKit.create();
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder)) {
      DataDirectory.Present clone = two.cloneFrom(one);
      TestProbe<Event> coordinator = kit.createTestProbe(Event.class);
      try (ServerSocket taken = new ServerSocket(two.settings.port())) {
        assertThat(taken.isBound()).isTrue();
        kit.spawn(
                ServerActuator.create(
                    two.postgres, member -> one.upstream(), error -> error, coordinator.ref()))
            .tell(new ServerActuator.Execute(new Effect.Start()));
        coordinator.fishForMessage(
            Duration.ofMinutes(1),
            event ->
                event instanceof Event.Failed
                    ? FishingOutcomes.complete()
                    : FishingOutcomes.continueAndIgnore());
      }

      assertThat(new CopyFile(two.me, two.settings.dataDirectory()).read()).isEqualTo(clone.copy());
    } finally {
      kit.shutdownTestKit();
    }
  }

  @Test
  void staleLockThatNamesALivingProcessIsNoObstacle() throws Exception {
    Process innocent = new ProcessBuilder("sleep", "60").start();
    try (TestMember one = TestMember.primary("one", folder)) {
      Path lock = one.settings.dataDirectory().resolve("postmaster.pid");
      List<String> lines = new ArrayList<>(Files.readAllLines(lock));
      one.ask("kill", one.postgres.server().kill());
      lines.set(0, Long.toString(innocent.pid()));
      Files.write(lock, lines);
      one.ask("start", one.postgres.server().start());
      assertThat(innocent.isAlive()).isTrue();
    } finally {
      innocent.destroy();
    }
  }

  /** A server leaves an empty lock file if it is killed, or loses power, at the very start. */
  @Test
  void emptyLockIsNoObstacle() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.ask("kill", one.postgres.server().kill());
      Files.writeString(one.settings.dataDirectory().resolve("postmaster.pid"), "");
      one.ask("start", one.postgres.server().start());
    }
  }

  /** PostgreSQL does not start if another server uses the same socket. */
  @Test
  void administratorsHaveASocketUnlessItIsAnotherServers() throws Exception {
    Path sockets = Files.createDirectory(folder.resolve("sockets"));
    Map<String, String> own = Map.of("unix_socket_directories", sockets.toString());
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder, own).asFirstPrimary()) {
      Path socket = sockets.resolve(".s.PGSQL." + two.settings.port());
      assertThat(socket).exists();
      two.ask("kill", two.postgres.server().kill());
      Files.deleteIfExists(socket);
      Files.copy(
          one.settings.dataDirectory().resolve("postmaster.pid"),
          sockets.resolve(socket.getFileName() + ".lock"),
          StandardCopyOption.REPLACE_EXISTING);

      two.ask("start", two.postgres.server().start());
      assertThat(socket).doesNotExist();
    }
  }

  /** Up to PostgreSQL 17, text search uses libc instead of the database's locale provider. */
  @Test
  void newDatabaseFindsWordsThatAreNotAscii() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = one.superuser()) {
      String found = "select to_tsvector('simple', 'ÄPFEL') @@ to_tsquery('simple', 'äpfel')";
      assertThat(session.isTrue(found)).isTrue();
    }
  }

  /** Otherwise the started server would run during a rewind. */
  @Test
  void aKillDuringAStartLeavesNothingRunning() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.ask("kill", one.postgres.server().kill());
      int overtaken = 0;
      for (int moment = 0; moment < 20; moment++) {
        CompletableFuture<Position> start = one.postgres.server().start().toCompletableFuture();
        Thread.sleep(Duration.ofMillis(5L * moment));
        one.ask("kill", one.postgres.server().kill());
        Throwable failure = start.handle((position, reason) -> reason).get(10, TimeUnit.SECONDS);
        // Otherwise the start completed first, and the server was stopped normally.
        if (failure != null) {
          overtaken++;
          assertThat(failure)
              .as("%d ms after the order", 5 * moment)
              .isInstanceOf(SupersededException.class);
        }
        assertThat(Processes.any(one.settings.dataDirectory())).isFalse();
      }
      assertThat(overtaken).isPositive();
      one.ask("start", one.postgres.server().start());
    }
  }

  @Test
  void startThatFailsSaysWhyAndLeavesNothingRunning() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.ask("stop", one.postgres.server().stop());
      // Occupy the port on IPv4 and IPv6, because the server needs only one of them.
      try (ServerSocket taken = new ServerSocket(one.settings.port())) {
        assertThatThrownBy(() -> one.ask("start", one.postgres.server().start()))
            .hasMessageContaining("could not create any TCP/IP sockets");
        assertThat(Processes.any(one.settings.dataDirectory())).isFalse();
        assertThat(taken.isBound()).isTrue();
      }
      one.ask("start", one.postgres.server().start());
    }
  }

  @Test
  void aSuspendedServerIsDetectedAndKilledCompletely() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      long pid =
          Long.parseLong(
              Files.readAllLines(one.settings.dataDirectory().resolve("postmaster.pid"))
                  .getFirst());
      one.ask("probe", one.postgres.diagnostics().probe());
      Processes.signal("STOP", pid);
      // On a busy machine, the signal takes effect slightly later.
      new Await(Duration.ofMillis(50))
          .until(
              Duration.ofMinutes(1),
              () -> one.ask("probe", one.postgres.diagnostics().probe()) instanceof Health.Stopped);
      one.ask("kill", one.postgres.server().kill());
      assertThat(Processes.any(one.settings.dataDirectory())).isFalse();
    }
  }

  /**
   * Otherwise an isolated old primary would restart as a standby, and leave its new clients
   * suspended.
   */
  @Test
  void clientsAreSuspendedNoLongerThanTheirServerLives() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.postgres.server().admitInside(false);
      one.ask("kill", one.postgres.server().kill());
      one.ask("start", one.postgres.server().start());
      try (Connection reader = one.reader("app", "app", "app:it's \\secret")) {
        for (int moment = 0; moment < 20; moment++) {
          assertThat(reader.isValid(10)).isTrue();
          Thread.sleep(10);
        }
      }
    }
  }

  /** An administrator locked the other role, or the database was just adopted. */
  @Test
  void thisNodeIsNotSuspendedWhateverItsRole() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      try (Session session = one.superuser()) {
        session.run("alter role regent nologin");
        session.run(
            "select pg_terminate_backend(pid) from pg_stat_activity where usename = 'regent'"
                + " and pid <> pg_backend_pid()");
      }
      one.postgres.server().admitInside(false);
      for (int moment = 0; moment < 20; moment++) {
        one.ask("replication", one.postgres.replication().poll());
        Thread.sleep(20);
      }
    }
  }

  @Test
  void suspendedClientsCanBeEnded() throws Exception {
    try (TestMember one = TestMember.shutPrimary("one", folder)) {
      one.ask("open", one.postgres.server().admit(true));
      try (Connection client = one.app()) {
        long pid = client.unwrap(PGConnection.class).getBackendPID();
        one.postgres.server().admitInside(false);
        new Await(Duration.ofMillis(5))
            .until(
                Duration.ofMinutes(1),
                () -> Files.readString(Path.of("/proc", pid + "", "stat")).contains(") T "));
        one.ask("block", one.postgres.server().admit(false));
        assertThat(ProcessHandle.of(pid)).isEmpty();
      }
    }
  }
}
