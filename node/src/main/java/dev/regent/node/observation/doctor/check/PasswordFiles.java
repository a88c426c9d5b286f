package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.protocol.status.Finding;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Finds files in the secrets directory whose passwords are not the database's. */
public record PasswordFiles(Supplier<CompletionStage<List<Finding>>> problems) implements Check {
  /** Other checks report a server that is too slow to answer in this time. */
  private static final long TIMEOUT_SECONDS = 4;

  @Override
  public List<Finding> findings() {
    return problems
        .get()
        .toCompletableFuture()
        .copy()
        .completeOnTimeout(List.of(), TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .join();
  }
}
