package dev.regent.node.instance.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.sql.Session;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** Which processes of a real server are suspended while clients are blocked (S10). */
@NeedsPostgres
@Area("postgres")
class InternalWritersIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  @Test
  void suspensionDependsOnNeitherClusterNameNorRoleNames(@TempDir Path folder) throws Exception {
    Map<String, String> settings = Map.of("cluster_name", "shop: prod (1)");
    try (TestMember one = TestMember.member("one", folder, settings).asFirstPrimary();
        Session admin = one.superuser()) {
      admin.run("create role logger login password 'secret'");
      try (Connection client = one.session("app", "logger", "secret")) {
        long backend = client.unwrap(PGConnection.class).getBackendPID();
        ProcessHandle postmaster = ProcessHandle.of(backend).orElseThrow().parent().orElseThrow();

        one.postgres.server().admitInside(false);
        new Await(POLL_INTERVAL).until(TIMEOUT, () -> Processes.isStopped(backend));
        assertThat(suspended(postmaster)).containsExactly(backend);

        one.postgres.server().admitInside(true);
        new Await(POLL_INTERVAL).until(TIMEOUT, () -> suspended(postmaster).isEmpty());
      }
    }
  }

  @Test
  void aHeldRequestIsExecutedOnlyIfItsSessionContinues(@TempDir Path folder) throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.app("create table held (outcome text)");

      CompletableFuture<Boolean> continued = hold(one, "continued");
      one.postgres.server().admitInside(true);
      assertThat(continued.join()).isTrue();

      CompletableFuture<Boolean> reset = hold(one, "reset");
      one.postgres.server().discardHeldRequests();
      one.postgres.server().admitInside(true);
      assertThat(reset.join()).isFalse();

      CompletableFuture<Boolean> stopped = hold(one, "stopped");
      one.ask("stop", one.postgres.server().stop());
      assertThat(stopped.join()).isFalse();

      one.ask("start", one.postgres.server().start());
      try (Connection reader = one.reader("app", "app", "app:it's \\secret");
          ResultSet rows =
              reader.createStatement().executeQuery("select string_agg(outcome, ' ') from held")) {
        assertThat(rows.next()).isTrue();
        assertThat(rows.getString(1)).isEqualTo("continued");
      }
    }
  }

  /** Sends an insert to a suspended backend. The result tells whether the insert succeeded. */
  private static CompletableFuture<Boolean> hold(TestMember member, String outcome)
      throws Exception {
    Connection client = member.app();
    long backend = client.unwrap(PGConnection.class).getBackendPID();
    ProcessHandle process = ProcessHandle.of(backend).orElseThrow();
    await(() -> Processes.title(process).filter(ProcessTitles::isIdleSession).isPresent());
    member.postgres.server().admitInside(false);
    await(() -> Processes.isStopped(backend));
    CompletableFuture<Boolean> inserted =
        CompletableFuture.supplyAsync(() -> insert(client, outcome), Thread::startVirtualThread);
    await(() -> hasUnreadRequest(member.settings.port()));
    return inserted;
  }

  private static boolean insert(Connection client, String outcome) {
    try (client) {
      return client.createStatement().executeUpdate("insert into held values ('" + outcome + "')")
          == 1;
    } catch (SQLException e) {
      return false;
    }
  }

  /** Whether an established socket on this local port has bytes in its receive queue. */
  private static boolean hasUnreadRequest(int port) throws IOException {
    String unread = " *\\d+: \\w+:%04X \\S+ 01 \\w+:(?!0{8}).*".formatted(port);
    return Files.readAllLines(Path.of("/proc/net/tcp")).stream()
        .anyMatch(socket -> socket.matches(unread));
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    new Await(POLL_INTERVAL).until(TIMEOUT, condition);
  }

  private static List<Long> suspended(ProcessHandle postmaster) {
    return postmaster.children().map(ProcessHandle::pid).filter(Processes::isStopped).toList();
  }
}
