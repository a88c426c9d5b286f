package dev.regent.docker.operations;

import dev.regent.docker.Release;
import dev.regent.testing.Area;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random operations on machines with the package. CONTRIBUTING.md describes the properties. */
@Area("random-machines")
final class MachineOperationsIT {
  private static final Optional<Release> RELEASE =
      Optional.ofNullable(System.getProperty("operations.release")).map(Release::valueOf);

  static Stream<Long> seeds() {
    return LongOperationsIT.seeds();
  }

  /** The seeds 1, 2 and 3 begin with an adoption, a new database and a migration, and so on. */
  @ParameterizedTest
  @MethodSource("seeds")
  void random(long seed) {
    Servers.Origin[] origins = Servers.Origin.values();
    Servers.Origin origin = origins[Math.floorMod(seed - 1, origins.length)];
    Set<MachineOperation> possible = MachineOperation.possibleAfter(origin);
    int length = Integer.getInteger("operations.steps", possible.size());
    new Run<>(() -> new MachineMode(origin, RELEASE), "servers-seed-" + seed)
        .verify(Step.sequence(seed, length, possible));
  }

  @Test
  @Area("operations")
  void everyOutcomeHoldsInANewCluster() {
    random(2);
  }

  @Test
  @Area("random-machines")
  void everyOutcomeHoldsAfterAMigrationFromPatroni() {
    random(3);
  }

  static Stream<String> sequences() {
    return Stream.of(
        System.getProperty("operations.replay", "POWER_CUT:1,SWITCHOVER:1").split(" "));
  }

  @ParameterizedTest
  @MethodSource("sequences")
  void replay(String steps) {
    Servers.Origin origin = Servers.Origin.valueOf(System.getProperty("operations.origin", "NEW"));
    new Run<>(() -> new MachineMode(origin, RELEASE), "servers-%08x".formatted(steps.hashCode()))
        .verify(Step.parse(steps, MachineOperation::valueOf));
  }
}
