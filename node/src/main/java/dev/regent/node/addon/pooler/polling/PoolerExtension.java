package dev.regent.node.addon.pooler.polling;

import dev.regent.node.api.Check;
import dev.regent.node.api.MemberContext;
import dev.regent.node.api.MemberExtension;
import java.time.Duration;
import java.util.List;

/** A member's part of the pooler: tells poolers where to send clients, and when to pause. */
public record PoolerExtension(MemberContext member, KnownPoolers known) implements MemberExtension {
  /**
   * How long to wait for the poolers' results. This must be shorter than the five seconds that
   * {@code regent doctor} allows for a check.
   */
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(4);

  public PoolerExtension(MemberContext member) {
    this(member, new KnownPoolers(member::admitsPoolers, CHECK_TIMEOUT));
  }

  @Override
  public List<Check> checks() {
    return List.of(known);
  }

  @Override
  public List<org.apache.pekko.http.javadsl.server.Route> openRoutes() {
    return List.of(new PoolerRoutes(member, known).routes());
  }
}
