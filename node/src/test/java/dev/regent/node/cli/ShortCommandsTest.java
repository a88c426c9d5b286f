package dev.regent.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.regent.node.Main;
import dev.regent.node.settings.SettingsReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShortCommandsTest {
  private final ShortCommands commands = new ShortCommands(Main.addOns(), SettingsReader::loadOwn);

  @Test
  void theNodeReturnsACommandsOutputAndExitStatus() throws Exception {
    assertThat(run(false, "url", "--help")).get().asString().startsWith("out Usage: regent url");
    assertThat(run(false, "url", "--help")).get().asString().endsWith("\nexit 0\n");
    assertThat(run(false, "url", "--nonsense"))
        .get()
        .asString()
        .startsWith("err Unknown option: '--nonsense'")
        .endsWith("\nexit 2\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"node", "switchover", "passwords", "reinit", "watch"})
  void theNodeDoesNotRunOtherCommands(String word) throws Exception {
    assertThat(run(false, word)).isEmpty();
    assertThat(run(true, word)).isEmpty();
  }

  @Test
  void aMisspelledCommandGetsASuggestion() throws Exception {
    assertThat(run(false, "stauts", "--json"))
        .get()
        .asString()
        .contains("'stauts'", "regent status")
        .endsWith("\nexit 2\n");
    assertThat(run(true, "stauts")).isEmpty();
  }

  @Test
  void theNodeDoesNotRunCommandsThatNeverEnd() throws Exception {
    assertThat(run(false, "events", "--follow")).isEmpty();
    assertThat(run(false, "status", "--watch", "1")).isEmpty();
    assertThat(run(false, "status", "--watch=1")).isEmpty();
    assertThat(run(false)).isEmpty();
  }

  @Test
  void theNodeWritesNoReportWithItsOwnPrivileges(@TempDir Path folder) throws Exception {
    assertThat(run(false, "doctor", "--report")).isEmpty();
    assertThat(run(false, "doctor", "--report=" + folder.resolve("report.zip"))).isEmpty();
  }

  @Test
  void aReadRequestCannotRunACommandThatChangesTheCluster() throws Exception {
    assertThat(run(false, "pause")).isEmpty();
    assertThat(run(true, "pause", "--help")).isPresent();
    assertThat(run(true, "status")).isEmpty();
  }

  @Test
  void anArgumentFileIsNotReadWithTheNodesPrivileges(@TempDir Path folder) throws Exception {
    Path secret = Files.writeString(folder.resolve("secret"), "swordfish");

    assertThat(run(false, "url", "@" + secret)).get().asString().doesNotContain("swordfish");
  }

  @Test
  void typedOptionsTakePrecedenceOverTheNodesDefaults() throws Exception {
    assertThat(run(false, "status", "--colours=maybe")).get().asString().contains("'maybe'");
    assertThat(run(true, "pause", "--timeout", "-1")).get().asString().contains("--timeout");
  }

  @Test
  void theNodeRunsNoCommandIfItsConfigurationIsInvalid() throws Exception {
    ShortCommands wrong = new ShortCommands(Main.addOns(), ConfigFactory::empty);

    assertThat(wrong.run(false, List.of("url"), false).toCompletableFuture().get()).isEmpty();
  }

  @Test
  void theNodeRunsAtMostTwoCommandsAtOnce() throws Exception {
    CountDownLatch end = new CountDownLatch(1);
    ShortCommands slow =
        new ShortCommands(
            Main.addOns(),
            () -> {
              try {
                end.await();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
              return ConfigFactory.empty();
            });
    var first = slow.run(false, List.of("url"), false).toCompletableFuture();
    var second = slow.run(false, List.of("url"), false).toCompletableFuture();

    assertThat(slow.run(false, List.of("url"), false).toCompletableFuture().get()).isEmpty();
    end.countDown();
    assertThat(first.get(10, TimeUnit.SECONDS)).isEmpty();
    assertThat(second.get(10, TimeUnit.SECONDS)).isEmpty();
  }

  @Test
  void theNodeAcceptsTheNextCommandAsSoonAsItHasAnswered() throws Exception {
    for (int command = 0; command < 2_000; command++) {
      assertThat(run(false, "url", "-x")).as("command %d", command).isPresent();
    }
  }

  private Optional<String> run(boolean order, String... words) throws Exception {
    return commands
        .run(order, List.of(words), false)
        .toCompletableFuture()
        .get(10, TimeUnit.SECONDS);
  }
}
