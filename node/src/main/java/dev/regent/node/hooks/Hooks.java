package dev.regent.node.hooks;

import dev.regent.node.history.Background;
import dev.regent.node.history.Entry;
import dev.regent.node.history.History;
import dev.regent.node.report.Change;
import dev.regent.node.settings.NodeSettings;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an operator's hook for each change of its kind, one after the other. Hooks delay neither the
 * node nor hooks of other kinds. A failed hook is recorded as a change.
 */
public final class Hooks {
  private static final Logger LOG = LoggerFactory.getLogger(Hooks.class);
  private static final int MOST_WAITING = 100;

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
   * A hook of an operator.
   *
   * @param target a command or an address
   */
  private record Hook(String target, Executor runner) {}

  private static Executor runner(String kind) {
    return new Background(
        MOST_WAITING,
        () ->
            LOG.warn(
                "a hook for {} is skipped, because {} are already waiting", kind, MOST_WAITING));
  }

  /** Runs the configured hooks for each change that is added to the history from now on. */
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
