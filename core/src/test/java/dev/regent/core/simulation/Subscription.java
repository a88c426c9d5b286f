package dev.regent.core.simulation;

import dev.regent.core.simulation.engine.Life;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.model.Point;
import dev.regent.core.simulation.model.Server;
import dev.regent.core.simulation.model.Timeline;
import dev.regent.protocol.values.MemberId;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * A logical replication worker. It runs inside the server, so no firewall blocks it. It confirms
 * its commits to a publisher, which never sends them again.
 */
final class Subscription {
  private static final long PAUSE = 200 * Scheduler.MILLI;

  private final World world;
  private final Scheduler scheduler;

  /** The commit records of all workers, whether or not a standby has confirmed them. */
  private final Map<Timeline, NavigableSet<Long>> commits = new HashMap<>();

  /** The worker that has last started on each server. */
  private final Map<MemberId, Life> started = new HashMap<>();

  Subscription(World world) {
    this.world = world;
    this.scheduler = world.scheduler();
  }

  void next() {
    for (MemberId member : world.setting().data()) {
      Server server = world.server(member);
      if (server.isPrimary() && server.answers() && server.runsSubscriptions()) {
        apply(server);
      }
    }
    scheduler.after(scheduler.around(PAUSE), this::next);
  }

  private void apply(Server server) {
    Life life = server.life();
    Life worker = server.workers();
    Point end = server.directory().written();
    if (started.put(server.me(), worker) != worker) {
      // A worker that starts confirms its replication origin. That needs no commit, so it waits for
      // no standby.
      origin(end).ifPresent(index -> confirm(server, life, index));
    }
    commits.computeIfAbsent(end.timeline(), first -> new TreeSet<>()).add(server.inserted() + 1);
    server.commit(index -> confirm(server, life, index));
  }

  /** Returns the last commit of a worker in the WAL that ends at this point. */
  private Optional<Long> origin(Point end) {
    for (Timeline each = end.timeline(); each != null; each = each.parent()) {
      Long last = commits.getOrDefault(each, new TreeSet<>()).floor(end.endOn(each));
      if (last != null) {
        return Optional.of(last);
      }
    }
    return Optional.empty();
  }

  /** If commits wait for no standby, nothing is guaranteed. */
  private void confirm(Server server, Life life, long index) {
    if (life.runs(scheduler.now()) && server.waitedFor(index)) {
      world.laws().acknowledged(server, server.directory().written().at(index), world);
    }
  }
}
