package dev.regent.node.instance.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.Health;
import dev.regent.node.instance.OddBinaries;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Position;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.replication.PGReplicationConnection;

/** Tests what a planned stop of a real primary waits for. */
@NeedsPostgres
class DemotionIT {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  @TempDir Path folder;

  /** Each of these could otherwise delay a fast shutdown indefinitely. */
  @Test
  void aHandoverWaitsForNeitherLogicalDecodingNorSilentClientsNorTheArchive() throws Exception {
    Path archive = Files.createDirectories(folder.resolve("archive"));
    Path open = folder.resolve("open");
    String command = "until [ -e %s ]; do sleep 0.05; done; cp %%p %s/%%f".formatted(open, archive);
    Map<String, String> own =
        Map.of("wal_level", "logical", "archive_mode", "on", "archive_command", command);
    try (TestMember one = TestMember.member("one", folder, own).asFirstPrimary();
        TestMember two = TestMember.member("two", folder, own).asStandbyOf(one);
        Connection decoder = decoderThatConfirmsNothing(one);
        SilentClients silent = new SilentClients(one.settings.port())) {
      CompletableFuture<Position> shutDown = new CompletableFuture<>();
      CompletableFuture<Optional<Position>> stop =
          one.postgres.server().demote(two.copy(), shutDown::complete).toCompletableFuture();
      Position end = shutDown.get(60, TimeUnit.SECONDS);
      assertThat(stop).as("an archive_command still runs").isNotDone();
      long decoding = decoder.unwrap(PGConnection.class).getBackendPID();
      assertThat(ProcessHandle.of(decoding)).as("the decoder's").isEmpty();
      assertThat(two.ask("detach", two.postgres.replication().detach())).isEqualTo(end);
      two.promote(new Epoch(2));

      Files.createFile(open);
      assertThat(stop.get(60, TimeUnit.SECONDS)).contains(end);
      assertThat(silent.count()).isPositive();
      Path data = one.settings.dataDirectory();
      assertThat(data.resolve("postmaster.pid")).as("it exited cleanly").doesNotExist();
      try (Stream<Path> left = Files.list(data.resolve("pg_wal/archive_status"))) {
        assertThat(left).as("not archived").noneMatch(it -> it.toString().endsWith(".ready"));
      }
      assertThat(one.ask("start", one.postgres.server().start())).isEqualTo(end);
    }
  }

  /**
   * With archiving, PostgreSQL pads its last segment at shutdown, which takes longer for large
   * segments.
   */
  @Test
  void largeWalSegmentsDoNotTurnAPlannedStopIntoAKill() throws Exception {
    // The archiver keeps the server running until the end of the WAL has been reported.
    Path open = folder.resolve("open");
    String command = "until [ -e %s ]; do sleep 0.05; done".formatted(open);
    Map<String, String> own = Map.of("archive_mode", "on", "archive_command", command);
    try (TestMember one = TestMember.member("one", folder, own);
        TestMember two = TestMember.member("two", folder, own)) {
      one.postgres = one.with(OddBinaries.withSegmentsOf(512, one));
      one.asFirstPrimary();
      two.asStandbyOf(one);
      CompletableFuture<Position> shutDown = new CompletableFuture<>();
      CompletableFuture<Optional<Position>> stop =
          one.postgres.server().demote(two.copy(), shutDown::complete).toCompletableFuture();
      CompletableFuture.anyOf(shutDown, stop).join();
      assertThat(shutDown).as("the end of the WAL is reported before the server exits").isDone();
      Files.createFile(open);
      assertThat(one.ask("demote", stop)).as("it was not killed").contains(shutDown.join());
      assertThat(two.ask("detach", two.postgres.replication().detach())).isEqualTo(shutDown.join());
    }
  }

  /** These sessions would delay the shutdown, while clients are waiting. */
  @Test
  void theNodesSessionsCloseAtTheLastCheckpointAndReopenIfNoStopFollows() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = one.superuser()) {
      one.ask("probe", one.postgres.diagnostics().probe());
      one.ask("look", one.postgres.replication().poll());
      String others =
          "select count(*) from pg_stat_activity where application_name = 'regent' and pid <> pg_backend_pid()";
      assertThat(session.text(others)).isEqualTo("3");

      one.ask("checkpoint", one.postgres.server().checkpoint());
      assertThat(session.text(others)).isEqualTo("0");
      assertThat(one.ask("probe", one.postgres.diagnostics().probe()))
          .as("that it is asked nothing is no bad sign")
          .isNotInstanceOf(Health.Unresponsive.class);
      new Await(POLL_INTERVAL)
          .until(
              LIMIT,
              () ->
                  one.postgres
                      .replication()
                      .poll()
                      .handle((view, no) -> no == null)
                      .toCompletableFuture()
                      .join());
    }
  }

  /** To other processes, this looks like a query that cannot be interrupted. */
  @Test
  void aHungSessionDoesNotDelayADemotionForLong() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one);
        Session busy = one.superuser()) {
      Processes.signal("STOP", Long.parseLong(busy.text("select pg_backend_pid()")));
      assertThat(one.ask("demote", one.postgres.server().demote(two.copy(), end -> {}))).isEmpty();
      assertThat(Processes.any(one.settings.dataDirectory())).isFalse();
    }
  }

  private static Connection decoderThatConfirmsNothing(TestMember primary) throws Exception {
    try (Session session = primary.superuser()) {
      session.run("create role decoder login replication password 'decoder'");
    }
    Connection decoder = primary.decoder();
    PGReplicationConnection replication = decoder.unwrap(PGConnection.class).getReplicationAPI();
    replication
        .createReplicationSlot()
        .logical()
        .withSlotName("decoder")
        .withOutputPlugin("test_decoding")
        .make();
    replication.replicationStream().logical().withSlotName("decoder").start();
    primary.app("create table t as select generate_series(1, 1000) n");
    return decoder;
  }

  /** Opens connections that send nothing, one at a time, even while the server is stopping. */
  private static final class SilentClients implements AutoCloseable {
    private final List<Socket> sockets = new ArrayList<>();
    private final Thread thread;

    SilentClients(int port) {
      thread =
          Thread.ofVirtual()
              .start(
                  () -> {
                    try {
                      while (true) {
                        add(new Socket(InetAddress.getLoopbackAddress(), port));
                        Thread.sleep(5);
                      }
                    } catch (IOException | InterruptedException e) {
                      // No process listens any more.
                    }
                  });
    }

    private synchronized void add(Socket socket) {
      sockets.add(socket);
    }

    synchronized int count() {
      return sockets.size();
    }

    @Override
    public void close() throws IOException {
      thread.interrupt();
      synchronized (this) {
        for (Socket socket : sockets) {
          socket.close();
        }
      }
    }
  }
}
