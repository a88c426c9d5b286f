package dev.regent.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.regent.node.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;

/** Every {@code regent} command in the manual can be parsed. No command is executed. */
class ManualCommandsTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  private static final Pattern SHELL_BLOCK = Pattern.compile("(?ms)^ *```sh\\n(.*?)^ *```");
  private static final Pattern ANY_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
  private static final Pattern INLINE_CODE = Pattern.compile("`([^`]+)`");

  /** Matches the installed program and its arguments, but not the checkout's {@code ./regent}. */
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?:^|[;&(|]|\\bsudo(?: -u \\w+)?|\\b(?:exec|run)(?: -\\S+)* [\\w-]+|\\bssh \\S+) *"
              + "regent (?=[a-z-])((?:'[^']*'|\"[^\"]*\"|[^#;&|<>)'\"])+)");

  private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\"[^\"]*\"|\\S)+");

  /** Matches values that the reader replaces, such as {@code VERSION} or {@code $primary}. */
  private static final Pattern PLACEHOLDER = Pattern.compile("\\b[A-Z]{2,}\\b|\\bN\\b|[$…]");

  @Test
  void everyCommandInAShellBlockIsComplete() throws IOException {
    assertThat(errors(true)).isEmpty();
  }

  /** A sentence may name a command or an option without its required arguments. */
  @Test
  void everyCommandInASentenceExistsWithItsOptions() throws IOException {
    assertThat(errors(false)).isEmpty();
  }

  @Test
  void findsWrongCommandsAndOptions() {
    assertThat(commands("docker compose exec -T pg-1 regent status --json | jq # regent x"))
        .containsExactly("status --json");
    assertThat(error("status --json", true)).isEmpty();
    assertThat(error("reinit", false)).isEmpty();
    assertThat(error("reinit", true)).isPresent();
    assertThat(error("status --wrong", false)).isPresent();
    assertThat(error("takeover", false)).isPresent();
  }

  private static List<String> errors(boolean inBlocks) throws IOException {
    List<String> errors = new ArrayList<>();
    int checked = 0;
    for (Path page : pages()) {
      String text = Files.readString(page);
      Stream<String> lines =
          inBlocks
              ? matches(SHELL_BLOCK, text).flatMap(block -> block.replace("\\\n", " ").lines())
              : matches(INLINE_CODE, ANY_BLOCK.matcher(text).replaceAll(""));
      for (String command : lines.flatMap(ManualCommandsTest::commands).distinct().toList()) {
        checked++;
        error(command, inBlocks)
            .map(error -> "%s: regent %s: %s".formatted(ROOT.relativize(page), command, error))
            .ifPresent(errors::add);
      }
    }
    assertThat(checked).as("commands found").isGreaterThan(50);
    return errors;
  }

  private static Stream<String> commands(String line) {
    return matches(COMMAND, line.replaceAll("\\s+", " ").replaceFirst("(^| )#.*", ""))
        .map(String::strip);
  }

  private static Optional<String> error(String command, boolean mustBeComplete) {
    String[] words =
        WORD.matcher(command)
            .results()
            .map(word -> word.group().replaceAll("['\"]", ""))
            .filter(word -> !word.equals("…"))
            .toArray(String[]::new);
    if (words[0].equals("writer")) {
      return Optional.empty(); // The launcher starts the writer, which is a separate program.
    }
    try {
      Regent.commandLine(words[0], (settings, written) -> 0, Main.addOns(), ConfigFactory::empty)
          .parseArgs(words);
      return Optional.empty();
    } catch (ParameterException e) {
      boolean isIncomplete = e instanceof MissingParameterException && !mustBeComplete;
      boolean isPlaceholder = e.getValue() != null && PLACEHOLDER.matcher(e.getValue()).find();
      return isIncomplete || isPlaceholder ? Optional.empty() : Optional.ofNullable(e.getMessage());
    }
  }

  private static Stream<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1));
  }

  private static List<Path> pages() throws IOException {
    try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
      return Stream.concat(Stream.of(ROOT.resolve("README.md")), docs)
          .filter(file -> file.toString().endsWith(".md"))
          .toList();
    }
  }
}
