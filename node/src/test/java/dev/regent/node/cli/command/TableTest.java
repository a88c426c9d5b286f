package dev.regent.node.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.ClusterStatus.Tone;
import java.util.List;
import org.junit.jupiter.api.Test;

class TableTest {
  @Test
  void colorsDoNotCountTowardsTheWidthOfAColumn() {
    List<List<String>> rows =
        List.of(List.of("STATE", "LAG"), List.of(Table.colored("up", Tone.GOOD), "-"));

    assertThat(Table.lines(rows)).containsExactly("STATE  LAG", "\u001b[32mup\u001b[0m     -");
  }
}
