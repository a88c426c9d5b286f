package dev.regent.node.addon.fleet.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ElectionWarmUpTest {
  @TempDir private Path scratch;
  private final ActorTestKit kit = ActorTestKit.create();

  @AfterEach
  void end() {
    kit.shutdownTestKit();
  }

  @Test
  void theWarmUpWinsEachElectionOnceAndLeavesNoFiles() throws IOException {
    ElectionWarmUp practice = new ElectionWarmUp(scratch);
    practice.upTo(5, kit.system());
    practice.upTo(25, kit.system());
    practice.upTo(10, kit.system());
    assertThat(practice.won()).isEqualTo(25);
    assertThat(scratch).isEmptyDirectory();
  }
}
