package dev.regent.node.observation.doctor.check;

import dev.regent.node.addresses.PathProbe;
import dev.regent.node.api.Check;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Member;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Checks that packets of full size pass between this member and the others. */
public record LargePackets(Supplier<List<Member>> others) implements Check {
  @Override
  public List<Finding> findings() {
    return others.get().stream()
        .filter(PortReachability::hasAddress)
        .map(
            it ->
                CompletableFuture.supplyAsync(() -> finding(it), Threads.platformPerTask("doctor")))
        .toList() // Start all probes before waiting for any.
        .stream()
        .flatMap(result -> result.join().stream())
        .toList();
  }

  private static Optional<Finding> finding(Member other) {
    return PathProbe.lostLargePackets(other.host(), other.managementPort())
        .map(
            direction ->
                Finding.warning(
                        ProblemCode.LARGE_PACKETS_LOST,
                        "large packets %s %s (%s) are lost, although small ones arrive"
                            .formatted(direction, other.name(), other.host()),
                        PathProbe.MTU_REMEDY)
                    .withTarget(other.name().name()));
  }
}
