package dev.regent.node.observation.hooks;

import dev.regent.core.report.Change;
import dev.regent.node.observation.history.Entry;
import dev.regent.node.observation.history.History;
import dev.regent.node.observation.history.SerialExecutor;
import dev.regent.node.settings.NodeSettings;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the configured hook for each event in the history. Hooks for the same kind of event run one
 * at a time. A hook never delays the node or the hooks for other kinds of event. The failure of a
 * hook is added to the history.
 */
public final class Hooks {
  private static final Logger LOG = LoggerFactory.getLogger(Hooks.class);
  private static final int MAX_QUEUED = 100;

  private final Supplier<NodeSettings.Hooks> settings;

  /** The executors outlive a reload, so that the events of one kind stay in order. */
  private final Map<String, Executor> runners = new ConcurrentHashMap<>();

  private final History history;

  private Hooks(Supplier<NodeSettings.Hooks> settings, History history) {
    this.settings = settings;
    this.history = history;
  }

  private static Executor runner(String kind) {
    return new SerialExecutor(
        MAX_QUEUED,
        () ->
            LOG.warn(
                "skipped the hook for {}, because {} earlier events are still waiting for it",
                kind,
                MAX_QUEUED));
  }

  /** Runs the hook that is in force for each event that is added to the history from now on. */
  public static void follow(History history, Supplier<NodeSettings.Hooks> settings) {
    history.followNew(new Hooks(settings, history)::take);
  }

  private boolean take(Entry entry) {
    NodeSettings.Hooks inForce = settings.get();
    String hook = inForce.hooks().get(entry.kind());
    if (hook != null) {
      runners
          .computeIfAbsent(entry.kind(), Hooks::runner)
          .execute(() -> run(hook, entry, inForce.deadline()));
    }
    return true;
  }

  private void run(String hook, Entry entry, Duration deadline) {
    String failure =
        hook.matches("https?://.*")
            ? HttpHook.post(hook, entry.json(), deadline)
            : CommandHook.run(hook, entry.json(), deadline);
    if (!failure.isEmpty()) {
      LOG.warn("the hook for {} failed: {}", entry.kind(), failure);
      history.add(
          new Change(
              Change.Kind.HOOK,
              "the hook for %s failed: %s".formatted(entry.kind(), failure),
              Map.of("hook", entry.kind(), "entry", entry.number(), "reason", failure)));
    }
  }
}
