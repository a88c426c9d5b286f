package dev.regent.node.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ExitStatusTest {
  private static final Path PAGE = Path.of("../docs/reference/commands.md");

  /**
   * Matches a table row: the exit status, its meaning for a command, and its meaning for a node.
   */
  private static final Pattern ROW = Pattern.compile("(?m)^\\| (\\d+) \\| \\w[^|]* \\| [^|]*\\|$");

  @Test
  void theManualListsEveryExitStatus() throws IOException, IllegalAccessException {
    Set<Integer> ours = new TreeSet<>();
    for (Field field : ExitStatus.class.getDeclaredFields()) {
      if (field.getType() == int.class) {
        ours.add(field.getInt(null));
      }
    }
    assertThat(
            ROW.matcher(Files.readString(PAGE))
                .results()
                .map(row -> Integer.valueOf(row.group(1)))
                .collect(Collectors.toSet()))
        .isEqualTo(ours);
  }
}
