package dev.regent.node.fencing;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The actor that sends commands to the fence one at a time, and reports whether client access is
 * open. A command replaces an older command of the same kind that is still queued.
 *
 * <p>A failed command to open access or to change the hold is not retried. Any other failed command
 * is retried until a newer command replaces it. Even if the command to block access fails, access
 * ends when the lease expires.
 */
public final class Fencing extends AbstractMatchingBehavior<Fencing.Command> {

  /** Messages to this actor. */
  public sealed interface Command {}

  public record Execute(Effect.ToFence effect) implements Command {}

  /** Sets the other members, which always have access. */
  public record AdmitPeers(List<Fence.Peer> others) implements Command {}

  private record PeersAdmitted(List<Fence.Peer> others, Optional<String> failure)
      implements Command {}

  private record Done(Effect.ToFence effect, Optional<Boolean> open) implements Command {}

  private record Failed(Effect.ToFence effect, Throwable failure) implements Command {}

  private enum Timer implements Command {
    VERIFY,
    RENEWAL_OVERDUE,
    SUSPEND_WRITERS,
    LEASE_EXPIRED,
    HOLD_EXPIRED,
    RETRY_COMMAND,
    RETRY_PEERS
  }

  private record Verified(boolean intact) implements Command {}

  private record VerifyFailed(Throwable failure) implements Command {}

  /** The delay before a failed command is retried. */
  private static final Duration RETRY_DELAY = Duration.ofMillis(50);

  private static final Duration PEERS_RETRY_DELAY = Duration.ofSeconds(5);

  /**
   * How long before the end of the lease the backends are suspended if the hold is armed. The
   * kernel then rarely has to drop a response, which TCP would send again only after a growing
   * delay.
   */
  private static final Duration SUSPENSION_LEAD = Duration.ofMillis(200);

  private final Fence fence;
  private final Function<MemberId, List<String>> addresses;
  private final Consumer<Boolean> internalWriters;
  private final Runnable suspendWriters;
  private final Runnable discardHeldRequests;
  private final ActorRef<Event> coordinator;
  private final TimerScheduler<Command> timers;
  private final Deque<Effect.ToFence> waiting = new ArrayDeque<>();
  private Optional<List<Fence.Peer>> peers = Optional.empty();
  private boolean busy;
  private boolean admitting;
  private String logged = "";

  /** The end of the last lease that the fence accepted; empty if access was blocked since. */
  private Optional<Long> leaseEnd = Optional.empty();

  /** Whether the fence has a hold, which may have expired. */
  private boolean hasHold;

  private Fencing(
      Fence fence,
      Function<MemberId, List<String>> addresses,
      Consumer<Boolean> internalWriters,
      Runnable suspendWriters,
      Runnable discardHeldRequests,
      ActorRef<Event> coordinator,
      ActorContext<Command> context,
      TimerScheduler<Command> timers) {
    super(context);
    this.fence = fence;
    this.addresses = addresses;
    this.internalWriters = internalWriters;
    this.suspendWriters = suspendWriters;
    this.discardHeldRequests = discardHeldRequests;
    this.coordinator = coordinator;
    this.timers = timers;
  }

