package dev.regent.node.http;

import dev.regent.core.report.Observation;
import dev.regent.core.report.Observation.Lag;
import dev.regent.node.observation.status.Statuses;
import dev.regent.protocol.messages.MemberStatus;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Members as health checks and metrics see them. */
public final class Observations {
  private Observations() {}

  /** Returns a primary that either serves clients or is isolated. */
  public static Observation primary(boolean serves) {
    return new Observation(
        Statuses.primary(serves),
        true,
        false,
        false,
        false,
        false,
        Optional.empty(),
        Set.of(Statuses.P, Statuses.A),
        Map.of(Statuses.S, 0.25));
  }

  /** Returns a standby that has received all WAL, but has not replayed this many bytes. */
  public static Observation standby(boolean inSync, long unreplayed) {
    return standby(inSync, Optional.of(new Lag(0, unreplayed)));
  }

  /** Returns an in-sync standby whose primary has suspended {@code remote_apply}. */
  public static Observation notAwaited() {
    return new Observation(
        Statuses.standby(Statuses.COPY_OF_S),
        true,
        true,
        true,
        true,
        true,
        Optional.of(new Lag(0, 0)),
        Set.of(),
        Map.of());
  }

  /** Returns a standby that receives no WAL, and whose lag is unknown. */
  public static Observation cutOff() {
    return standby(false, Optional.empty());
  }

  private static Observation standby(boolean inSync, Optional<Lag> lag) {
    MemberStatus status = Statuses.standby(Statuses.COPY_OF_S);
    return new Observation(
        status, true, true, lag.isPresent(), inSync, false, lag, Set.of(), Map.of());
  }

  public static Observation arbiter() {
    return new Observation(
        Statuses.arbiter(),
        false,
        false,
        false,
        false,
        false,
        Optional.empty(),
        Set.of(),
        Map.of());
  }
}
