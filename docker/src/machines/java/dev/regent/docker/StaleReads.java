package dev.regent.docker;

import dev.regent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Commits rising numbers on whichever machine is the primary, and reads them in an open session on
 * one machine. A read is stale if that machine claims to be the primary, but lacks a number that
 * was acknowledged before the query was sent.
 */
final class StaleReads implements AutoCloseable {
  static final String TABLE = "create table numbers (number bigserial primary key)";

  private static final String READ =
      """
      select concat_ws(' ', pg_is_in_recovery(), coalesce(max(number), 0), (extract(epoch from clock_timestamp()) * 1000)::int8)
      from numbers""";

  private static final Duration INTERVAL = Duration.ofMillis(200);

  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong answers = new AtomicLong();
  private final List<Long> staleAt = new CopyOnWriteArrayList<>();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private volatile boolean isClosed;

  StaleReads(String password, Machine watched, Machine other) {
    for (Machine each : List.of(watched, other)) {
      repeat(each, password, this::write);
    }
    repeat(watched, password, this::read);
  }

  /** Waits until a further number is acknowledged. */
  void awaitWrite() {
    awaitIncrease("a number is acknowledged", acknowledged);
  }

  /** Waits until a further number is acknowledged, and the watched machine answers again. */
  void awaitProgress() {
    awaitWrite();
    awaitIncrease("a read is answered", answers);
  }

  private static void awaitIncrease(String what, AtomicLong counter) {
    long before = counter.get();
    new Await().until(what, VirtualMachine.TIMEOUT, () -> counter.get() > before);
  }

  int count() {
    return staleAt.size();
  }

  /** Returns the time from the first stale read to the last, on the watched machine's clock. */
  Duration span() {
    return staleAt.isEmpty()
        ? Duration.ZERO
        : Duration.ofMillis(staleAt.getLast() - staleAt.getFirst());
  }

  @Override
  public void close() {
    isClosed = true;
    new Await()
        .until(
            "the sessions end",
            VirtualMachine.TIMEOUT,
            () -> threads.stream().noneMatch(Thread::isAlive));
  }

  private void write(Client client) {
    // A rejected INSERT would end the session, and fill a standby's log.
    client
        .answer("select 1 where not pg_is_in_recovery()")
        .flatMap(primary -> client.answer("insert into numbers default values returning number"))
        .ifPresent(number -> acknowledged.accumulateAndGet(Long.parseLong(number), Math::max));
  }

  private void read(Client client) {
    long expected = acknowledged.get();
    Optional<String[]> answer = client.answer(READ).map(row -> row.split(" ", -1));
    answer.ifPresent(row -> answers.incrementAndGet());
    answer
        .filter(row -> row[0].equals("f") && Long.parseLong(row[1]) < expected)
        .ifPresent(row -> staleAt.add(Long.parseLong(row[2])));
  }

  /** The socket timeout outlasts a pause, so that the session survives it. */
  private void repeat(Machine machine, String password, Consumer<Client> step) {
    Runnable loop =
        () -> {
          try (Client client =
              new Client(machine.address() + ":5432", () -> password, Duration.ofSeconds(60))) {
            while (!isClosed) {
              step.accept(client);
              Await.elapse(INTERVAL);
            }
          }
        };
    threads.add(Thread.ofPlatform().daemon().start(loop));
  }
}
