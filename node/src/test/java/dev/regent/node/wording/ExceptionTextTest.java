package dev.regent.node.wording;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No code converts an exception to a string, which would show a Java class name to operators. */
class ExceptionTextTest {
  /** Matches a variable's declaration, or its implicit or explicit conversion to a string. */
  private static final Pattern DECLARATION_OR_CONVERSION =
      Pattern.compile(
          """
          (?:Throwable|Exception|Error)\\ (?<exception>\\w+)
          | ,\\ (?<parameter>failure|thrown)\\)\\ ->
          | (?:String\\ |\\((?=\\w+\\ ->))(?<other>\\w+)
          | String\\.valueOf\\((?<valueOf>\\w+)\\)
          | \\b(?<receiver>\\w+)\\.toString\\(\\)
          | \\+\\ (?<operand>\\w+)\\b(?![.(])
          | \\.formatted\\(\\s*(?:[\\w.]+(?:\\(\\))?,\\s*)*(?<argument>\\w+)\\)
          """,
          Pattern.COMMENTS);

  @Test
  void noSourceFileConvertsAnExceptionToAString() throws IOException {
    List<String> findings = new ArrayList<>();
    for (String module : List.of("protocol", "core", "node", "writer", "playground")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (!file.endsWith("Failures.java")) {
            conversions(Files.readString(file)).forEach(it -> findings.add(file + ": " + it));
          }
        }
      }
    }

    assertThat(findings).as("conversions to replace with Failures.describe").isEmpty();
  }

  @Test
  void findsEveryFormOfConversion() {
    String source =
        """
        catch (IOException e) { log("a" + e); log(e.toString()); log("%s %s".formatted(file, e)); }
        stage.handle((value, failure) -> String.valueOf(failure));
        void report(String failure) { log("b" + failure + e.getMessage()); }
        """;

    assertThat(conversions(source))
        .containsExactly("+ e", "e.toString()", ".formatted(file, e)", "String.valueOf(failure)");
  }

  /** Takes a variable's type from the nearest declaration before its use. */
  private static List<String> conversions(String source) {
    Map<String, Boolean> isException = new HashMap<>();
    List<String> found = new ArrayList<>();
    for (Matcher match = DECLARATION_OR_CONVERSION.matcher(source); match.find(); ) {
      for (String group : match.namedGroups().keySet()) {
        String name = match.group(group);
        if (name == null) {
          continue;
        }
        switch (group) {
          case "exception", "parameter" -> isException.put(name, true);
          case "other" -> isException.put(name, false);
          default -> {
            if (isException.getOrDefault(name, false)) {
              found.add(match.group());
            }
          }
        }
      }
    }
    return found;
  }
}