  /**
   * Creates the actor for an installed fence.
   *
   * @param addresses returns a member's IP addresses. It must not block
   * @param internalWriters receives whether background workers and other writers inside the server
   *     may run. They are controlled separately, because no fence can block them. This callback
   *     must not block
   * @param suspendWriters suspends those writers ahead of a hold. It must not block
   * @param discardHeldRequests is called when a hold ends with a reset. It must not block
   */
  public static Behavior<Command> create(
      Fence fence,
      Function<MemberId, List<String>> addresses,
      Consumer<Boolean> internalWriters,
      Runnable suspendWriters,
      Runnable discardHeldRequests,
      ActorRef<Event> coordinator) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  context.setLoggerName(Fencing.class);
                  timers.startTimerWithFixedDelay(Timer.VERIFY, Duration.ofSeconds(1));
                  fence.onKill(() -> coordinator.tell(new Event.Killed()));
                  Fencing fencing =
                      new Fencing(
                          fence,
                          addresses,
                          internalWriters,
                          suspendWriters,
                          discardHeldRequests,
                          coordinator,
                          context,
                          timers);
                  fence.onCut(() -> fencing.changed(false));
                  return fencing;
                }));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Execute(Effect.ToFence effect) -> {
        waiting.removeIf(older -> replaces(effect, older));
        waiting.add(effect);
        if (busy && effect instanceof Effect.OpenClientAccess(Moment until)) {
          fence.renewed(until.nanos());
        }
      }
      case Done(Effect.ToFence effect, Optional<Boolean> open) -> {
        busy = false;
        if (effect instanceof Effect.BlockClientAccess) {
          onSessionsReset();
        }
        open.ifPresent(wasOpened -> changed(wasOpened && !hasExpired(effect)));
        if (effect instanceof Effect.HoldSessions(boolean armed)) {
          onHoldChanged(armed);
        }
        if (effect instanceof Effect.AdmitReaders(boolean admitted)) {
          coordinator.tell(new Event.ReaderAccessChanged(admitted));
        }
        if (effect instanceof Effect.OpenClientAccess(Moment until)) {
          startTimer(Timer.LEASE_EXPIRED, until.nanos()); // The kernel blocks access at that time.
          if (open.orElse(false)) {
            onRenewed(until.nanos());
          }
        }
      }
      case Failed(Effect.ToFence effect, Throwable failure) -> {
        getContext().getLog().error("the fence failed: {}", Failures.describe(failure));
        boolean replaced = waiting.stream().anyMatch(later -> replaces(later, effect));
        if (!replaced
            && !(effect instanceof Effect.OpenClientAccess
                || effect instanceof Effect.HoldSessions)) {
          waiting.addFirst(effect);
        }
        // The actor stays busy until the retry is due.
        timers.startSingleTimer(Timer.RETRY_COMMAND, RETRY_DELAY);
        return this;
      }
      case AdmitPeers(List<Fence.Peer> others) -> {
        peers = Optional.of(others);
        admitPeers();
      }
      case PeersAdmitted onPeersAdmitted -> onPeersAdmitted(onPeersAdmitted);
      case Timer onTimer -> onTimer(onTimer);
      case Verified(boolean intact) -> {
        if (!intact) {
          getContext()
              .getLog()
              .error(
                  "the fence was missing or had been changed, and Regent has restored it. A primary's"
                      + " clients are blocked until the next heartbeat renews the lease");
          onSessionsReset();
          changed(false);
        }
      }
      case VerifyFailed(Throwable failure) -> {
        getContext()
            .getLog()
            .error(
                "cannot check or restore the fence, trying again: {}", Failures.describe(failure));
        changed(false);
      }
    }
    next();
    return this;
  }

  /**
   * After a pause of this process, the result of a renewal may arrive after its lease has ended.
   */
  private static boolean hasExpired(Effect.ToFence effect) {
    return effect instanceof Effect.OpenClientAccess(Moment until)
        && until.nanos() - System.nanoTime() <= 0;
  }

  private void changed(boolean open) {
    internalWriters.accept(open);
    coordinator.tell(new Event.ClientAccessChanged(open));
  }

  /**
   * Schedules the next warning, and disarms the hold. The hold stays armed if the new lease is
   * about to expire too, as when a witness answers an old heartbeat after a pause.
   */
  private void onRenewed(long until) {
    leaseEnd = Optional.of(until);
    timers.cancel(Timer.SUSPEND_WRITERS);
    // A node that has asked for a longer lease is under load, and needs more time to arm the hold.
    long share = (until - System.nanoTime()) / 5 * 2;
    Optional<Long> overdueAt =
        fence.holdTimes().map(times -> until - Math.max(share, times.notice().toNanos()));
    overdueAt.ifPresent(at -> startTimer(Timer.RENEWAL_OVERDUE, at));
    if (hasHold && overdueAt.filter(at -> at - System.nanoTime() <= 0).isEmpty()) {
      waiting.addFirst(new Effect.HoldSessions(false));
    }
  }

  private void onHoldChanged(boolean armed) {
    Optional<Fence.HoldTimes> times = fence.holdTimes();
    hasHold = armed;
    if (armed && times.isPresent() && leaseEnd.isPresent()) {
      long lead = Math.min(SUSPENSION_LEAD.toNanos(), times.get().notice().toNanos());
      startTimer(Timer.SUSPEND_WRITERS, leaseEnd.get() - lead);
      startTimer(Timer.HOLD_EXPIRED, holdEnd());
      coordinator.tell(new Event.HoldChanged(true));
    } else {
      timers.cancel(Timer.SUSPEND_WRITERS);
      timers.cancel(Timer.HOLD_EXPIRED);
      coordinator.tell(new Event.HoldChanged(false));
    }
  }

  private void onSessionsReset() {
    leaseEnd = Optional.empty();
    timers.cancel(Timer.RENEWAL_OVERDUE);
    if (hasHold) {
      discardHeldRequests.run();
      onHoldChanged(false);
    }
  }

  /**
   * Whether it is too late to arm the hold. The end of the lease is not too late, because the fence
   * may have held the sessions provisionally while this process was paused.
   */
  private boolean isTooLateToHold() {
    return leaseEnd.isEmpty() || holdEnd() - System.nanoTime() <= 0;
  }

  private long holdEnd() {
    Duration limit = fence.holdTimes().map(Fence.HoldTimes::limit).orElse(Duration.ZERO);
    return leaseEnd.orElseThrow() + limit.toNanos();
  }

  private void startTimer(Timer timer, long atNanos) {
    timers.startSingleTimer(timer, Duration.ofNanos(Math.max(1, atNanos - System.nanoTime())));
  }

  private void next() {
    if (!busy && isTooLateToHold()) {
      waiting.remove(new Effect.HoldSessions(true));
    }
    Effect.ToFence effect = busy ? null : waiting.poll();
    if (effect == null) {
      return;
    }
    busy = true;
    getContext()
        .pipeToSelf(
            execute(effect),
            (open, failure) ->
                failure == null ? new Done(effect, open) : new Failed(effect, failure));
  }

  private CompletionStage<Optional<Boolean>> execute(Effect.ToFence effect) {
    return switch (effect) {
      case Effect.OpenClientAccess(Moment until) ->
          fence.open(until.nanos()).thenApply(Optional::of);
      case Effect.BlockClientAccess close -> fence.close().thenApply(done -> Optional.of(false));
      case Effect.HoldSessions(boolean armed) ->
          fence.hold(armed ? holdEnd() : System.nanoTime()).thenApply(done -> Optional.empty());
      case Effect.AdmitReaders(boolean admitted) ->
          fence.readers(admitted).thenApply(done -> Optional.empty());
      case Effect.BlockUpstream(Optional<MemberId> upstream) ->
          fence
              .block(upstream.map(addresses).orElse(List.of()))
              .thenApply(done -> Optional.empty());
    };
  }

  /** Bypasses the command queue, where a call that keeps failing would hold up renewals. */
  private void admitPeers() {
    if (admitting || peers.isEmpty()) {
      return;
    }
    admitting = true;
    List<Fence.Peer> others = peers.get();
    getContext()
        .pipeToSelf(
            fence.peers(others),
            (done, failure) ->
                new PeersAdmitted(others, Optional.ofNullable(failure).map(Failures::describe)));
  }

  private void onPeersAdmitted(PeersAdmitted onPeersAdmitted) {
    admitting = false;
    String failure = onPeersAdmitted.failure().orElse("");
    if (!failure.isEmpty() && !failure.equals(logged)) {
      getContext()
          .getLog()
          .warn("the fence does not admit all members yet, trying again every 5 s: {}", failure);
    }
    logged = failure;
    if (!peers.equals(Optional.of(onPeersAdmitted.others()))) {
      admitPeers(); // The member list has changed since.
    } else if (failure.isEmpty()) {
      peers = Optional.empty();
    } else {
      timers.startSingleTimer(Timer.RETRY_PEERS, PEERS_RETRY_DELAY);
    }
  }

  private void onTimer(Timer at) {
    switch (at) {
      case RENEWAL_OVERDUE -> coordinator.tell(new Event.RenewalOverdue());
      case SUSPEND_WRITERS -> suspendWriters.run();
      case LEASE_EXPIRED -> changed(false);
      case HOLD_EXPIRED -> {
        discardHeldRequests.run();
        coordinator.tell(new Event.HoldChanged(false));
      }
      case RETRY_COMMAND -> busy = false;
      case RETRY_PEERS -> admitPeers();
      case VERIFY ->
          getContext()
              .pipeToSelf(
                  fence.verify(),
                  (intact, failure) ->
                      failure == null ? new Verified(intact) : new VerifyFailed(failure));
    }
  }

  /** A command to block access is never skipped, because it also ends held sessions (S10). */
  private static boolean replaces(Effect.ToFence later, Effect.ToFence earlier) {
    return later.getClass().equals(earlier.getClass())
        || (later instanceof Effect.BlockClientAccess
            && earlier instanceof Effect.OpenClientAccess);
  }
}
