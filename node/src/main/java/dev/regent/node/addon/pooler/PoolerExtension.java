package dev.regent.node.addon.pooler;

import dev.regent.node.addon.api.MemberContext;
import dev.regent.node.addon.api.MemberExtension;
import dev.regent.node.core.decision.state.Event;
import java.util.List;

/** A member's part of the pooler: tells poolers where to send clients, and when to pause. */
record PoolerExtension(MemberContext member) implements MemberExtension {
  @Override
  public List<org.apache.pekko.http.javadsl.server.Route> openRoutes() {
    return List.of(
        new PoolerRoutes(
                member.state()::admitsPoolers,
                member.state()::isUpgrading,
                (pooler, paused) -> member.events().accept(new Event.PoolerSeen(pooler, paused)),
                member.members())
            .routes());
  }
}
