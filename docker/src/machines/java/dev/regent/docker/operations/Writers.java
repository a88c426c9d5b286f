package dev.regent.docker.operations;

import dev.regent.docker.Client;
import dev.regent.docker.Machine;
import dev.regent.testing.Await;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Clients that write on every data member that lets them. Some keep their sessions, which would
 * show two primaries. The others log in for each write, and measure the availability.
 */
final class Writers implements AutoCloseable {
  private static final Await PACE = new Await(Duration.ofMillis(200));
  private static final Duration UNLIMITED = Duration.ofDays(7);

  /** A write that a new session had acknowledged. */
  record Write(int id, Machine member, Ledger.Server server) {}

  final Ledger ledger = new Ledger();

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final WriteGate gate = new WriteGate(ledger, "");
  private final Set<Long> timelines = new HashSet<>();
  private volatile String password = "";
  private volatile Consumer<String> journal = line -> {};
  private volatile boolean isClosed;
  private Optional<Write> last = Optional.empty();
  private long lastNanos = System.nanoTime();
  private long longestGapNanos;

  void start(String appPassword, Consumer<String> gaps) {
    journal = gaps;
    password = appPassword;
    for (Machine member : Servers.DATA) {
      threads.execute(() -> run(member, false));
      threads.execute(() -> run(member, true));
    }
  }

  Client connect(String address) {
    return new Client(address + ":5432", () -> password, Duration.ofSeconds(20));
  }

  private void run(Machine member, boolean logsInEachTime) {
    try (Client client = connect(member.address())) {
      Runnable logOut = client::close;
      PACE.until(
          "the writers are closed",
          UNLIMITED,
          () -> {
            Optional<Write> write =
                gate.write(client, (id, server) -> new Write(id, member, server));
            if (logsInEachTime && write.isPresent()) {
              record(write.get());
              logOut.run();
            }
            return isClosed;
          });
    }
  }

  private synchronized void record(Write write) {
    long now = System.nanoTime();
    longestGapNanos = Math.max(longestGapNanos, now - lastNanos);
    long millis = Duration.ofNanos(now - lastNanos).toMillis();
    if (millis >= 1000) {
      journal.accept("  a gap of %d ms ends with %s".formatted(millis, write));
    }
    lastNanos = now;
    timelines.add(write.server().timeline());
    last = Optional.of(write);
  }

  /** Begins a new measurement of the longest time without a write. */
  synchronized void resetOutage() {
    lastNanos = System.nanoTime();
    longestGapNanos = 0;
  }

  synchronized Duration longestOutage() {
    return Duration.ofNanos(Math.max(longestGapNanos, System.nanoTime() - lastNanos));
  }

  /** Counts the timelines with writes. Their numbers have gaps, so a difference would be wrong. */
  synchronized int promotions() {
    return timelines.size();
  }

  private synchronized Optional<Write> last() {
    return last;
  }

  /**
   * Waits until a new session has committed a write that began after this call.
   *
   * @param abort throws if the wait must end early
   */
  Write awaitWrite(Duration limit, Runnable abort) {
    int begun = ledger.lastId();
    return new Await()
        .present(
            "a new session commits",
            limit,
            () -> {
              abort.run();
              return last().filter(write -> write.id() > begun);
            });
  }

  /** Runs a query while no write is in progress. */
  <T> T betweenWrites(Supplier<T> query) {
    return gate.betweenWrites(query);
  }

  @Override
  public void close() {
    isClosed = true;
    threads.close();
  }
}
