package dev.regent.core.simulation;

import dev.regent.core.simulation.engine.Life;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.model.Point;
import dev.regent.core.simulation.model.Server;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.util.List;

/**
 * Writes and reads wherever client access is open, one request at a time; a request without an
 * answer has an unknown outcome.
 */
final class Client {
  private static final long TIMEOUT = Scheduler.SECOND;
  private static final long BLOCKED = 30 * Scheduler.MILLI;

  private final World world;
  private final Scheduler scheduler;
  private final List<MemberId> hosts;
  private final long pause;
  private int host;
  private long attempt;

  Client(World world) {
    this.world = world;
    this.scheduler = world.scheduler();
    this.hosts = world.setting().data();
    this.pause = scheduler.between(3, 60) * Scheduler.MILLI;
  }

  void next() {
    long mine = ++attempt;
    hosts.forEach(member -> readInHeldSession(world.server(member)));
    for (int i = 0; i < hosts.size(); i++) {
      Server server = world.server(hosts.get(host));
      if (server.serves()) {
        visit(server, mine);
        return;
      }
      host = (host + 1) % hosts.size();
    }
    scheduler.after(BLOCKED, this::next);
  }

  /** An established session gets a response that the fence holds. */
  private void readInHeldSession(Server server) {
    if (server.kernel().holdsSessions(scheduler.now())
        && server.isPrimary()
        && !server.kernel().hasHeldAnswers()) {
      withhold(server, server.life(), () -> {});
    }
  }

  private void withhold(Server server, Life life, Runnable delivered) {
    Epoch epoch = server.promotionEpoch();
    server
        .kernel()
        .withhold(
            life,
            () -> {
              world.laws().heldAnswerArrived(server, epoch, world);
              delivered.run();
            });
  }

  private boolean passes(Server server) {
    return server.kernel().isAccessOpen(scheduler.now());
  }

  private void visit(Server server, long mine) {
    if (scheduler.random().nextInt(4) == 0) {
      world.laws().read(server, server.directory().written().at(server.visible()), world);
      scheduler.after(pause, this::next);
      return;
    }
    Life life = server.life();
    scheduler.after(TIMEOUT, () -> giveUp(server, mine));
    server.commit(index -> answered(server, life, index, mine));
  }

  /** The write counts as acknowledged once the fence has let the answer out. */
  private void answered(Server server, Life life, long index, long mine) {
    if (life.runs(scheduler.now()) && server.kernel().holdsSessions(scheduler.now())) {
      Point end = server.directory().written().at(index);
      withhold(server, life, () -> world.laws().acknowledged(server, end, world));
    }
    if (!life.runs(scheduler.now()) || !passes(server)) {
      return;
    }
    world.laws().acknowledged(server, server.directory().written().at(index), world);
    if (mine == attempt) {
      attempt++;
      scheduler.after(scheduler.around(pause), this::next);
    }
  }

  private void giveUp(Server server, long mine) {
    if (mine == attempt) {
      if (scheduler.chance(0.1)) {
        server.waiting().cancelOne();
      }
      host = (host + 1) % hosts.size();
      next();
    }
  }
}
