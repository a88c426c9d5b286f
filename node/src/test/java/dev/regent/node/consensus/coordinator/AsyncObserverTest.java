package dev.regent.node.consensus.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.State;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class AsyncObserverTest {
  private static final State STATE = State.initial(new Moment(0));

  private final List<Long> seen = new ArrayList<>();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Queue<Runnable> lateTasks = new ArrayDeque<>();
  private final AsyncObserver observer =
      new AsyncObserver((before, event, after, now) -> seen.add(now), tasks::add, lateTasks::add);

  @Test
  void decisionsAreDeliveredAsynchronouslyAndInOrder() {
    decide(1, 2, 3);
    assertThat(seen).isEmpty();
    assertThat(tasks).hasSize(1);

    tasks.remove().run();
    assertThat(seen).containsExactly(1L, 2L, 3L);

    decide(4);
    tasks.remove().run();
    assertThat(seen).containsExactly(1L, 2L, 3L, 4L);
  }

  @Test
  void aDecisionIsDeliveredOnlyOnce() {
    decide(1, 2);
    observer.tell();
    tasks.remove().run();

    assertThat(seen).containsExactly(1L, 2L);
  }

  @Test
  void aDecisionThatChangesNothingIsDeliveredLater() {
    observer.decided(STATE, new Event.Ticked(), STATE, 1);
    observer.decided(STATE, new Event.Ticked(), STATE, 2);
    assertThat(tasks).isEmpty();
    assertThat(lateTasks).hasSize(1);

    decide(3);
    tasks.remove().run();
    assertThat(seen).containsExactly(1L, 2L, 3L);

    lateTasks.remove().run();
    observer.decided(STATE, new Event.Ticked(), STATE, 4);
    lateTasks.remove().run();
    assertThat(seen).containsExactly(1L, 2L, 3L, 4L);
  }

  @Test
  void aRenewalOfTheFenceIsDeliveredLaterUnlessClientsWereJustAdmitted() {
    Event opened = new Event.ClientAccessChanged(true);
    State open = new State(STATE.facts().learn(opened, new Moment(1)), STATE.phase());
    observer.decided(STATE, opened, open, 1);
    tasks.remove().run();

    observer.decided(open, opened, open, Duration.ofSeconds(5).toNanos());
    assertThat(tasks).isEmpty();
    assertThat(lateTasks).hasSize(1);
  }

  @Test
  void anObserverThatHangsCostsLittleMemory() {
    for (long now = 0; now < 20_000; now++) {
      decide(now);
    }
    tasks.remove().run();

    assertThat(seen).hasSize(10_000).startsWith(0L, 1L);
  }

  private void decide(long... times) {
    for (long now : times) {
      observer.decided(STATE, new Event.Exited(), STATE, now);
    }
  }
}
