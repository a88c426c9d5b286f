package dev.regent.node.addon.backup.member;

import static org.apache.pekko.http.javadsl.server.Directives.parameterMap;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.post;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import dev.regent.node.addon.backup.repository.PrimaryTask;
import dev.regent.node.addon.backup.repository.PrimaryTask.State;
import dev.regent.node.api.JsonResponse;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Threads;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * Serves {@code POST /regent/pgbackrest}. The first request for a {@link PrimaryTask} starts it,
 * and every request returns its state.
 */
final class PrimaryTaskRoutes {
  /** How many tasks are remembered, and how many may run at once. */
  private static final int MAX_TASKS = 64;

  private final Runner runner;

  /** The tasks, ordered by the time of their last request. */
  private final Map<PrimaryTask, Run> tasks = new LinkedHashMap<>(MAX_TASKS, 1, true);

  /** Runs a task, and returns the label of its backup. */
  interface Runner {
    Optional<String> run(PrimaryTask task, Consumer<String> progress)
        throws IOException, InterruptedException;
  }

  private static final class Run {
    volatile State state = running("");
  }

  PrimaryTaskRoutes(Runner runner) {
    this.runner = runner;
  }

  Route routes() {
    return path(
        segment("regent").slash("pgbackrest"), () -> post(() -> parameterMap(this::answer)));
  }

  private Route answer(Map<String, String> query) {
    PrimaryTask task =
        new PrimaryTask(
            query.getOrDefault("id", ""),
            query.getOrDefault("kind", ""),
            Boolean.parseBoolean(query.get("expires")),
            query.getOrDefault("argument", ""));
    if (task.id().isEmpty() || !PrimaryTask.KINDS.contains(task.action())) {
      return JsonResponse.declined(
          StatusCodes.BAD_REQUEST,
          "the request needs an id, and one of the kinds " + String.join(", ", PrimaryTask.KINDS),
          false);
    }
    return findOrStart(task)
        .map(state -> JsonResponse.of(StatusCodes.OK, state))
        .orElseGet(() -> JsonResponse.unavailable("too many pgBackRest commands are running"));
  }

  private synchronized Optional<State> findOrStart(PrimaryTask task) {
    if (!tasks.containsKey(task) && tasks.size() >= MAX_TASKS) {
      Optional<PrimaryTask> finished =
          tasks.entrySet().stream()
              .filter(it -> it.getValue().state.done())
              .map(Map.Entry::getKey)
              .findFirst();
      if (finished.isEmpty()) {
        return Optional.empty();
      }
      tasks.remove(finished.get());
    }
    return Optional.of(tasks.computeIfAbsent(task, this::start).state);
  }

  private Run start(PrimaryTask task) {
    Run run = new Run();
    Threads.platform(
        "running pgBackRest for a standby",
        () -> {
          try {
            Optional<String> backup = runner.run(task, line -> run.state = running(line));
            run.state = new State(true, run.state.progress(), backup, Optional.empty());
          } catch (IOException | InterruptedException | RuntimeException e) {
            run.state =
                new State(
                    true,
                    run.state.progress(),
                    Optional.empty(),
                    Optional.of(Failures.describe(e)));
          }
        });
    return run;
  }

  private static State running(String progress) {
    return new State(false, progress, Optional.empty(), Optional.empty());
  }
}
