package dev.regent.node.postgres.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientNiceTest {
  @ParameterizedTest
  @CsvSource({
    "100, 0, 0, -20, false, another program causes the peak",
    "100, 80, -15, -5, false, a node with priority needs no help",
    "500, 0, -15, -3, false, a large pool is idle",
    "1000, 0, -15, 0, true, a very large pool is idle",
    "1000, 1000, -15, 6, false, the priority of the node is not enough",
    "100, 80, 0, 10, false, the node has no priority",
    "1000, 0, 0, 15, true, a node without priority could not react",
    "1000, 1000, 0, 20, false, no nice value is enough"
  })
  void besideOtherProgramsClientsLoseOnlyWhatTheNodeNeeds(
      int processes, int runnable, int nodeNice, int nice, boolean isCrowded, String situation) {
    ClientNice choice = new ClientNice(processes, 2, nodeNice);

    assertThat(choice.besideOthers(runnable, true)).as(situation).isEqualTo(nice);
    assertThat(choice.besideOthers(runnable, false)).isEqualTo(Math.min(nice, 19));
    assertThat(choice.isCrowdedAt(Math.max(0, nice))).as(situation).isEqualTo(isCrowded);
  }

  @ParameterizedTest
  @CsvSource({"127, true, -20", "128, false, 19", "128, true, 20"})
  void inAGroupOfTheirOwnClientsLosePriorityBeforeAPeak(int processes, boolean mayIdle, int nice) {
    assertThat(ClientNice.inOwnGroup(processes, mayIdle)).isEqualTo(nice);
  }
}
