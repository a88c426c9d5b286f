package dev.regent.node.fencing;

import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A fence that needs no privileges. It blocks clients through PostgreSQL's pg_hba.conf. A second
 * process, the guard, watches the lease. If the lease ends before the node has blocked clients, the
 * guard suspends PostgreSQL and kills it shortly afterwards.
 *
 * <p>Client access is open while there is a lease, or while read-only clients are admitted. The
 * node tells the guard the end of each lease before it admits clients. It tells the guard to stop
 * watching only after it has blocked them.
 */
public final class ProcessFence implements Fence {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessFence.class);

  /**
   * How long before the end of the lease the node blocks clients itself, so that the guard does not
   * have to kill PostgreSQL. A short lease uses a smaller margin.
   */
  private static final Duration MARGIN = Duration.ofMillis(400);

  /** How long the guard of a standby may take to answer. It has no lease to enforce. */
  private static final Duration READERS_PATIENCE = Duration.ofSeconds(5);

  private final FencedServer server;
  private final Guard.Starter guards;
  private volatile Duration lease;
  private volatile Duration margin;
  private final LeaseClock time;
  private final SerialCalls calls = new SerialCalls();
  private final Object prolonging = new Object();

  private volatile Optional<Guard> guard = Optional.empty();
  private Optional<Long> leased = Optional.empty();
  private boolean readers;
  private volatile boolean shutting;
  private volatile Runnable killListener = () -> {};

  /**
   * Creates the fence. Nothing changes until {@link #install}.
   *
   * @param server a server that starts with client access blocked
   */
  public ProcessFence(FencedServer server, Guard.Starter guards, Duration lease) {
    this(server, guards, lease, new LeaseClock.OfTheSystem());
  }

  ProcessFence(FencedServer server, Guard.Starter guards, Duration lease, LeaseClock time) {
    this.server = server;
    this.guards = guards;
    this.lease = lease;
    this.margin = marginOf(lease);
    this.time = time;
  }

  private static Duration marginOf(Duration lease) {
    Duration share = lease.multipliedBy(2).dividedBy(5);
    return share.compareTo(MARGIN) < 0 ? share : MARGIN;
  }

  @Override
  public void setTiming(Duration lease, Duration hold) {
    this.lease = lease;
    this.margin = marginOf(lease);
  }

  @Override
  public CompletionStage<Void> install() {
    return calls.run("starting the guard process", this::startGuard);
  }

  @Override
  public void onKill(Runnable listener) {
    killListener = listener;
  }

  private void startGuard() throws IOException, InterruptedException {
    guard = Optional.of(guards.start(() -> killListener.run()));
  }

  @Override
  public CompletionStage<Boolean> open(long untilNanos) {
    renewed(untilNanos);
    return calls.call("opening client access", () -> openUntil(untilNanos));
  }

  @Override
  public void renewed(long untilNanos) {
    if (shutting) {
      Threads.virtual("fence: a longer lease", () -> extendLease(untilNanos));
    }
  }

  @Override
  public CompletionStage<Void> close() {
    return calls.run("blocking clients", this::endLease);
  }

  @Override
  public CompletionStage<Void> readers(boolean admitted) {
    return calls.run(
        "changing access for read-only clients",
        () -> {
          readers = admitted;
          if (admitted) {
            admit(true);
          } else if (!isLeased()) {
            admit(false);
          }
        });
  }

  /**
   * Does nothing, because only a firewall can block outgoing connections. To detach a standby from
   * the old primary, it is sufficient to clear {@code primary_conninfo}.
   */
  @Override
  public CompletionStage<Void> block(List<String> oldPrimary) {
    return CompletableFuture.completedStage(null);
  }

  /** Does nothing, because PostgreSQL's pg_hba.conf already lists the members. */
  @Override
  public CompletionStage<Void> peers(List<Peer> others) {
    return CompletableFuture.completedStage(null);
  }

  @Override
  public CompletionStage<Boolean> verify() {
    return calls.call(
        "checking the guard process",
        () -> {
          boolean answers = guard.isPresent() && patient(guard.get()).answers();
          if (!answers) {
            replaceGuard();
          }
          if (readers) {
            readmit();
          }
          return answers;
        });
  }

  /** Bypasses the other calls, which may be waiting for the suspended server. */
  @Override
  public CompletionStage<Boolean> mayHaveSuspendedSince(long nanos) {
    return CompletableFuture.supplyAsync(
        () -> guard.filter(current -> mayHaveSuspended(current, nanos)).isPresent(),
        Threads.virtualPerTask("fence: asking the guard"));
  }

  private static boolean mayHaveSuspended(Guard current, long nanos) {
    try {
      return current.hasSuspendedSince(nanos);
    } catch (IOException e) {
      return true; // The doubt does not last, because verify replaces a guard that stays silent.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  @Override
  public Description describe() {
    return new Description(
        "process",
        "no firewall: shortly before the lease of "
            + lease.toMillis()
            + " ms expires, a guard process suspends and then kills PostgreSQL if this node hangs or is dead. Not covered: node and guard stopped or killed together (PostgreSQL then serves clients until the node is started again), a suspended machine, and connections to an old primary, "
            + "which no firewall blocks. This fence cannot hold sessions: they end with the lease, regardless of timing.hold");
  }

  /**
   * Informs the guard of a renewed lease at once, even while this fence is still blocking clients.
   * On a busy machine the guard would otherwise kill PostgreSQL unnecessarily.
   */
  private void extendLease(long until) {
    try {
      synchronized (prolonging) { // The guard must not get a lease after it was released.
        if (shutting && guard.isPresent()) {
          guard.get().lease(guardActsAt(until));
        }
      }
    } catch (IOException e) {
      LOG.debug("the guard process was not informed of the renewed lease: {}", e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Returns the time at which the guard suspends PostgreSQL. This is a quarter of the margin before
   * the end of the lease, so that PostgreSQL has stopped serving clients when the lease ends.
   */
  private long guardActsAt(long until) {
    return until - margin.toNanos() / 4;
  }

  private boolean openUntil(long until) throws IOException, InterruptedException {
    if (!passToGuard(until)) {
      return false;
    }
    leased = Optional.of(until);
    long due = until - margin.toNanos();
    time.at(due, () -> onRenewalOverdue(due, until));
    boolean open = admit(true);
    if (until - time.nanos() <= 0) {
      endLease();
      return false;
    }
    return open;
  }

  /**
   * Admits read-only clients again, because PostgreSQL starts with clients blocked after every
   * restart. If PostgreSQL is not ready yet, the attempt fails and the next {@link #verify} retries
   * it.
   */
  private void readmit() {
    try {
      admit(true);
    } catch (FenceException e) {
      LOG.debug("read-only clients are not admitted yet: {}", e.getMessage());
    }
  }

  /**
   * Whether there is a lease. An expired one does not count, even if blocking clients has failed.
   */
  private boolean isLeased() {
    return leased.filter(until -> until - time.nanos() > 0).isPresent();
  }

  /**
   * Replacing the guard ends all sessions, so a slow guard gets as much time as is safe: until this
   * node has to block clients itself.
   */
  private Guard patient(Guard current) {
    current.waitUntil(
        leased
            .map(until -> until - 2 * margin.toNanos())
            .orElse(time.nanos() + (readers ? READERS_PATIENCE.toNanos() : 0)));
    return current;
  }

  /** Passes the lease to the guard, which must know it before clients are admitted. */
  private boolean passToGuard(long until) throws IOException, InterruptedException {
    try {
      return guard.isPresent() && patient(guard.get()).lease(guardActsAt(until));
    } catch (IOException e) {
      LOG.error("{}", e.getMessage());
      replaceGuard();
      return false;
    }
  }

  private void endLease() throws IOException, InterruptedException {
    if (isSuspended()) {
      // PostgreSQL is suspended, so it serves no client. The guard kills it unless the lease is
      // renewed.
      return;
    }
    shutting = true;
    try {
      if (!readers) {
        admit(false);
      }
    } finally {
      synchronized (prolonging) {
        shutting = false;
      }
    }
    leased = Optional.empty();
    if (guard.isPresent()) {
      try {
        guard.get().release();
      } catch (IOException e) {
        LOG.error("{}", e.getMessage());
        replaceGuard();
      }
    }
  }

  /**
   * Whether the guard has suspended PostgreSQL. This method asks the guard only once the time for
   * the suspension has come. Before that time the answer is known to be no, and asking a hung guard
   * would only cause a delay.
   */
  private boolean isSuspended() throws InterruptedException {
    boolean due = leased.filter(until -> time.nanos() - guardActsAt(until) >= 0).isPresent();
    try {
      return due && guard.isPresent() && guard.get().suspends();
    } catch (IOException e) {
      return false; // The attempt to block access will report the problem.
    }
  }

  /**
   * A late alarm means that this node was paused, so its heartbeat is only now being sent. Blocking
   * ends all sessions, and therefore waits briefly for that renewal, if enough of the lease is left
   * to block afterwards. The guard still enforces the lease meanwhile.
   */
  private void onRenewalOverdue(long due, long until) {
    long grace = margin.toNanos() / 8;
    if (time.nanos() - due > grace && until - time.nanos() > margin.toNanos() / 2) {
      time.at(time.nanos() + grace, () -> blockBeforeEnd(until));
    } else {
      var unused = blockBeforeEnd(until);
    }
  }

  /**
   * Blocks clients shortly before the lease ends. They lose their sessions, but PostgreSQL goes on
   * running.
   */
  CompletionStage<Void> blockBeforeEnd(long until) {
    return calls
        .run(
            "blocking clients at the end of the lease",
            () -> {
              if (leased.equals(Optional.of(until))) {
                endLease();
              }
            })
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                LOG.error(
                    "{}. The guard process kills PostgreSQL when the lease ends",
                    failure.getMessage());
              }
            });
  }

  /**
   * Replaces a guard that does not answer. The old guard keeps running until clients are blocked or
   * PostgreSQL has been killed, because no client may be served without a guard.
   */
  private void replaceGuard() throws IOException, InterruptedException {
    try {
      admit(false);
    } catch (FenceException e) {
      LOG.error("clients cannot be blocked, so PostgreSQL is killed: {}", e.getMessage());
      kill();
    }
    leased = Optional.empty();
    if (guard.isPresent()) {
      guard.get().stop();
      guard = Optional.empty();
    }
    startGuard();
  }

  /** Kills PostgreSQL. If the node cannot do that itself, it asks the guard to do it. */
  private void kill() throws IOException, InterruptedException {
    try {
      server.kill().toCompletableFuture().join();
    } catch (CompletionException e) {
      if (guard.isEmpty()) {
        throw new FenceException(Failures.describe(e), e);
      }
      LOG.error(
          "this node cannot kill PostgreSQL, so the guard process kills it: {}",
          Failures.describe(e));
      guard.get().killServer();
    }
    killListener.run();
  }

  private boolean admit(boolean clients) {
    try {
      return server.admit(clients).toCompletableFuture().join();
    } catch (CompletionException e) {
      throw new FenceException(Failures.describe(e), e);
    }
  }
}
