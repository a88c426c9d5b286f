package dev.regent.node.fencing;

import dev.regent.core.values.Marking;
import dev.regent.node.runtime.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A fence of nftables rules. Client access depends on a set element that the kernel removes when
 * the lease ends, even if this process hangs or is dead.
 */
public final class NftablesFence implements Fence {
  private static final Logger LOG = LoggerFactory.getLogger(NftablesFence.class);

  /**
   * How much longer an nft call may take than the previous call did. If a call exceeds this
   * allowance, the set element that it added would outlive the lease, so {@code setUntil} corrects
   * the element's timeout.
   */
  private static final Duration SLACK = Duration.ofMillis(50);

  /**
   * A shorter time counts as expired. Kernels without a fix of October 2024 round a timeout down to
   * ticks of up to 10 ms, and never remove an element whose timeout becomes zero.
   */
  private static final long MIN_TIMEOUT_MILLIS = 10;

  /** How many calls may be spent on one change, if they are unexpectedly fast or slow. */
  private static final int ATTEMPTS = 3;

  /**
   * Applies a batch of nft commands. The batch is built as late as possible, because it may contain
   * a relative timeout.
   */
  interface Firewall {
    Nft.Outcome apply(Supplier<String> batch) throws IOException, InterruptedException;

    /** Returns the id of the process that applies the batches; 0 if there is none. */
    default long processId() {
      return 0;
    }
  }

  private record NftFirewall(Nft nft) implements Firewall {
    @Override
    public Nft.Outcome apply(Supplier<String> batch) throws IOException, InterruptedException {
      return nft.apply(batch);
    }

    @Override
    public long processId() {
      return nft.processId();
    }
  }

  /** Finds the connections that exited PostgreSQL processes have left behind. */
  interface Orphans {
    Set<OrphanedSockets.Connection> find() throws IOException;
  }

  private final Firewall nft;
  private final LongSupplier clock;
  private final Ruleset rules;
  private final Orphans orphans;
  private volatile Duration lease;
  private volatile Duration hold = Duration.ZERO;
  private final SerialCalls calls = new SerialCalls();

  private List<Peer> peers;
  private List<String> detached = List.of();
  private String installed = "";
  private volatile boolean marking;
  private volatile boolean removable;
  private volatile Optional<String> source = Optional.empty();

  /** Whether client access is known to be blocked, so that there is no lease to extend. */
  private boolean blocked;

  /** Whether read-only clients are admitted, which a new table must continue. */
  private boolean admitsReaders;

  /** Whether a primary may have served clients here since the last search for orphaned sockets. */
  private boolean mayHaveOrphans = true;

  /** The orphaned sockets whose data the rules turn into resets. */
  private volatile Set<OrphanedSockets.Connection> knownOrphans = Set.of();

  /**
   * The expected duration of the next nft call, in nanoseconds. It is subtracted from the timeout,
   * so that the set element does not outlive the lease.
   */
  private long margin = SLACK.toNanos();

  /** The nft process at the last listing of the table; 0 if that listing showed a change. */
  private volatile long verifiedBy;

  private final Deadline nextListing = Deadline.expired(Duration.ofSeconds(10));

  private volatile Runnable onCut = () -> {};
  private volatile Optional<Long> broken = Optional.empty();

  /**
   * Creates the fence. The firewall does not change until {@link #install}.
   *
   * @param nft the path or name of the {@code nft} program
   * @param port the port of PostgreSQL on every member
   * @param primaryPort an additional port that is open on the primary only; 0 for none
   * @param lease the length of the lease, for {@link #describe}
   */
  public NftablesFence(String nft, int port, int primaryPort, List<Peer> peers, Duration lease) {
    this(
        new NftFirewall(new Nft(nft, new Ruleset(port, primaryPort).adopt())),
        System::nanoTime,
        new Ruleset(port, primaryPort),
        new OrphanedSockets(Path.of("/proc/self/net"), port)::find,
        peers,
        lease);
  }

