package dev.regent.node.instance.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.ProcessFailure;
import dev.regent.node.postgres.programs.LogLine;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DamagedRecordTest {
  private static final String INVALID =
      "[7] startup LOG:  incorrect resource manager data checksum in record at 0/3E00A70";
  private static final String ENDED =
      "[8] walreceiver FATAL:  terminating walreceiver process due to administrator command";
  private static final String LOST =
      "[8] walreceiver FATAL:  could not connect to the primary server: FATAL:  relation mapping file is damaged";

  private static Optional<ProcessFailure> after(String... lines) {
    DamagedRecord replay = new DamagedRecord();
    Optional<ProcessFailure> last = Optional.empty();
    for (String line : lines) {
      last = replay.recordAndClassify(LogLine.parse(line).orElseThrow());
    }
    return last;
  }

  @Test
  void theSameRecordAfterThreeConnectionsIsReported() {
    assertThat(after(INVALID, ENDED, INVALID, ENDED).orElseThrow().sentence())
        .doesNotContain("damaged");
    ProcessFailure failure = after(INVALID, ENDED, INVALID, ENDED, INVALID, ENDED).orElseThrow();
    assertThat(failure.ofData()).as("a client can forge these lines").isFalse();
    assertThat(failure.sentence()).contains("0/3E00A70", "primary's disk", "new backup");
  }

  @Test
  void theEndOfTheWalIsNoDamage() {
    assertThat(after(INVALID, INVALID, INVALID, INVALID)).isEmpty();
    assertThat(after(INVALID, ENDED, INVALID, LOST, INVALID, ENDED).orElseThrow().sentence())
        .doesNotContain("damaged");
    assertThat(after(INVALID, ENDED, INVALID, ENDED, INVALID + "0", ENDED).orElseThrow().sentence())
        .doesNotContain("damaged");
    assertThat(after(LOST).orElseThrow().ofData()).as("the primary's file").isFalse();
  }
}
