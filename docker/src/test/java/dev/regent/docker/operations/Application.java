package dev.regent.docker.operations;

import static dev.regent.docker.Member.PG_MASTER;
import static dev.regent.docker.Member.PG_SLAVE;
import static dev.regent.docker.Member.PG_SLAVE_NEW;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.docker.Client;
import dev.regent.docker.Member;
import dev.regent.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Clients that write on every member that lets them, and a report that reads from a standby. */
final class Application implements AutoCloseable {
  static final int POOLER_PORT = 6432;
  static final int PROXY_PORT = 6433;
  static final int READ_PORT = 6434;

  /** The table {@code ledger} has no key, so that a subscriber's duplicate rows are noticed. */
  static final String TABLES =
      """
      create table ledger (id int not null);
      create index on ledger (id);
      create table total as select 0 as n;
      create table stock (id int primary key, label text);
      create table churn (n int) with (autovacuum_enabled = off, vacuum_truncate = off);
      grant all on ledger, total to app""";

  private static final String REPORT = "select n - (select count(*) from ledger) from total";
  private static final Await PACE = new Await(Duration.ofMillis(100));
  private static final Await RETRY = new Await(Duration.ofMillis(600));
  private static final Duration UNLIMITED = Duration.ofDays(7);

  /** An acknowledged write. */
  record Write(int id, Member member, long system) {}

  private final Ledger ledger;
  private final WriteGate gate;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> clients = new ArrayList<>();
  private volatile Optional<Write> last = Optional.empty();
  private volatile int reportedAt;
  private volatile String password = "";
  private volatile boolean isClosed;

  Application(Ledger ledger) {
    this.ledger = ledger;
    this.gate = new WriteGate(ledger, ", counted as (update total set n = n + 1)");
  }

  void start() {
    for (Member member : List.of(PG_MASTER, PG_SLAVE, PG_SLAVE_NEW)) {
      repeat(member.postgresPort(), PACE, client -> write(member, client));
    }
    repeat(READ_PORT, RETRY, this::report);
  }

  /** Adds about 1 MB of WAL per second. */
  void startWritingWal() {
    String message = "select pg_logical_emit_message(true, '', repeat('x', 128 << 10))";
    repeat(PROXY_PORT, PACE, client -> client.answer(message).isPresent());
  }

  String password() {
    return password;
  }

  void setPassword(String next) {
    password = next;
  }

  private void repeat(int port, Await pace, Predicate<Client> request) {
    clients.add(threads.submit(() -> runClient(port, pace, request)));
  }

  private void runClient(int port, Await pace, Predicate<Client> request) {
    // The timeout outlasts a freeze, so that the session is still open when the member resumes.
    try (Client client = new Client(port, this::password, Duration.ofSeconds(20))) {
      pace.until(
          "the application is closed",
          UNLIMITED,
          () -> {
            RETRY.until("a server answers", UNLIMITED, () -> isClosed || request.test(client));
            return isClosed;
          });
    }
  }

  private boolean write(Member member, Client client) {
    return gate.write(client, (id, server) -> record(new Write(id, member, server.system())))
        .isPresent();
  }

  private Write record(Write write) {
    last = Optional.of(write);
    return write;
  }

  private boolean report(Client client) {
    Optional<String> difference = client.answer(REPORT);
    if (difference.isPresent()) {
      assertThat(difference).as("the report sees whole transactions").contains("0");
      reportedAt = ledger.lastId();
    }
    return difference.isPresent();
  }

  /** Waits for the acknowledgement of a write that began after this call. */
  Write awaitWrite() {
    return awaitWrites(1);
  }

  Write awaitWrites(int count) {
    int wanted = ledger.lastId() + count;
    return new Await(Duration.ofMillis(20))
        .present(
            "a primary acknowledges writes",
            Deployment.PATIENCE,
            () -> last.filter(write -> write.id() >= wanted));
  }

  /** Fails if a write that begins after this call is acknowledged within this time. */
  void assertNoWrite(Duration time) {
    int begun = ledger.lastId();
    PACE.never(
        "a write is acknowledged", time, () -> last.filter(it -> it.id() > begun).isPresent());
  }

  /** Waits until a report has completed after this write began. Fails if a client has failed. */
  void awaitReport(int id) {
    for (Future<?> client : clients) {
      if (client.isDone()) {
        throw new AssertionError("a client has failed", client.exceptionNow());
      }
    }
    PACE.until("the report completes", Deployment.PATIENCE, () -> reportedAt >= id);
  }

  /** Runs a query while the clients wait between two writes. */
  <T> T betweenWrites(Supplier<T> query) {
    return gate.betweenWrites(query);
  }

  @Override
  public void close() {
    isClosed = true;
    threads.close();
  }
}