  NftablesFence(
      Firewall nft,
      LongSupplier clock,
      Ruleset rules,
      Orphans orphans,
      List<Peer> peers,
      Duration lease) {
    this.orphans = orphans;
    this.rules = rules;
    this.nft = nft;
    this.clock = clock;
    this.peers = List.copyOf(peers);
    this.lease = lease;
  }

  @Override
  public CompletionStage<Void> install() {
    return calls.run("loading the firewall rules", this::installRules);
  }

  @Override
  public CompletionStage<Boolean> open(long untilNanos) {
    return calls.call("opening client access", () -> openUntil(untilNanos));
  }

  /**
   * Heartbeats renew the lease when at least half of it remains, so the hold is not armed in normal
   * operation.
   */
  @Override
  public Optional<HoldTimes> holdTimes() {
    return Optional.of(new HoldTimes(lease.multipliedBy(2).dividedBy(5), hold))
        .filter(times -> times.limit().isPositive());
  }

  /** A slow call only prolongs the hold, which is safe because a hold lets no data out. */
  @Override
  public CompletionStage<Void> hold(long untilNanos) {
    return calls.run(
        "changing the hold on sessions",
        () -> {
          long millis = Duration.ofNanos(untilNanos - clock.getAsLong()).toMillis();
          apply(millis >= MIN_TIMEOUT_MILLIS ? rules.hold(millis) : rules.endHold());
        });
  }

  @Override
  public CompletionStage<Void> close() {
    return calls.run("blocking clients", this::blockClients);
  }

  @Override
  public CompletionStage<Void> readers(boolean admitted) {
    return calls.run(
        "changing access for read-only clients",
        () -> {
          if (admitted) {
            resetOrphans();
            apply(rules.readers(true));
            admitsReaders = true;
          } else {
            admitsReaders = false;
            applyOrInstall(rules.readers(false));
          }
        });
  }

  @Override
  public CompletionStage<Void> block(List<String> oldPrimary) {
    return calls.run(
        "blocking the connection to the old primary",
        () -> {
          oldPrimary.forEach(this::sendNotice);
          detached = List.copyOf(oldPrimary);
          applyOrInstall(rules.detach(detached));
        });
  }

  /** Without the notice, the clients of a node that hangs would wait until their hold expires. */
  private void sendNotice(String oldPrimary) {
    try {
      if (marking) {
        rules.marks().sendNotice(oldPrimary);
      }
    } catch (IOException | RuntimeException e) { // No failure may prevent the block (S5).
      LOG.debug("no notice was sent to the old primary at {}: {}", oldPrimary, e.getMessage());
    }
  }

  /** If the rules were removed, their next installation includes these members. */
  @Override
  public CompletionStage<Void> peers(List<Peer> others) {
    return calls.run(
        "admitting the other members",
        () -> {
          peers = List.copyOf(others);
          if (isIntact()) {
            apply(rules.peers(peers));
          }
        });
  }

  @Override
  public CompletionStage<Boolean> verify() {
    if (isStillOwned() && knownOrphans.isEmpty()) {
      return CompletableFuture.completedStage(true);
    }
    return calls.call(
        "checking the firewall rules",
        () -> {
          boolean intact = isStillOwned() || verifyListing();
          if (!intact) {
            broken = Optional.of(System.nanoTime());
            reinstall();
          } else if (!knownOrphans.isEmpty()) {
            forgetClosedOrphans();
          }
          return intact;
        });
  }

  @Override
  public Optional<Duration> lastBroken() {
    return broken.map(at -> Duration.ofNanos(System.nanoTime() - at));
  }

  /**
   * No other program can change a table while its owner runs. Listing it is expensive, so only one
   * check in ten seconds does that.
   */
  private boolean isStillOwned() {
    long owner = verifiedBy;
    return !removable && owner != 0 && owner == nft.processId() && !nextListing.hasPassed();
  }

  private boolean verifyListing() throws IOException, InterruptedException {
    boolean intact = isIntact();
    verifiedBy = intact ? nft.processId() : 0;
    nextListing.renew();
    return intact;
  }

