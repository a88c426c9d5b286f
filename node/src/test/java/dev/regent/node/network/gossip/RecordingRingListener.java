package dev.regent.node.network.gossip;

import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;

/** Records the reports about one member's gossip ring, and lets a test wait for them. */
final class RecordingRingListener implements RingListener {
  /** The last report. */
  record State(long ring, Set<MemberId> lost, int systems) {}

  private final MemberId me;
  private final FakeWitnesses voters;
  private final List<State> history = new ArrayList<>(List.of(new State(0, Set.of(), 0)));
  private Optional<ActorSystem<?>> system = Optional.empty();

  RecordingRingListener(MemberId me, FakeWitnesses voters) {
    this.me = me;
    this.voters = voters;
  }

  @Override
  public synchronized void lost(Set<MemberId> members) {
    add(new State(state().ring(), members, state().systems()));
  }

  @Override
  public synchronized void ring(long number) {
    voters.ring(me, number);
    add(new State(number, state().lost(), state().systems()));
  }

  @Override
  public synchronized void started(ActorSystem<?> ring) {
    system = Optional.of(ring);
    add(new State(state().ring(), state().lost(), state().systems() + 1));
  }

  @Override
  public void stopping() {}

  synchronized State state() {
    return history.getLast();
  }

  synchronized List<State> history() {
    return List.copyOf(history);
  }

  synchronized ActorSystem<?> system() {
    return system.orElseThrow();
  }

  private void add(State state) {
    history.add(state);
    notifyAll();
  }

  /** Waits until the state meets the condition, and fails after the timeout. */
  synchronized void await(String what, Duration timeout, Predicate<State> wanted) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (!wanted.test(state())) {
        long left = Duration.ofNanos(deadline - System.nanoTime()).toMillis();
        if (left <= 0) {
          throw new AssertionError("%s, waiting for %s: %s".formatted(me, what, history));
        }
        wait(left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }
}
