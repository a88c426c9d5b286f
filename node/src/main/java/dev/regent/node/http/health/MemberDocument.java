package dev.regent.node.http.health;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import dev.regent.core.report.Observation;
import java.util.Optional;

/** The response of a health check, with Patroni's keys and values. */
@JsonInclude(Include.NON_ABSENT)
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
record MemberDocument(
    String state,
    String role,
    int timeline,
    @JsonInclude(Include.NON_DEFAULT) boolean syncStandby,
    Optional<String> replicationState,
    Optional<Long> receiveLag,
    Optional<Long> replayLag) {
  static MemberDocument of(Observation member) {
    boolean standby = member.status().role().equals("standby");
    return new MemberDocument(
        member.running() ? "running" : "stopped",
        standby ? "replica" : member.status().role(),
        member.status().timeline(),
        standby && member.inSync(),
        member.receiving() ? Optional.of("streaming") : Optional.empty(),
        member.lag().map(Observation.Lag::unreceived),
        member.lag().map(Observation.Lag::unreplayed));
  }
}
