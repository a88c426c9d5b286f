package dev.regent.core.simulation;

import dev.regent.core.simulation.engine.Life;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.model.Server;
import dev.regent.protocol.values.MemberId;

/**
 * A logical replication worker. It runs inside the server, so no firewall blocks it. It confirms
 * its commits to a publisher, which never sends them again.
 */
final class Subscription {
  private static final long PAUSE = 200 * Scheduler.MILLI;

  private final World world;
  private final Scheduler scheduler;

  Subscription(World world) {
    this.world = world;
    this.scheduler = world.scheduler();
  }

  void next() {
    for (MemberId member : world.setting().data()) {
      Server server = world.server(member);
      if (server.isPrimary() && server.answers() && server.directory().runsSubscriptions()) {
        Life life = server.life();
        server.commit(index -> committed(server, life, index));
      }
    }
    scheduler.after(scheduler.around(PAUSE), this::next);
  }

  /** If commits wait for no standby, nothing is guaranteed. */
  private void committed(Server server, Life life, long index) {
    if (life.runs(scheduler.now()) && server.waitedFor(index)) {
      world.laws().acknowledged(server, server.directory().written().at(index), world);
    }
  }
}
