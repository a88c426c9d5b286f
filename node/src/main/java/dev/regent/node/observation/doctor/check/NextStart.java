package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Finds a damaged file or a setting that would keep the running PostgreSQL from starting again. A
 * rolling restart does not stop such a server.
 */
public record NextStart(Supplier<CompletionStage<Optional<String>>> obstacle) implements Check {
  private static final String NAME = "next start";

  /** Whether the finding says that this check has failed or has not ended yet. */
  public static boolean isMissingResult(Finding finding) {
    return finding.code() == ProblemCode.CHECK_FAILED
        && NAME.equals(finding.details().get("check"));
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<Finding> findings() {
    return obstacle.get().toCompletableFuture().join().stream()
        .map(
            reason ->
                Finding.warning(
                    ProblemCode.POSTGRES_WOULD_NOT_START,
                    "PostgreSQL would not start again: " + reason,
                    "restore that file or correct that setting. If a file in the primary's data directory is damaged,"
                        + " run regent switchover: Regent then clones this member"))
        .toList();
  }
}
