package dev.regent.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Released interfaces keep working, so that no user has to change a script to update Regent. */
class OfferedTest {
  private static final Path NOW = Path.of("src/test/resources/golden/offered.txt");
  private static final Path RELEASES = Path.of("src/test/resources/offered");

  static List<Path> releases() throws IOException {
    try (Stream<Path> all = Files.list(RELEASES)) {
      return all.sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("releases")
  void everyReleasedNameIsStillOffered(Path release) throws IOException {
    List<String> gone = new ArrayList<>(Offered.words(Files.readAllLines(release)));
    gone.removeAll(Offered.words(Offered.lines()));

    assertThat(gone)
        .as(
            """
            Released, in use somewhere, and missing here. Let the old name work beside the new one:
              a setting, a key of the status, a health check   by the tables of FormerNames
              an option, a command                             as a hidden one that does the same
              a variable, a volume, a port                     where it was read\
            """)
        .isEmpty();
  }

  /** The list is a file, so that changes to it are reviewed. Each release keeps a copy. */
  @Test
  void theListOfOfferedNamesIsUpToDate() throws IOException {
    List<String> now = Offered.lines();
    if (Boolean.getBoolean("golden.update")) {
      Files.write(NOW, now);
    }
    assertThat(now)
        .as("%s: if it is meant, run this test with -Dgolden.update=true", NOW)
        .isEqualTo(Files.readAllLines(NOW));
  }
}
