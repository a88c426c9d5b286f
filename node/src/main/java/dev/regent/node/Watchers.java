package dev.regent.node;

import dev.regent.node.coordinator.Coordinator;
import dev.regent.node.coordinator.CurrentState;
import dev.regent.node.coordinator.LaterObserver;
import dev.regent.node.decision.state.Event;
import dev.regent.node.decision.state.Rules;
import dev.regent.node.decision.state.State;
import dev.regent.node.history.Background;
import dev.regent.node.history.History;
import dev.regent.node.hooks.Hooks;
import dev.regent.node.hooks.Systemd;
import dev.regent.node.metrics.Tally;
import dev.regent.node.report.Change;
import dev.regent.node.report.ChangeRecorder;
import dev.regent.node.runtime.EventLoop;
import dev.regent.node.settings.NodeSettings;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes a member's decisions to health checks, metrics, history, hooks and systemd. None of them
 * can delay or change a decision. Health checks see it at once, the others a moment later.
 */
final class Watchers implements Coordinator.Observer {
  private static final Logger LOG = LoggerFactory.getLogger(Watchers.class);

  /** The delay, which covers most of a takeover and lets an idle member sleep. */
  private static final long MOMENT_MILLIS = 100;

  /** The delay while nothing changes. */
  private static final Duration CALM = Duration.ofSeconds(2);

  private final CurrentState state;
  private final Tally tally;
  private final History history;
  private final ChangeRecorder changes;
  private final Systemd systemd;
  private final Executor thread;
  private final LaterObserver others;

  Watchers(NodeSettings settings, Rules rules, Surroundings surroundings) {
    // To wake another thread for each of many clusters would cost more than the work.
    this.thread = surroundings.shared() ? surroundings.lane().get() : new Background(10, () -> {});
    Executor late = task -> EventLoop.later(CALM, () -> thread.execute(task));
    // Among many clusters the elections of others may still be under way after a moment.
    Executor soon =
        surroundings.shared()
            ? late
            : CompletableFuture.delayedExecutor(MOMENT_MILLIS, TimeUnit.MILLISECONDS, thread);
    this.others = new LaterObserver(this::tell, soon, late);
    this.systemd = surroundings.systemd();
    this.state = new CurrentState(rules);
    this.tally = new Tally(settings.timing().lease());
    this.history = new History(settings.me().name(), settings.witnessDirectory());
    this.changes = new ChangeRecorder(rules);
    Hooks.follow(history, settings.hooks());
  }

  CurrentState state() {
    return state;
  }

  Tally tally() {
    return tally;
  }

  History history() {
    return history;
  }

  Systemd systemd() {
    return systemd;
  }

  /** Records a change that no decision shows, such as an operator's order. */
  void record(Change change) {
    LOG.info("{}", change.sentence());
    tally.count(change);
    history.add(change);
  }

  @Override
  public void decided(State before, Event event, State after, long now) {
    state.decided(before, event, after, now);
    others.decided(before, event, after, now);
  }

  private void tell(State before, Event event, State after, long now) {
    try {
      tally.count(event, now);
      changes.decided(before, event, after, now).forEach(change -> tell(change, now));
    } catch (RuntimeException e) { // An error in the history must not stop the node.
      LOG.error("a change is missing in the history", e);
    }
  }

  private void tell(Change change, long at) {
    if (change.facts().containsKey("stagesMillis")) {
      LOG.info("{}; stages in ms: {}", change.sentence(), change.facts().get("stagesMillis"));
    }
    tally.count(change);
    history.add(change, at);
    systemd.status(change.sentence());
  }

  /** Waits until the history so far is on the disk, for at most this time. */
  void awaitSaved(Duration atMost) {
    CompletableFuture.runAsync(others::tell, thread)
        .completeOnTimeout(null, atMost.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    history.awaitSaved(atMost);
  }
}
