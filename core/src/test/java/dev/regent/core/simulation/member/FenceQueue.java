package dev.regent.core.simulation.member;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.simulation.engine.Scheduler;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** Changes client access one request at a time, like {@code Fencing} with the nftables fence. */
final class FenceQueue {
  private static final long AGAIN = 50 * Scheduler.MILLI;
  private static final long SLOW = 50 * Scheduler.MILLI;

  private final Node node;
  private final Scheduler scheduler;
  private final Deque<Effect.ToFence> waiting = new ArrayDeque<>();
  private boolean busy;
  private long leaseTimer;
  private Optional<Long> leaseEnd = Optional.empty();
  private boolean hasHold;
  private boolean blocked = true;
  private boolean mayHaveOrphans = true;

  FenceQueue(Node node) {
    this.node = node;
    this.scheduler = node.environment().scheduler();
  }

  void obey(Effect.ToFence effect) {
    waiting.removeIf(older -> replaces(effect, older));
    waiting.add(effect);
    next();
  }

  private void next() {
    if (!busy && leaseEnd.filter(end -> end + hold() > node.now()).isEmpty()) {
      waiting.remove(new Effect.HoldSessions(true));
    }
    if (busy || waiting.isEmpty()) {
      return;
    }
    Effect.ToFence effect = waiting.removeFirst();
    busy = true;
    if (scheduler.chance(node.environment().failures())) {
      node.later(Scheduler.MILLI, () -> broke(effect));
      return;
    }
    switch (effect) {
      case Effect.OpenClientAccess(Moment(long until)) -> {
        if (blocked) {
          resetOrphans();
        }
        blocked = false;
        mayHaveOrphans = true;
        beginLease(until, open -> opened(until, open));
      }
      case Effect.HoldSessions(boolean armed) -> {
        long left = armed ? left(leaseEnd.orElseThrow()) + hold() : 0;
        apply(
            () -> {
              if (armed) { // Disarming leaves the provisional hold.
                node.member().kernel().hold(end(Math.max(0, left)));
              }
              return true;
            },
            done -> {
              holdChanged(armed);
              done();
            });
      }
      case Effect.BlockClientAccess close ->
          apply(
              () -> {
                node.member().kernel().close();
                node.member().kernel().hold(Long.MIN_VALUE);
                return true;
              },
              done -> {
                blocked = true;
                leaseEnd = Optional.empty();
                if (hasHold) {
                  holdChanged(false);
                }
                node.tell(new Event.ClientAccessChanged(false));
                done();
              });
      case Effect.AdmitReaders(boolean admitted) ->
          apply(
              () -> {
                if (admitted) {
                  resetOrphans();
                }
                if (admitted || node.environment().keeps(ShellClause.S9_READERS_ARE_SHUT_OUT)) {
                  node.member().kernel().readers(admitted);
                }
                return true;
              },
              done -> {
                node.tell(new Event.ReaderAccessChanged(admitted));
                done();
              });
      case Effect.BlockUpstream(var upstream) ->
          apply(
              () -> {
                if (upstream.isEmpty()
                    || node.environment().keeps(ShellClause.S5_BLOCKED_BEFORE_TELLING)) {
                  node.member().kernel().block(upstream);
                }
                return true;
              },
              done -> done());
    }
  }

  private void opened(long until, boolean open) {
    node.tell(new Event.ClientAccessChanged(open));
    long timer = ++leaseTimer;
    node.later(
        Math.max(1, node.member().clock().real(until - node.now())),
        () -> {
          if (timer == leaseTimer) {
            node.tell(new Event.ClientAccessChanged(false));
          }
        });
    if (open) {
      renewed(until);
    }
    done();
  }

  private void renewed(long until) {
    leaseEnd = Optional.of(until);
    long left = until - node.now();
    long overdueIn = left - Math.max(left, node.member().rules().lease().toNanos()) * 2 / 5;
    node.later(
        Math.max(1, node.member().clock().real(overdueIn)),
        () -> {
          if (leaseEnd.equals(Optional.of(until))) {
            node.tell(new Event.RenewalOverdue());
          }
        });
    if (hasHold && overdueIn > 0) {
      waiting.addFirst(new Effect.HoldSessions(false));
    }
  }

  private long hold() {
    return node.member().rules().timing().hold().toNanos();
  }

