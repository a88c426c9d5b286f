package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.instance.api.Diagnostics;
import dev.regent.protocol.status.Finding;
import java.util.List;

/** Finds invalid indexes, and changed collations that an index or a partition key uses. */
public record Indexes(Diagnostics postgres) implements Check {
  @Override
  public List<Finding> findings() {
    return postgres.indexProblems().toCompletableFuture().join();
  }
}
