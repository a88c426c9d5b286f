package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.Names;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Finds parameters whose new value waits for a restart of PostgreSQL. */
public record PendingRestart(Queries postgres) implements Check {
  /**
   * PostgreSQL also sets {@code pending_restart} for settings that a restart would not change:
   * those on the command line, and those that were added and removed again. They are left out.
   */
  public static final String NAMES =
      """
      select name from pg_settings where pending_restart and source <> 'command line' and (
          exists(select from pg_file_settings file where lower(file.name) = lower(pg_settings.name))
          or source = 'configuration file' and setting is distinct from boot_val)
        order by name""";

  @Override
  public List<Finding> findings() {
    return ask().toCompletableFuture().join();
  }

  /** Runs the check without blocking. */
  public CompletionStage<List<Finding>> ask() {
    return postgres
        .ask(NAMES)
        .thenApply(rows -> rows.isEmpty() ? List.of() : List.of(finding(rows)));
  }

  private static Finding finding(List<List<String>> rows) {
    return Finding.warning(
            ProblemCode.RESTART_PENDING,
            "PostgreSQL needs a restart to apply "
                + Names.of(rows.stream().map(List::getFirst).toList()),
            "restart the servers in turn when clients can tolerate a switchover")
        .withCommand("regent restart --pending");
  }
}
