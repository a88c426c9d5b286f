package dev.regent.core.simulation.member;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.simulation.engine.Life;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.model.Point;
import dev.regent.core.simulation.model.Server;
import dev.regent.protocol.values.MemberId;
import java.util.List;
import java.util.Optional;

/** Fetches WAL from other members, and stores confirmed positions. */
final class WalKeeping {
  private final Node node;
  private final Scheduler scheduler;
  private final Server server;

  WalKeeping(Node node) {
    this.node = node;
    this.scheduler = node.environment().scheduler();
    this.server = node.member().server();
  }

  void execute(Effect.ToWal effect) {
    switch (effect) {
      case Effect.RecordConfirmed confirmed -> {
        if (server.hasDirectory()) {
          server.directory().confirmed(confirmed.position());
        }
      }

      // Without the record, a restarted member repairs more often, which must be safe too.
      case Effect.RecordDamageSwitchover switchover -> {}
      case Effect.AcceptLoss accept -> {
        if (server.hasDirectory()) {
          server.directory().files().acceptLoss();
        }
      }
      case Effect.FetchWal(List<MemberId> members) -> {
        Life life = server.life();
        server.upstream(Optional.empty());
        node.later(scheduler.around(40 * Scheduler.MILLI), () -> fetch(members, life));
      }
    }
  }

  private void fetch(List<MemberId> members, Life life) {
    if (server.life() != life || !server.answers() || server.isReceiving()) {
      node.tell(new Event.Failed(Event.Operation.FETCH_WAL, "the server does not answer"));
      return;
    }
    for (MemberId member : members) {
      Server source = node.environment().server(member);
      Point own = server.directory().written();
      if (source.acceptsLogins() && node.environment().links().isWhole(server.me(), member)) {
        Point other = source.directory().flushed();
        if (other.index() > own.index()
            && other.holds(own.timeline(), own.index())
            && source.directory().hasWalAfter(own.index())) {
          server.extend(other);
        }
      }
    }
    node.tell(new Event.WalFetched(server.directory().written().position()));
  }
}
