package dev.regent.docker.operations;

import dev.regent.docker.ContainerCluster;
import dev.regent.docker.OnContainers;
import dev.regent.testing.Area;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Cuts the power of any subset of the members during each command, losing unflushed writes. */
@OnContainers
@Area("random-power-cuts")
final class PowerCutsIT {
  /** These are the long commands that need no further member, which would have no disk. */
  private static final Set<Operation> OPERATIONS =
      EnumSet.of(
          Operation.SWITCHOVER,
          Operation.RESTART,
          Operation.PARAMETER,
          Operation.EDIT_FILE,
          Operation.PASSWORDS,
          Operation.REINIT,
          Operation.BACKUP,
          Operation.RESTORE,
          Operation.UPGRADE,
          Operation.ROLLBACK);

  static Stream<Long> seeds() {
    return LongOperationsIT.seeds();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void random(long seed, ContainerCluster cluster) {
    ComposeMode.withPowerCuts(cluster, "power-cuts-seed-" + seed)
        .verify(
            Step.sequence(seed, Run.length(OPERATIONS.size()), OPERATIONS).stream()
                .map(step -> new Step<>(step.operation(), step.seed(), true))
                .toList());
  }

  static Stream<String> sequences() {
    return Stream.of(System.getProperty("operations.replay", "SWITCHOVER:1+").split(" "));
  }

  @ParameterizedTest
  @MethodSource("sequences")
  void replay(String steps, ContainerCluster cluster) {
    ComposeMode.withPowerCuts(cluster, "power-cuts-%08x".formatted(steps.hashCode()))
        .verify(Step.parse(steps, Operation::valueOf));
  }
}
