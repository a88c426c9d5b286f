package dev.regent.node.http.health;

import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.node.http.Observations;
import dev.regent.node.http.Pages;
import dev.regent.node.observation.status.Statuses;
import dev.regent.protocol.messages.MemberStatus;
import java.util.List;
import org.apache.pekko.http.javadsl.server.Route;
import org.junit.jupiter.api.Test;

class PatroniRoutesTest {
  private static final MemberStatus STANDBY = Statuses.standby(Statuses.COPY_OF_S);

  @Test
  void aHealthyClusterHasALeaderAndASynchronousStandby() throws Exception {
    JsonNode members = cluster(Statuses.primary(true), STANDBY, Statuses.arbiter()).path("members");

    assertThat(members.findValuesAsText("role")).containsExactly("leader", "sync_standby");
    assertThat(members.findValuesAsText("state")).containsExactly("running", "streaming");
    assertThat(members.findValuesAsText("timeline")).containsExactly("2", "2");
    assertThat(members.findValuesAsText("lag")).containsExactly("72");
  }

  @Test
  void anUnreachablePrimaryIsNoLeader() throws Exception {
    JsonNode members = cluster(STANDBY, Statuses.arbiter()).path("members");

    assertThat(members.findValuesAsText("role")).doesNotContain("leader");
    assertThat(members.findValuesAsText("state")).containsExactly("stopped", "running");
    assertThat(members.findValuesAsText("lag")).containsExactly("unknown", "unknown");
    assertThat(members.findValuesAsText("timeline")).containsExactly("0", "2");
  }

  @Test
  void aMemberNamesItselfAndItsCluster() throws Exception {
    JsonNode member = member(List.of(List.of("t", "f", "4096", "0", "f")));

    assertThat(member.path("role").asText()).isEqualTo("primary");
    assertThat(member.at("/patroni/scope").asText()).isEqualTo("orders");
    assertThat(member.at("/patroni/name").asText()).isEqualTo("p");
    assertThat(member.path("pending_restart").asBoolean()).isTrue();
    assertThat(member.at("/xlog/location").asLong()).isEqualTo(4096);
  }

  @Test
  void aStandbyReportsBothOfItsWalPositions() throws Exception {
    JsonNode member = member(List.of(List.of("f", "t", "4096", "2048", "f")));

    assertThat(member.path("xlog"))
        .hasToString("{\"received_location\":4096,\"replayed_location\":2048,\"paused\":false}");
  }

  @Test
  void walPositionsAreOmittedIfPostgresDoesNotAnswer() throws Exception {
    assertThat(member(List.of()).has("xlog")).isFalse();
  }

  private static JsonNode member(List<List<String>> rows) throws Exception {
    return get(
        PatroniRoutes.member(
            "orders", () -> Observations.primary(true), sql -> completedStage(rows)),
        "/patroni");
  }

  private static JsonNode cluster(MemberStatus... answers) throws Exception {
    return get(PatroniRoutes.cluster(() -> completedStage(Statuses.status(answers))), "/cluster");
  }

  private static JsonNode get(Route route, String path) throws Exception {
    try (Pages pages = Pages.open(route)) {
      return new ObjectMapper().readTree(pages.get(path).body());
    }
  }
}
