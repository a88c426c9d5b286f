package dev.regent.node.instance.actors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.core.decision.state.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.pekko.actor.testkit.typed.CapturedLogEvent;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An operator asks for a promotion with the trigger file. */
class PromotionRequestsTest {
  @TempDir private Path folder = Path.of("");

  private final TestInbox<Event> events = TestInbox.create();
  private Path file = Path.of("");
  private BehaviorTestKit<PromotionRequests.Poll> watch =
      BehaviorTestKit.create(PromotionRequests.create(file, events.getRef()));

  @BeforeEach
  void begin() {
    file = folder.resolve("promote_me");
    watch = BehaviorTestKit.create(PromotionRequests.create(file, events.getRef()));
  }

  private void look(int times) {
    for (int i = 0; i < times; i++) {
      watch.run(PromotionRequests.Poll.DUE);
    }
  }

  @Test
  void aTriggerFileIsOneRequestAndIsDeleted() throws IOException {
    Files.createFile(file);
    look(3);
    assertThat(events.getAllReceived()).containsExactly(new Event.PromotionRequested());
    assertThat(file).doesNotExist();
    assertThat(watch.getAllLogEntries()).isEmpty();
  }

  /** The files that another user could leave in a world-writable directory. */
  private enum Trap {
    LINK {
      @Override
      void at(Path file) throws IOException {
        Files.createSymbolicLink(file, Files.createFile(file.resolveSibling("ours")));
      }
    },
    FOLDER {
      @Override
      void at(Path file) throws IOException {
        Files.createFile(Files.createDirectory(file).resolve("full"));
      }
    },
    PIPE {
      @Override
      void at(Path file) throws Exception {
        assertThat(new ProcessBuilder("mkfifo", file.toString()).start().waitFor()).isZero();
      }
    },
    OTHERS {
      @Override
      void at(Path file) throws IOException {
        assumeThat(System.getProperty("user.name")).as("who may give files away").isEqualTo("root");
        Files.setAttribute(Files.createFile(file), "unix:uid", 1234);
      }
    };

    abstract void at(Path file) throws Exception;
  }

  @ParameterizedTest
  @EnumSource
  void anInvalidTriggerFileIsLoggedOncePerFile(Trap trap) throws Exception {
    trap.at(file);
    look(3);
    assertThat(watch.getAllLogEntries())
        .singleElement()
        .extracting(CapturedLogEvent::message)
        .asString()
        .contains("does not request a promotion");

    Files.move(file, file.resolveSibling("away"));
    look(1);
    Files.createDirectory(file);
    look(3);
    assertThat(watch.getAllLogEntries()).hasSize(2);
    assertThat(events.getAllReceived()).isEmpty();
  }
}
