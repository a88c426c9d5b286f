package dev.regent.docker.history;

import dev.regent.docker.ContainerCluster;
import dev.regent.docker.Member;
import dev.regent.docker.history.Transaction.Access;
import dev.regent.docker.history.Transaction.Append;
import dev.regent.docker.history.Transaction.Read;
import dev.regent.testing.Await;
import dev.regent.testing.cluster.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Concurrent clients on both data members that append to a few lists, and their history. */
public final class Workload implements AutoCloseable {
  private static final int CLIENTS_PER_MEMBER = 4;
  private static final int ACTIVE_LISTS = 5;
  private static final int MOST_ACCESSES = 4;

  /** The active lists move on by one after this many appends, so that reads stay short. */
  private static final int APPENDS_PER_LIST = 40;

  private static final int COMMITS_AS_PROOF = 20;
  private static final Await PACE = new Await(Duration.ofMillis(50));
  private static final Await RETRY = new Await(Duration.ofMillis(300));
  private static final Duration UNLIMITED = Duration.ofDays(7);

  private final Supplier<String> password;
  private final Queue<Transaction> history = new ConcurrentLinkedQueue<>();
  private final AtomicInteger ids = new AtomicInteger();
  private final AtomicInteger values = new AtomicInteger();
  private final ReadWriteLock gate = new ReentrantReadWriteLock(true);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<?>> clients = new ArrayList<>();
  private volatile boolean isClosed;

  private Workload(Supplier<String> password) {
    this.password = password;
  }

  /** Creates empty tables and starts the clients, which ask for the password at each login. */
  public static Workload start(ContainerCluster cluster, Supplier<String> password, long seed) {
    cluster.sql(cluster.primary(), ListSession.TABLES);
    Workload workload = new Workload(password);
    Random seeds = new Random(seed);
    for (Member member : List.of(Member.PG_MASTER, Member.PG_SLAVE)) {
      for (int i = 0; i < CLIENTS_PER_MEMBER; i++) {
        Random random = new Random(seeds.nextLong());
        workload.clients.add(workload.threads.submit(() -> workload.runClient(member, random)));
      }
    }
    return workload;
  }

  private void runClient(Member member, Random random) {
    try (ListSession session = new ListSession(member, password)) {
      PACE.until(
          "the workload is closed",
          UNLIMITED,
          () -> {
            RETRY.until("a primary answers", UNLIMITED, () -> isClosed || runOne(session, random));
            return isClosed;
          });
    }
  }

  private boolean runOne(ListSession session, Random random) {
    gate.readLock().lock();
    try {
      Optional<Transaction> result = session.run(ids.incrementAndGet(), () -> plan(random));
      result.ifPresent(history::add);
      return result.isPresent();
    } finally {
      gate.readLock().unlock();
    }
  }

  private List<Access> plan(Random random) {
    List<Access> accesses = new ArrayList<>();
    for (int i = random.nextInt(MOST_ACCESSES); i >= 0; i--) {
      int key = firstActiveList() + random.nextInt(ACTIVE_LISTS);
      accesses.add(
          random.nextBoolean()
              ? new Append(key, values.incrementAndGet())
              : new Read(key, List.of()));
    }
    return accesses;
  }

  private int firstActiveList() {
    return values.get() / APPENDS_PER_LIST;
  }

  /** Waits until appends that began after this call have been acknowledged. */
  public void awaitCommits() {
    long now = System.nanoTime();
    PACE.until(
        "clients commit",
        TestCluster.TIMEOUT,
        () ->
            history.stream()
                    .filter(each -> each.began() > now && each.isCommitted())
                    .filter(each -> each.appends().findAny().isPresent())
                    .count()
                >= COMMITS_AS_PROOF);
  }

  /** Runs an action while the clients wait between two transactions. Their sessions stay open. */
  private void whileSuspended(Runnable action) {
    gate.writeLock().lock();
    try {
      action.run();
    } finally {
      gate.writeLock().unlock();
    }
  }

  /** Reads every list on the primary, and checks the whole history so far. */
  public List<Anomaly> check(Member primary) {
    // A client that has failed would otherwise go unnoticed; resultNow throws in that case.
    clients.stream().filter(Future::isDone).forEach(Future::resultNow);
    List<Transaction> complete = new ArrayList<>();
    whileSuspended(
        () -> {
          complete.addAll(history);
          complete.add(readEverything(primary));
        });
    return Checker.check(complete);
  }

  private Transaction readEverything(Member primary) {
    List<Access> reads =
        IntStream.range(0, firstActiveList() + ACTIVE_LISTS)
            .<Access>mapToObj(key -> new Read(key, List.of()))
            .toList();
    try (ListSession session = new ListSession(primary, password)) {
      Supplier<Optional<Transaction>> attempt =
          () -> session.run(ids.incrementAndGet(), () -> reads).filter(Transaction::isCommitted);
      return PACE.present("all lists are read on " + primary, TestCluster.TIMEOUT, attempt::get);
    }
  }

  /** Saves the history, so that the transactions that an anomaly names can be looked up. */
  public void save(Path file) {
    try {
      Files.write(file, history.stream().map(Transaction::toString).toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the number of transactions with each outcome. */
  public String summary() {
    return history.stream()
        .collect(Collectors.groupingBy(Transaction::outcome, Collectors.counting()))
        .toString();
  }

  @Override
  public void close() {
    isClosed = true;
    threads.close();
  }
}
