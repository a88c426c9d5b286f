package dev.regent.docker.operations;

import dev.regent.docker.ContainerCluster;
import dev.regent.docker.OnContainers;
import dev.regent.docker.Release;
import dev.regent.testing.Area;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random sequences of all operations. See docs/development/searches.md. */
@OnContainers
@Order(Order.DEFAULT + 5) // It needs clusters of its own.
@Area("random-operations")
final class LongOperationsIT {
  private static final List<Operation> ALL = List.of(Operation.values());

  static Stream<Long> seeds() {
    return Stream.of(System.getProperty("operations.seeds", "1").split(",")).map(Long::valueOf);
  }

  /** With every fifth seed, the last release creates the cluster. */
  @ParameterizedTest
  @MethodSource("seeds")
  void random(long seed, ContainerCluster cluster) {
    List<Step<Operation>> steps = new ArrayList<>(Step.sequence(seed, Run.length(ALL.size()), ALL));
    Optional<Release> release = Optional.of(Release.newest()).filter(it -> seed % 5 == 0);
    release.ifPresent(it -> steps.addFirst(new Step<>(Operation.UPDATE, 0, false)));
    ComposeMode.run(cluster, release, "seed-" + seed).verify(steps);
  }

  /** By default, these are sequences that have found a defect. */
  static Stream<String> sequences() {
    return Stream.of(
        System.getProperty("operations.replay", "LOSE_SITE:75,LOSE_QUORUM:1,UPGRADE:1,ROLLBACK:1")
            .split(" "));
  }

  @ParameterizedTest
  @MethodSource("sequences")
  @Area("operation-series")
  void replay(String steps, ContainerCluster cluster) {
    Optional<Release> release =
        Optional.ofNullable(System.getProperty("operations.release")).map(Release::valueOf);
    ComposeMode.run(cluster, release, "replay-%08x".formatted(steps.hashCode()))
        .verify(Step.parse(steps, Operation::valueOf));
  }
}