  private boolean isIntact() throws IOException, InterruptedException {
    Nft.Outcome listing = applyUntilAnswered(rules.list());
    // A listing shows no elements.
    return listing.done()
        && Ruleset.normalized(listing.output()).equals(installed)
        && (!admitsReaders || applyUntilAnswered(rules.findReaders()).done());
  }

  @Override
  public void onCut(Runnable listener) {
    onCut = listener;
  }

  @Override
  public void setTiming(Duration lease, Duration hold) {
    this.lease = lease;
    this.hold = hold;
  }

  @Override
  public Description describe() {
    return new Description(
        "nftables",
        "the kernel blocks clients when the lease of "
            + lease.toMillis()
            + " ms ends, even if this node hangs");
  }

  private void blockClients() throws IOException, InterruptedException {
    applyOrInstall(rules.close() + rules.endHold() + rules.holdProvisionally(0));
    blocked = true;
  }

  /**
   * Keeps the responses of a former primary from reaching their clients (S10). This runs before
   * clients are admitted again, when the processes of that primary have exited. The reset that
   * ended a held session may have been lost in the network, so the client may still be waiting.
   */
  private void resetOrphans() throws IOException, InterruptedException {
    if (mayHaveOrphans) {
      setOrphans(orphans.find());
      mayHaveOrphans = false;
    }
  }

  /** Removes the sockets that the kernel has closed, because a client may reuse their ports. */
  private void forgetClosedOrphans() throws IOException, InterruptedException {
    setOrphans(orphans.find().stream().filter(knownOrphans::contains).collect(Collectors.toSet()));
  }

  private void setOrphans(Set<OrphanedSockets.Connection> found)
      throws IOException, InterruptedException {
    if (!found.equals(knownOrphans)) {
      apply(rules.orphans(found));
      knownOrphans = found;
    }
  }

  private boolean openUntil(long untilNanos) throws IOException, InterruptedException {
    LongFunction<String> extend = millis -> rules.extend(millis) + provisionalHold(millis);
    if (!blocked) {
      if (setUntil(untilNanos, extend, extend)) {
        return true;
      }
      // The extension failed, so access was interrupted. Report that, even if the code below
      // reopens access at once.
      onCut.run();
    } else {
      resetOrphans();
    }
    blocked = false;
    mayHaveOrphans = true;
    // Client access is blocked at this point, and opening it takes two batches. The first adds an
    // element to the set may_open, which expires with the lease. The second opens access, and
    // succeeds only while that element exists.
    return setUntil(untilNanos, rules::prepare, rules::prepare)
        && setUntil(untilNanos, millis -> rules.open(millis) + provisionalHold(millis), extend);
  }

  /**
   * Each renewal prepares a hold, because a node that stalls cannot arm one. That requires that
   * every possible successor can send the notice that ends it.
   */
  private String provisionalHold(long leaseMillis) {
    boolean holds =
        hold.isPositive() && peers.stream().map(Peer::marking).allMatch(Marking.USUAL::equals);
    return rules.holdProvisionally(holds ? leaseMillis + hold.toMillis() : 0);
  }

  /**
   * Adds a set element that expires when the lease ends.
   *
   * <p>The kernel accepts only a relative timeout, so the actual expiry depends on how long the nft
   * call takes. After an unexpectedly slow call, the element would outlive the lease. After an
   * unexpectedly fast call, it would expire too early. In both cases another call corrects the
   * timeout immediately. The expected duration is taken from the previous call, so that
   * consistently slow calls on a busy machine do not disconnect clients.
   *
   * @param again builds the batch that replaces an existing element
   */
  private boolean setUntil(long untilNanos, LongFunction<String> first, LongFunction<String> again)
      throws IOException, InterruptedException {
    LongFunction<String> batch = first;
    for (int attempt = 1; true; attempt++) {
      LongFunction<String> next = batch;
      long foreseen = margin;
      AtomicLong composed = new AtomicLong(clock.getAsLong());
      AtomicLong left = new AtomicLong();
      Nft.Outcome outcome =
          nft.apply(
              () -> {
                composed.set(clock.getAsLong());
                left.set(Duration.ofNanos(untilNanos - composed.get() - foreseen).toMillis());
                return left.get() >= MIN_TIMEOUT_MILLIS ? next.apply(left.get()) : rules.close();
              });
      long took = clock.getAsLong() - composed.get();
      margin = took + SLACK.toNanos();
      if (!outcome.done() || left.get() < MIN_TIMEOUT_MILLIS) {
        return false;
      }
      boolean close = foreseen - took <= 2 * SLACK.toNanos();
      // An early expiry is harmless if the element lasts until the next renewal.
      boolean lasts = left.get() >= lease.toMillis() / 2;
      if (took <= foreseen && (close || lasts || attempt >= ATTEMPTS)) {
        return true;
      }
      batch = again;
    }
  }