  private void holdChanged(boolean armed) {
    hasHold = armed;
    node.tell(new Event.HoldChanged(armed));
  }

  private void resetOrphans() {
    if (mayHaveOrphans && node.environment().keeps(ShellClause.S10_ORPHANED_SOCKETS_ARE_RESET)) {
      node.member().kernel().resetOrphans();
    }
    mayHaveOrphans = false;
  }

  private void done() {
    busy = false;
    next();
  }

  private void broke(Effect.ToFence effect) {
    boolean replaced = waiting.stream().anyMatch(later -> replaces(later, effect));
    if (!replaced
        && !(effect instanceof Effect.OpenClientAccess || effect instanceof Effect.HoldSessions)) {
      waiting.addFirst(effect);
    }
    node.later(AGAIN, this::done);
  }

  /** Models one call of nft. The kernel applies the batch shortly after it was composed. */
  private void apply(BooleanSupplier batch, Consumer<Boolean> then) {
    scheduler.in(
        node.member().container(),
        scheduler.around(Scheduler.MILLI),
        () -> {
          boolean done = batch.getAsBoolean();
          node.later(scheduler.around(Scheduler.MILLI / 2), () -> then.accept(done));
        });
  }

  private void beginLease(long until, Consumer<Boolean> then) {
    extend(
        until,
        0,
        open -> {
          if (open) {
            then.accept(true);
          } else {
            prepare(until, 0, prepared -> openPrepared(until, prepared, then));
          }
        });
  }

  /**
   * Adds the expiring element that a later batch needs to open access. A batch that arrives too
   * late does not find it.
   */
  private void prepare(long until, int attempt, Consumer<Boolean> then) {
    long composed = node.now();
    long left = left(until) - SLOW;
    if (left <= 0) {
      then.accept(false);
      return;
    }
    apply(
        () -> {
          node.member().kernel().prepare(end(left));
          return true;
        },
        done -> {
          if (node.now() - composed > SLOW && attempt == 0) {
            prepare(until, 1, then);
          } else {
            then.accept(node.now() - composed <= SLOW);
          }
        });
  }

  private void openPrepared(long until, boolean prepared, Consumer<Boolean> then) {
    if (prepared) {
      boolean bare = node.environment().keeps(ShellClause.S10_A_LATE_BATCH_OPENS_NOTHING);
      batch(until, 0, now -> node.member().kernel().takePrepared(now) || !bare, then);
    } else {
      then.accept(false);
    }
  }

  /** Deletes and adds the lease element. If the element has expired, the batch does nothing. */
  private void extend(long until, int attempt, Consumer<Boolean> then) {
    batch(until, attempt, now -> node.member().kernel().hasElement(now), then);
  }

  private void batch(long until, int attempt, LongPredicate bare, Consumer<Boolean> then) {
    long composed = node.now();
    long left = left(until);
    apply(
        () -> {
          if (left <= 0) {
            node.member().kernel().close();
            return true;
          }
          boolean there = bare.test(scheduler.now());
          if (there) {
            set(left);
          }
          return there;
        },
        done -> {
          if (!done || left(until) <= 0) {
            then.accept(false);
          } else if (node.now() - composed <= SLOW) {
            then.accept(true);
          } else if (attempt == 0) {
            extend(until, 1, then);
          } else {
            apply(
                () -> {
                  node.member().kernel().close();
                  return true;
                },
                closed -> then.accept(false));
          }
        });
  }

  private void set(long left) {
    boolean timed = node.environment().keeps(ShellClause.S10_THE_KERNEL_HOLDS_THE_LEASE);
    node.member().kernel().open(timed ? end(left) : Long.MAX_VALUE);
    // The provisional hold lasts longest if the successor's notice is lost.
    node.member().kernel().hold(end(left + hold()));
  }

  private long end(long left) {
    return scheduler.now() + node.member().clock().real(left);
  }

  private long left(long until) {
    return (until - node.now()) / Scheduler.MILLI * Scheduler.MILLI;
  }

  private static boolean replaces(Effect.ToFence later, Effect.ToFence earlier) {
    return later.getClass().equals(earlier.getClass())
        || (later instanceof Effect.BlockClientAccess
            && earlier instanceof Effect.OpenClientAccess);
  }
}
