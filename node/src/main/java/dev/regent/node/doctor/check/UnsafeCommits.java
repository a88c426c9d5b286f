package dev.regent.node.doctor.check;

import dev.regent.node.doctor.Check;
import dev.regent.protocol.status.Finding;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Reports the problems that the member also checks periodically for its status, such as unlogged
 * tables.
 */
public record UnsafeCommits(Supplier<CompletionStage<List<Finding>>> caveats) implements Check {
  @Override
  public List<Finding> findings() {
    return caveats.get().toCompletableFuture().join();
  }
}
