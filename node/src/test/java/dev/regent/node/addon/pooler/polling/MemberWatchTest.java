package dev.regent.node.addon.pooler.polling;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.regent.node.runtime.Deadline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each member is only an HTTP server. */
class MemberWatchTest {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration DEADLINE = Duration.ofSeconds(20);

  private HttpServer primary;
  private HttpServer removed;
  private HttpServer added;

  private final BlockingQueue<String> queries = new LinkedBlockingQueue<>();
  private final AtomicBoolean hasAnswered = new AtomicBoolean();
  private volatile String told = "";
  private volatile boolean handedOver;
  private volatile boolean upgrading;

  @BeforeEach
  void start() throws IOException {
    primary = server(() -> !handedOver);
    removed = server(() -> false);
    added = server(() -> handedOver);
    told = address(primary) + ", " + address(removed);
  }

  @AfterEach
  void stop() {
    List.of(primary, removed, added).forEach(each -> each.stop(0));
  }

  @Test
  void theMemberListFollowsThePrimarysReport() throws InterruptedException {
    MemberWatch watch =
        MemberWatch.forPooler(
            new DoctorReplies(6432, new PgBouncerVersion(1, 24), Optional::empty));
    watch.watch(List.of(endpoint(primary), endpoint(removed)));
    await(watch, Set.of(endpoint(primary)), List.of(endpoint(primary), endpoint(removed)));

    told = address(primary) + ", " + address(added);
    await(watch, Set.of(endpoint(primary)), List.of(endpoint(primary), endpoint(added)));

    handedOver = true;
    await(watch, Set.of(endpoint(added)), List.of(endpoint(primary), endpoint(added)));
  }

  @Test
  void anyMemberSaysThatPostgresIsBeingUpgraded() throws InterruptedException {
    MemberWatch watch =
        MemberWatch.forPooler(
            new DoctorReplies(6432, new PgBouncerVersion(1, 24), Optional::empty));
    watch.watch(List.of(endpoint(primary), endpoint(removed)));
    await(watch, Set.of(endpoint(primary)), List.of(endpoint(primary), endpoint(removed)));
    assertThat(watch.isUpgrading()).isFalse();

    upgrading = true;
    awaitUpgrading(watch, true);
    upgrading = false;
    awaitUpgrading(watch, false);
  }

  @Test
  void noPauseIsReportedWhileAnEarlierAnswerMayStillEndIt() throws InterruptedException {
    told = address(primary);
    try (MemberWatch watch =
        MemberWatch.forPooler(
            new DoctorReplies(6432, new PgBouncerVersion(1, 24), Optional::empty))) {
      watch.watch(List.of(endpoint(primary)));
      await(watch, Set.of(endpoint(primary)), List.of(endpoint(primary)));
      handedOver = true;
      watch.reportPaused(true);
      queries.clear();
      assertThat(List.of(queries.take(), queries.take(), queries.take()))
          .allMatch(query -> query.contains("paused=no"));

      Deadline deadline = Deadline.after(DEADLINE);
      while (!queries.take().contains("paused=yes")) {
        watch.admitting(POLL_INTERVAL);
        assertThat(deadline.hasPassed()).isFalse();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"another member is primary", "the port closes", "the answer arrives"})
  void aSlowPrimaryKeepsItsClientsUntil(String event) throws Exception {
    ServerSocket postgres = new ServerSocket(0, 1000, InetAddress.getLoopbackAddress());
    Semaphore answers = new Semaphore(1);
    HttpServer slow = server(() -> isFirstAnswer(answers));
    Endpoint busy =
        Endpoint.parse(
            "127.0.0.1:%d:%d".formatted(postgres.getLocalPort(), slow.getAddress().getPort()));
    told = "";
    List<Endpoint> both = List.of(busy, endpoint(added));
    try (MemberWatch watch = MemberWatch.forPrimary()) {
      watch.watch(both);
      Deadline deadline = Deadline.after(DEADLINE);
      while (!watch.admitting(POLL_INTERVAL).contains(busy) || !watch.isSilent(busy)) {
        assertThat(deadline.hasPassed()).isFalse();
      }

      switch (event) {
        case "another member is primary" -> handedOver = true;
        case "the port closes" -> postgres.close();
        default -> answers.release();
      }

      await(watch, handedOver ? Set.of(endpoint(added)) : Set.of(), both);
    } finally {
      answers.release(1000);
      slow.stop(0);
      postgres.close();
    }
  }

  /** Each answer needs a permit, and only the first one admits clients. */
  private boolean isFirstAnswer(Semaphore answers) {
    answers.acquireUninterruptibly();
    return !hasAnswered.getAndSet(true);
  }

  private static void awaitUpgrading(MemberWatch watch, boolean wanted)
      throws InterruptedException {
    long end = System.nanoTime() + DEADLINE.toNanos();
    while (watch.isUpgrading() != wanted) {
      watch.admitting(POLL_INTERVAL);
      assertThat(System.nanoTime()).isLessThan(end);
    }
  }

  private static void await(MemberWatch watch, Set<Endpoint> admitting, List<Endpoint> asked)
      throws InterruptedException {
    long end = System.nanoTime() + DEADLINE.toNanos();
    while (!watch.admitting(POLL_INTERVAL).equals(admitting) || !watch.watched().equals(asked)) {
      assertThat(System.nanoTime()).as("asks %s", watch.watched()).isLessThan(end);
    }
  }

  private interface Admits {
    boolean now();
  }

  private HttpServer server(Admits admits) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/pooler",
        exchange -> {
          if (!told.isEmpty()) {
            exchange.getResponseHeaders().add("Regent-Member", address(server));
            exchange.getResponseHeaders().add("Regent-Members", told);
          }
          if (upgrading) {
            exchange.getResponseHeaders().add("Regent-Upgrade", "yes");
          }
          exchange.sendResponseHeaders(admits.now() ? 200 : 503, -1);
          exchange.close();
          queries.add(exchange.getRequestURI().getQuery());
        });
    server.start();
    return server;
  }

  private static Endpoint endpoint(HttpServer server) {
    return Endpoint.parse(address(server));
  }

  private static String address(HttpServer server) {
    return "127.0.0.1:5432:" + server.getAddress().getPort();
  }
}
