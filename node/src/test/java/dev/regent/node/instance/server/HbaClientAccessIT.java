package dev.regent.node.instance.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.values.Health;
import dev.regent.node.instance.OddBinaries;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.sql.Session;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Client access by pg_hba.conf, in a real server. */
@NeedsPostgres
@Area("postgres")
class HbaClientAccessIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
  private static final String REFUSED = "28000";
  private static final String BUSY = "select count(*) from generate_series(1, 2000000000)";

  @TempDir Path folder;

  @Test
  void clientsPassOnlyWhenTheyAreAdmitted() throws Exception {
    try (TestMember one = TestMember.shutPrimary("one", folder)) {
      assertThatThrownBy(one::app).isInstanceOf(SQLException.class).satisfies(this::isRefused);
      for (int round = 0; round < 3; round++) {
        assertThat(one.ask("admit", one.postgres.server().admit(true))).isTrue();
        assertThat(one.ask("admit again", one.postgres.server().admit(true))).isTrue();
        one.app("select 1");
        assertThat(one.ask("block", one.postgres.server().admit(false))).isFalse();
        assertThat(one.ask("block again", one.postgres.server().admit(false))).isFalse();
        assertThatThrownBy(one::app).satisfies(this::isRefused);
      }
      assertThat(one.ask("probe", one.postgres.diagnostics().probe())).isEqualTo(new Health.Well());
    }
  }

  @Test
  void clientsAreBlockedAfterEveryStart() throws Exception {
    try (TestMember one = TestMember.shutPrimary("one", folder)) {
      one.ask("admit", one.postgres.server().admit(true));
      one.ask("kill", one.postgres.server().kill());
      assertThat(one.ask("admit nobody", one.postgres.server().admit(true))).isFalse();
      one.ask("start", one.postgres.server().start());
      assertThatThrownBy(one::app).satisfies(this::isRefused);
      one.ask("admit", one.postgres.server().admit(true));
      one.app("select 1");
    }
  }

  @Test
  void blockingTerminatesEveryClientSession() throws Exception {
    try (TestMember one = TestMember.shutPrimary("one", folder)) {
      one.ask("admit", one.postgres.server().admit(true));
      try (Connection idle = one.app();
          Connection busy = one.app();
          Statement statement = busy.createStatement()) {
        CompletableFuture<Void> query = start(statement, "select pg_sleep(60)");
        await(() -> count(one, "query like 'select pg_sleep%'") == 1);
        one.ask("block", one.postgres.server().admit(false));
        assertThat(count(one, "usename = 'app'")).isZero();
        assertThatThrownBy(query::join).isInstanceOf(CompletionException.class);
        assertThat(idle.isValid(1)).isFalse();
      }
    }
  }

  /** A backend that was forked before the reload would authenticate with the old file. */
  @Test
  void blockingTerminatesConnectionsThatHaveNotAuthenticatedYet() throws Exception {
    try (TestMember one = TestMember.shutPrimary("one", folder)) {
      one.ask("admit", one.postgres.server().admit(true));
      try (Socket silent = new Socket(InetAddress.getLoopbackAddress(), one.settings.port());
          Socket asked = new Socket(InetAddress.getLoopbackAddress(), one.settings.port())) {
        asked.setSoTimeout((int) TIMEOUT.toMillis());
        startup(asked);
        assertThat(asked.getInputStream().read()).as("asks for a password").isEqualTo('R');
        one.ask("block", one.postgres.server().admit(false));
        assertThat(ended(asked)).isTrue();
        assertThat(ended(silent)).isTrue();
      }
      assertThat(one.ask("probe", one.postgres.diagnostics().probe())).isEqualTo(new Health.Well());
    }
  }

  /** S9: a logical replication client would receive commits that no standby has confirmed. */
  @Test
  void blockingTerminatesLogicalDecodingSessions() throws Exception {
    try (TestMember one = TestMember.shutPrimary("one", folder)) {
      try (Session session = one.superuser()) {
        session.run("create role decoder login replication password 'decoder'");
      }
      one.ask("admit", one.postgres.server().admit(true));
      try (Connection decoder = one.decoder()) {
        assertThat(count(one, "usename = 'decoder' and backend_type = 'walsender'")).isEqualTo(1);
        one.ask("block", one.postgres.server().admit(false));
        assertThat(count(one, "usename = 'decoder'")).isZero();
        assertThat(decoder.isValid(1)).isFalse();
      }
      assertThatThrownBy(one::decoder).satisfies(this::isRefused);
    }
  }

  /** It ignores the SIGTERM that ends a client, and must not be killed for that. */
  @Test
  void blockingLeavesABackgroundWorkerWithoutASessionRunning() throws Exception {
    try (TestMember one = TestMember.shutPrimaryWithAWorker("one", folder)) {
      await(() -> !workers(one).isEmpty());
      List<ProcessHandle> workers = workers(one);
      assertThat(workers).hasSize(1);
      one.ask("admit", one.postgres.server().admit(true));
      one.ask("block", one.postgres.server().admit(false));
      assertThat(workers(one)).isEqualTo(workers);
    }
  }

  /** PostgreSQL shows new settings also when it could not load pg_hba.conf and kept the old one. */
  @Test
  void accessIsNotBelievedToBeBlockedWhileClientsGetIn() throws Exception {
    try (TestMember one = TestMember.shutPrimary("one", folder)) {
      one.ask("kill", one.postgres.server().kill());
      Path taken = folder.resolve("hba");
      one.postgres = one.with(OddBinaries.readingHosts(taken, one));
      Files.writeString(
          taken,
          HostAuthentication.render(List.of(), true)
              + HostAuthentication.firstClientRules(List.of()));
      assertThatThrownBy(() -> one.ask("start", one.postgres.server().start()))
          .hasMessageContaining("clients are still admitted");
      assertThat(Processes.any(one.settings.dataDirectory())).isFalse();
      Files.writeString(taken, HostAuthentication.render(List.of(), true));
      one.ask("start", one.postgres.server().start());
      Files.writeString(
          taken,
          HostAuthentication.render(List.of(), true)
              + HostAuthentication.firstClientRules(List.of()));
      one.ask("admit", one.postgres.server().admit(true));
      assertThatThrownBy(() -> one.ask("block", one.postgres.server().admit(false)))
          .hasMessageContaining("clients are still admitted");
      Files.writeString(taken, HostAuthentication.render(List.of(), true));
      assertThat(one.ask("block", one.postgres.server().admit(false))).isFalse();
    }
  }

  @Test
  void aServerThatIsTooDamagedForAnyLoginStartsAndReportsItsDamage() throws Exception {
    try (TestMember one = TestMember.shutPrimary("one", folder)) {
      one.ask("kill", one.postgres.server().kill());
      Files.write(one.settings.dataDirectory().resolve("global/pg_filenode.map"), new byte[524]);

      one.ask("start", one.postgres.server().start());

      assertThat(one.ask("probe", one.postgres.diagnostics().probe()))
          .isInstanceOf(Health.Faulty.class);
    }
  }

  /** S14: it is still a planned stop, and reports the end of its WAL. */
  @Test
  void aStopSucceedsEvenIfPgHbaConfCannotBeWritten() throws Exception {
    try (TestMember one = TestMember.shutPrimary("one", folder)) {
      one.ask("admit", one.postgres.server().admit(true));
      Path inTheWay = one.settings.dataDirectory().resolve("pg_hba.conf.tmp");
      Files.createDirectories(inTheWay.resolve("full"));
      assertThatThrownBy(() -> one.ask("block", one.postgres.server().admit(false)))
          .hasMessageContaining("pg_hba.conf.tmp");
      assertThat(one.ask("stop", one.postgres.server().stop())).isPresent();
    }
  }

  /** A busy session keeps serving its client after the postmaster has died. */
  @Test
  void aCrashedServerCountsAsBlockedOnlyWhenItsSessionsAreGone() throws Exception {
    CompletableFuture<Void> query;
    try (TestMember one = TestMember.shutPrimary("one", folder)) {
      one.ask("admit", one.postgres.server().admit(true));
      // Closing this statement would wait for the query.
      Statement statement = one.app().createStatement();
      query = start(statement, BUSY);
      await(() -> count(one, "state = 'active' and usename = 'app'") == 1);
      CompletableFuture<Void> exit = new CompletableFuture<>();
      one.postgres.server().onExit(() -> exit.complete(null));
      long postmaster = Processes.postmaster(one.settings.dataDirectory());
      ProcessHandle.of(postmaster).orElseThrow().destroyForcibly();
      exit.get(1, TimeUnit.MINUTES);
      assertThatThrownBy(() -> one.ask("block", one.postgres.server().admit(false)))
          .hasMessageContaining("still run");
      one.ask("kill", one.postgres.server().kill());
      assertThat(one.ask("block", one.postgres.server().admit(false))).isFalse();
    }
    assertThatThrownBy(query::join).isInstanceOf(CompletionException.class);
  }

  /** Blocking takes a session, and a server that is stopping accepts none. */
  @Test
  void stopBlocksClientsItself() throws Exception {
    try (TestMember one = TestMember.shutPrimary("one", folder)) {
      one.ask("admit", one.postgres.server().admit(true));
      try (Connection client = one.app()) {
        var stopping = one.postgres.server().stop();
        assertThat(one.ask("block", one.postgres.server().admit(false))).isFalse();
        assertThat(one.ask("stop", stopping)).isPresent();
        assertThat(client.isValid(1)).isFalse();
      }
    }
  }

  @Test
  void peersGetInWhileClientsAreBlockedAndStay() throws Exception {
    try (TestMember one = TestMember.shutPrimary("one", folder);
        TestMember two = TestMember.member("two", folder)) {
      one.ask("admit", one.postgres.server().admit(true));
      two.cloneFrom(one);
      two.ask("start", two.postgres.server().start());
      two.ask("follow", two.postgres.replication().follow(one.upstream()));
      one.awaitStreaming(two);
      // The WAL senders of the clone and of the slot's creation may not have exited yet.
      String senders =
          "select pid from pg_stat_replication where application_name = '%s'"
              .formatted(two.copy().applicationName());
      String sender = one.superuserText(senders);
      one.ask("block", one.postgres.server().admit(false));
      assertThat(one.superuserText(senders)).isNotEmpty().isEqualTo(sender);
      two.ask("detach", two.postgres.replication().detach());
      two.ask("follow again", two.postgres.replication().follow(one.upstream()));
      await(
          () ->
              !one.superuserText(senders + " and state = 'streaming' and pid <> " + sender)
                  .isEmpty());
    }
  }

  private void isRefused(Throwable failure) {
    assertThat(((SQLException) failure).getSQLState()).isEqualTo(REFUSED);
  }

  private static void startup(Socket socket) throws IOException {
    byte[] words = "user\0app\0database\0app\0\0".getBytes(StandardCharsets.UTF_8);
    DataOutputStream out = new DataOutputStream(socket.getOutputStream());
    out.writeInt(8 + words.length);
    out.writeInt(3 << 16); // The protocol's version.
    out.write(words);
    out.flush();
  }

  private static boolean ended(Socket socket) throws IOException {
    socket.setSoTimeout(1000);
    InputStream in = socket.getInputStream();
    try {
      in.readAllBytes();
      return true;
    } catch (SocketTimeoutException e) {
      return false;
    } catch (IOException e) {
      return true; // Reset.
    }
  }

  /** Returns the worker processes of pg_prewarm. */
  private static List<ProcessHandle> workers(TestMember of) throws IOException {
    long postmaster = Processes.postmaster(of.settings.dataDirectory());
    return ProcessHandle.of(postmaster)
        .orElseThrow()
        .children()
        .filter(child -> title(child).contains("autoprewarm"))
        .toList();
  }

  private static String title(ProcessHandle process) {
    try {
      return Files.readString(Path.of("/proc", Long.toString(process.pid()), "cmdline"));
    } catch (IOException e) {
      return ""; // It has ended.
    }
  }

  private static long count(TestMember of, String condition) throws Exception {
    return Long.parseLong(
        of.superuserText("select count(*) from pg_stat_activity where " + condition));
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    new Await(POLL_INTERVAL).until(TIMEOUT, condition);
  }

  /** Avoids the common pool, whose only thread is also needed to report a process's exit. */
  private static CompletableFuture<Void> start(Statement statement, String sql) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            statement.execute(sql);
          } catch (SQLException e) {
            throw new CompletionException(e);
          }
        },
        Thread::startVirtualThread);
  }
}
