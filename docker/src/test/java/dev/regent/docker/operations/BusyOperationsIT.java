package dev.regent.docker.operations;

import dev.regent.docker.ContainerCluster;
import dev.regent.docker.OnContainers;
import dev.regent.testing.Area;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random operations under continuous writes. No step may clone a member twice. */
@OnContainers
@Area("random-rejoins")
final class BusyOperationsIT {
  /** After each of these, a member has to catch up, be rewound or be cloned. */
  private static final Set<Operation> OPERATIONS =
      EnumSet.of(
          Operation.SWITCHOVER,
          Operation.RESTART,
          Operation.BULK_WRITE,
          Operation.REINIT,
          Operation.NEW_DISK,
          Operation.KILL,
          Operation.STOP,
          Operation.FREEZE,
          Operation.ISOLATE,
          Operation.CRASH);

  static Stream<Long> seeds() {
    return LongOperationsIT.seeds();
  }

  /** No fault interrupts {@code regent reinit}, because its clone may then begin again. */
  @ParameterizedTest
  @MethodSource("seeds")
  void random(long seed, ContainerCluster cluster) {
    BusyMode.run(cluster, "busy-seed-" + seed)
        .verify(
            Step.sequence(seed, Run.length(OPERATIONS.size()), OPERATIONS).stream()
                .map(
                    step ->
                        step.operation() == Operation.REINIT
                            ? new Step<>(step.operation(), step.seed(), false)
                            : step)
                .toList());
  }

  static Stream<String> sequences() {
    return Stream.of(System.getProperty("operations.replay", "REINIT:1,KILL:1").split(" "));
  }

  @ParameterizedTest
  @MethodSource("sequences")
  void replay(String steps, ContainerCluster cluster) {
    BusyMode.run(cluster, "busy-%08x".formatted(steps.hashCode()))
        .verify(Step.parse(steps, Operation::valueOf));
  }
}
