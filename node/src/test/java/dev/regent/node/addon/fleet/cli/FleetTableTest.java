package dev.regent.node.addon.fleet.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.fleet.process.ClusterSummaries;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.FleetStatus;
import dev.regent.protocol.status.FleetStatus.Line;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

class FleetTableTest {
  private static String table(int clusters) {
    Line line =
        new Line(
            "acme",
            Tone.GOOD,
            Optional.of("pg-1"),
            "safe",
            "pg-2",
            "",
            1,
            Tone.GOOD,
            Optional.empty());
    Optional<FleetStatus.Capacity> room = Optional.of(new FleetStatus.Capacity(300, "open files"));
    return new FleetTable(CommandSpec.create(), false, false)
        .render(new FleetStatus(Collections.nCopies(clusters, line), Optional.empty(), room));
  }

  @Test
  void aClusterWhoseArbiterDoesNotRunMayHaveAPrimary() {
    List<Line> lines = List.of(ClusterSummaries.withoutArbiter("acme", "is starting"));
    FleetStatus status = new FleetStatus(lines, Optional.empty(), Optional.empty());
    assertThat(new FleetTable(CommandSpec.create(), false, false).render(status))
        .containsPattern("acme +unknown +not known here");
    assertThat(status.findings().toString()).contains("the primary is unknown");
  }

  @Test
  void theTableEndsWithTheRemainingCapacity() {
    assertThat(table(100))
        .endsWith("capacity for about 300 more clusters; the limit is open files\n");
  }

  @Test
  void theTableWarnsThatSimultaneousFailoversOfManyClustersTakeLonger() {
    assertThat(table(1000))
        .endsWith(
            "if all 1000 primaries fail at once, failovers may take 1 s longer than a single one\n");
  }
}