  /** Reports the loss of the lease first, so that no health check passes without it. */
  private void reinstall() throws IOException, InterruptedException {
    if (!blocked) {
      onCut.run();
    }
    installRules();
  }

  /**
   * Replaces the table in one batch, which fills every set except those of the lease and the hold.
   * Only a renewal may fill these (S10).
   */
  private void installRules() throws IOException, InterruptedException {
    Set<OrphanedSockets.Connection> found = admitsReaders ? orphans.find() : Set.of();
    String sets =
        rules.peers(peers)
            + rules.detach(detached)
            + (admitsReaders ? rules.orphans(found) + rules.readers(true) : "");
    marking = load(sets + rules.marks().translation(source)).done();
    if (marking) {
      // A kernel without conntrack zones rejects these rules, which matter only with notrack.
      var unused = applyUntilAnswered(rules.marks().tracking());
    } else {
      Nft.Outcome without = load(sets);
      if (!without.done()) {
        throw new FenceException(without.output());
      }
      LOG.warn(
          "this kernel cannot translate addresses (nftables, type nat): applications on"
              + " this machine cannot reach a primary on another member's machine");
    }
    installed = listing();
    blocked = true;
    knownOrphans = found;
    mayHaveOrphans = !admitsReaders;
  }

  private Nft.Outcome load(String rest) throws IOException, InterruptedException {
    Nft.Outcome owned = applyUntilAnswered(rules.table(true) + rest);
    removable = !owned.done();
    return owned.done() ? owned : applyUntilAnswered(rules.table(false) + rest);
  }

  /**
   * Makes connections to other members' servers come from this IP address of the machine. Call this
   * before {@link #install}.
   */
  public void connectFrom(String address) {
    source = Optional.of(address);
  }

  @Override
  public boolean isRemovable() {
    return removable;
  }

  @Override
  public int portTo(int port) {
    return marking ? rules.marks().entrance() : port;
  }

  private String listing() throws IOException, InterruptedException {
    Nft.Outcome listing = applyUntilAnswered(rules.list());
    if (!listing.done()) {
      throw new FenceException(
          "the firewall table is missing right after it was loaded: " + listing.output());
    }
    return Ruleset.normalized(listing.output());
  }

  /**
   * Repeats an idempotent batch that got no answer, as happens when the machine is paused. The
   * callers would otherwise conclude that the rules were changed, or that the kernel lacks a
   * feature.
   */
  private Nft.Outcome applyUntilAnswered(String batch) throws IOException, InterruptedException {
    for (int attempt = 1; true; attempt++) {
      Nft.Outcome outcome = nft.apply(() -> batch);
      if (!outcome.timedOut()) {
        return outcome;
      }
      if (attempt == ATTEMPTS) {
        throw new FenceException(outcome.output());
      }
    }
  }

  private void apply(String batch) throws IOException, InterruptedException {
    Nft.Outcome outcome = nft.apply(() -> batch);
    if (!outcome.done()) {
      throw new FenceException(outcome.output());
    }
  }

  /** Applies a change. If the table was removed, it is installed again without a lease. */
  private void applyOrInstall(String batch) throws IOException, InterruptedException {
    if (!nft.apply(() -> batch).done()) {
      reinstall();
    }
  }
}
