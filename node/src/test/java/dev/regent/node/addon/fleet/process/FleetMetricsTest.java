package dev.regent.node.addon.fleet.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.FleetStatus;
import dev.regent.protocol.status.FleetStatus.Line;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FleetMetricsTest {
  @Test
  void onlyAClusterThatIsKnownToBeDownIsCalledNotWritable() throws IOException {
    List<Line> lines =
        List.of(
            new Line(
                "down",
                Tone.BAD,
                Optional.empty(),
                "stopped",
                "",
                "",
                3,
                Tone.BAD,
                Optional.empty()),
            ClusterSummaries.withoutArbiter("unseen", "is starting"));
    FleetStatus status = new FleetStatus(lines, Optional.empty(), Optional.empty());

    assertThat(
            new FleetMetrics(() -> status, new ResourceMonitor(() -> 0))
                .scrape("text/plain")
                .content())
        .contains("regent_cluster_writable{cluster=\"down\"} 0.0")
        .contains("regent_cluster_state{cluster=\"unseen\",tone=\"bad\"} 1.0")
        .contains("regent_cluster_problem{cluster=\"unseen\",code=\"ARBITER_NOT_RUNNING\"} 1.0")
        .doesNotContain("regent_cluster_writable{cluster=\"unseen\"}");
  }
}
