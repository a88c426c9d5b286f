package dev.regent.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.regent.node.cli.Regent;
import dev.regent.node.cli.TypedCommand;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WrittenHelpTest {
  private final Map<String, String> texts = WrittenHelp.texts("1.2.3");

  @Test
  void theWrittenHelpEqualsEachCommandsOutputApartFromColours() {
    assertThat(texts).containsKeys("node", "switchover", "setup");
    texts.forEach(
        (name, text) ->
            assertThat(text.replaceAll("\u001b\\[[0-9;]*m", ""))
                .as(name)
                .isEqualTo(
                    switch (name) {
                      case "regent" -> run("--help");
                      case "version" -> "regent 1.2.3\n";
                      default -> run(name, "--help");
                    }));
  }

  @Test
  void theListOfCommandsHasOneLineForEach() {
    String list = run("--help").replaceFirst("(?s).*\nCommands:\n(.*?)\n\n.*", "$1");

    assertThat(
            list.lines().filter(it -> it.startsWith("  ")).map(it -> it.strip().split(" ", 2)[0]))
        .containsExactlyInAnyOrderElementsOf(
            Regent.forHelp(Main.addOns()).getSubcommands().keySet());
  }

  private static String run(String... words) {
    return TypedCommand.command((settings, written) -> 0, ConfigFactory.empty(), words).out();
  }
}
