package dev.regent.docker.operations;

import dev.regent.docker.Cluster;
import dev.regent.docker.OnContainers;
import dev.regent.testing.Area;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** A few minutes of operations. {@link LongOperationsIT} runs all of them. */
@OnContainers
@Order(Order.DEFAULT + 5) // It needs a cluster of its own.
@Area("operations")
final class OperationsIT {
  private static final long SEED = 1;
  private static final Set<Operation> QUICK =
      EnumSet.of(
          Operation.SWITCHOVER,
          Operation.PASSWORDS,
          Operation.KILL,
          Operation.RESTORE_TABLE,
          Operation.BULK_WRITE,
          Operation.MISTAKES,
          Operation.POOLER_FILE,
          Operation.PARAMETER);

  @Test
  void everyOutcomeHoldsAfterEveryStep(Cluster cluster) {
    ComposeMode.run(cluster, Optional.empty(), "quick-seed-" + SEED)
        .verify(Step.sequence(SEED, QUICK.size(), QUICK));
  }
}
