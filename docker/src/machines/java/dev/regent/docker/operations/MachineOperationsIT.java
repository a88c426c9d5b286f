package dev.regent.docker.operations;

import dev.regent.docker.Release;
import dev.regent.testing.Area;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random operations on machines with the package. See docs/development/searches.md. */
@Area("random-machines")
final class MachineOperationsIT {
  private static final Optional<Release> RELEASE =
      Optional.ofNullable(System.getProperty("operations.release")).map(Release::valueOf);

  /** The steps are written out, because the sequence of a seed changes with each new operation. */
  private static final String EVERY_OPERATION =
      String.join(
          ",",
          "OVERLOAD:599",
          "LOST_REPOSITORY:642",
          "SHARED_ARBITER:256",
          "HEAVY_LOAD:214",
          "BULK_WRITE:562",
          "REINIT:635",
          "PARAMETER:553",
          "FAILING_LOGINS:362",
          "ASYNCHRONOUS:179",
          "DAMAGED_FILE:26",
          "ISOLATE:807",
          "DEAD_NAME_SERVER:150",
          "NETWORK_OUTAGE:430",
          "REBOOT:324",
          "FORGOTTEN_CONNECTIONS:997",
          "SWITCHOVER:615",
          "MANUAL_FAILOVER:367",
          "TABLESPACE:588",
          "NEW_ADDRESS:402",
          "VIRTUAL_IP:155",
          "POWER_CUT:358",
          "BACKUP:419",
          "SITE_POWER_CUT:342");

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
    int length = Run.length(possible.size());
    new Run<>(() -> new MachineMode(origin, RELEASE), "servers-seed-" + seed)
        .verify(Step.sequence(seed, length, possible));
  }

  static Stream<String> sequences() {
    return Stream.of(System.getProperty("operations.replay", EVERY_OPERATION).split(" "));
  }

  @ParameterizedTest
  @MethodSource("sequences")
  @Area("operation-series")
  void replay(String steps) {
    Servers.Origin origin = Servers.Origin.valueOf(System.getProperty("operations.origin", "NEW"));
    new Run<>(() -> new MachineMode(origin, RELEASE), "servers-%08x".formatted(steps.hashCode()))
        .verify(Step.parse(steps, MachineOperation::valueOf));
  }
}
