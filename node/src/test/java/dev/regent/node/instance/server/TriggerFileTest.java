package dev.regent.node.instance.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.decision.state.Event;
import dev.regent.node.instance.actors.PromotionRequests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A promotion writes the same file with which operators request a promotion. */
class TriggerFileTest {
  @TempDir private Path folder = Path.of("");

  @Test
  void theNodesOwnTriggerFileIsNotTakenForARequest() throws IOException {
    Path file = folder.resolve("promote_me");
    TriggerFile trigger = new TriggerFile(file);
    TestInbox<Event> events = TestInbox.create();
    BehaviorTestKit<PromotionRequests.Poll> watch =
        BehaviorTestKit.create(PromotionRequests.create(file, events.getRef()));

    trigger.write("epoch 5");
    watch.run(PromotionRequests.Poll.DUE);

    assertThat(file).exists();
    assertThat(trigger.consume()).isTrue();
    assertThat(file).doesNotExist();
    assertThat(events.getAllReceived()).isEmpty();
    assertThat(watch.getAllLogEntries()).isEmpty();
  }

  @Test
  void aTriggerFileThatIsAlreadyGoneCountsAsConsumed() throws IOException {
    Path file = folder.resolve("promote_me");
    TriggerFile trigger = new TriggerFile(file);
    trigger.write("epoch 5");
    Files.delete(file);
    assertThat(trigger.consume()).isTrue();
  }

  @Test
  void aSymbolicLinkIsRefusedAsATriggerFile() throws IOException {
    Path file = Files.createSymbolicLink(folder.resolve("promote_me"), folder.resolve("other"));
    assertThat(new TriggerFile(file).consume()).isFalse();
  }
}
