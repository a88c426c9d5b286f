package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.protocol.status.Finding;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Reports data that Regent's guarantees do not cover, such as unlogged tables. The member also runs
 * the same check periodically for its status.
 */
public record UnsafeCommits(Supplier<CompletionStage<List<Finding>>> caveats) implements Check {
  @Override
  public List<Finding> findings() {
    return caveats.get().toCompletableFuture().join();
  }
}
