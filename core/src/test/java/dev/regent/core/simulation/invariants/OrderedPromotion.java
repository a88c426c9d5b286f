package dev.regent.core.simulation.invariants;

import dev.regent.core.simulation.model.Server;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;

/**
 * A promotion that an operator has requested: either a forced one, or a switchover to another site.
 */
final class OrderedPromotion {
  private OrderedPromotion() {}

  static boolean is(Server server, Epoch epoch, ClusterState before, Overview all) {
    return epoch.generation() > before.epoch().generation()
        || all.members().stream()
            .flatMap(member -> member.record().stream())
            .flatMap(record -> record.resignation().stream())
            .filter(resigned -> resigned.epoch().equals(before.epoch()))
            .filter(resigned -> resigned.target().filter(server.me()::equals).isPresent())
            .flatMap(resigned -> resigned.finalPosition().stream())
            .anyMatch(end -> !end.isAfter(server.directory().flushed().position()));
  }
}
