package dev.regent.node.observation.hooks;

import dev.regent.core.report.Change;
import dev.regent.node.observation.history.Entry;
import dev.regent.node.observation.history.History;
import dev.regent.node.observation.history.SerialExecutor;
import dev.regent.node.settings.NodeSettings;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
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

  private final Map<String, Hook> hooks;
  private final Duration deadline;
  private final History history;

  private Hooks(NodeSettings.Hooks settings, History history) {
    this.hooks =
        settings.hooks().entrySet().stream()
            .collect(
                Collectors.toMap(
                    Map.Entry::getKey, one -> new Hook(one.getValue(), runner(one.getKey()))));
    this.deadline = settings.deadline();
    this.history = history;
  }

  /**
   * A configured hook.
   *
   * @param target a shell command or a URL
   */
  private record Hook(String target, Executor runner) {}

  private static Executor runner(String kind) {
    return new SerialExecutor(
        MAX_QUEUED,
        () ->
            LOG.warn(
                "skipped the hook for {}, because {} earlier events are still waiting for it",
                kind,
                MAX_QUEUED));
  }

  /** Runs the configured hooks for every event that is added to the history from now on. */
  public static void follow(History history, NodeSettings.Hooks settings) {
    if (!settings.hooks().isEmpty()) {
      Hooks hooks = new Hooks(settings, history);
      history.followNew(hooks::take);
    }
  }

  private boolean take(Entry entry) {
    Hook hook = hooks.get(entry.kind());
    if (hook != null) {
      hook.runner().execute(() -> run(hook.target(), entry));
    }
    return true;
  }

  private void run(String hook, Entry entry) {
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
