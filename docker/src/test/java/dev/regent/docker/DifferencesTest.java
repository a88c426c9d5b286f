package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A test that changes the default timing says why, in {@code src/test/differences.md}. */
final class DifferencesTest {
  private static final Pattern CHANGE =
      Pattern.compile(
          "(timing[. {]+|, )(lease|hold)( = | \\d|\", \")|drop-after( = | \\d)|timing \\{[^}]*lease");

  @Test
  void everyClassThatChangesTheTimingIsListed() throws IOException {
    String list = Files.readString(Path.of("../src/test/differences.md"));
    List<String> changing = new ArrayList<>();
    for (String folder : List.of("src", "../playground/src/test")) {
      try (Stream<Path> files = Files.walk(Path.of(folder))) {
        for (Path file : files.filter(it -> it.toString().endsWith(".java")).toList()) {
          if (CHANGE.matcher(Files.readString(file)).find()) {
            changing.add(file.getFileName().toString().replace(".java", ""));
          }
        }
      }
    }

    assertThat(changing).contains("LeaseReloadIT", "HeldSessionsIT");
    assertThat(changing).filteredOn(name -> !list.contains("`" + name + "`")).isEmpty();
  }
}
