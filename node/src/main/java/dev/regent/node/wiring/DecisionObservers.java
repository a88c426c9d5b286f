package dev.regent.node.wiring;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.State;
import dev.regent.core.report.Change;
import dev.regent.core.report.ChangeRecorder;
import dev.regent.core.report.WaitLog;
import dev.regent.node.consensus.coordinator.AsyncObserver;
import dev.regent.node.consensus.coordinator.Coordinator;
import dev.regent.node.consensus.coordinator.CurrentState;
import dev.regent.node.observation.environment.Environment;
import dev.regent.node.observation.environment.LeaseRenewals;
import dev.regent.node.observation.history.History;
import dev.regent.node.observation.hooks.Hooks;
import dev.regent.node.observation.hooks.Systemd;
import dev.regent.node.observation.metrics.Tally;
import dev.regent.node.runtime.EventLoop;
import dev.regent.node.settings.NodeSettings;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes a member's decisions to the health checks, metrics, history, hooks and systemd. None of
 * these can delay or change a decision. Health checks see a decision immediately, and the others
 * slightly later.
 */
final class DecisionObservers implements Coordinator.Observer {
  private static final Logger LOG = LoggerFactory.getLogger(DecisionObservers.class);

  /**
   * How long the observers wait before they process a decision that changes something. Most of a
   * failover is over by then, so they do not slow it down.
   */
  private static final long CHANGE_DELAY_MILLIS = 100;

  /**
   * How long the observers wait before they process routine decisions. The delay saves an idle
   * member from waking up for each one.
   */
  private static final Duration ROUTINE_DELAY = Duration.ofSeconds(2);

  private final CurrentState state;
  private final Tally tally;
  private final History history;
  private final ChangeRecorder changes;
  private final WaitLog waits;
  private final LeaseRenewals renewals = Environment.ofProcess().renewals();
  private final Systemd systemd;
  private final Executor thread;
  private final AsyncObserver others;

  DecisionObservers(NodeContext node, Rules rules) {
    NodeSettings settings = node.settings();
    ProcessServices services = node.services();
    this.thread = services.observerThread();
    Executor late = task -> EventLoop.later(ROUTINE_DELAY, () -> thread.execute(task));
    // A shared arbiter delays the observers, to leave the CPU to the elections of other clusters.
    Executor soon =
        services.isShared()
            ? late
            : CompletableFuture.delayedExecutor(CHANGE_DELAY_MILLIS, TimeUnit.MILLISECONDS, thread);
    this.others = new AsyncObserver(this::tell, soon, late);
    this.systemd = services.systemd();
    this.state = new CurrentState(rules);
    this.tally = new Tally();
    this.history = new History(settings.me().name(), settings.witnessDirectory());
    this.changes = new ChangeRecorder(rules);
    this.waits = new WaitLog(rules);
    Hooks.follow(history, node::currentHooks);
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

  /** Records an event that does not result from a decision, such as an operator's command. */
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
      renewals.decided(event, after, now);
      waits.decided(after, new Moment(now)).ifPresent(line -> LOG.info("{}", line));
      changes.decided(before, event, after, now).forEach(change -> tell(change, now));
    } catch (RuntimeException e) { // An error in the history must not stop the node.
      LOG.error("internal error: an event is missing from the history", e);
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

  /** Waits until the history is on disk, or until the timeout expires. */
  void awaitSaved(Duration atMost) {
    CompletableFuture.runAsync(others::tell, thread)
        .completeOnTimeout(null, atMost.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    history.awaitSaved(atMost);
  }
}
