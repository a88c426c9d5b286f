package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnreadableFilesTest {
  @TempDir Path data;

  @Test
  void theSearchEndsWithinALargeFolderAfterItHasSeenTheTopOfTheDirectory() throws IOException {
    Path database = Files.createDirectories(data.resolve("base/5"));
    Path foreign = Files.createFile(data.resolve("postgresql.conf.bak"));
    for (int table = 0; table < 11_000; table++) {
      Files.createFile(database.resolve(Integer.toString(table)));
    }
    Set<Path> examined = new HashSet<>();
    Predicate<Path> isReadable =
        file -> {
          examined.add(file);
          return !file.equals(foreign);
        };

    assertThat(new UnreadableFiles(data, isReadable).findings())
        .singleElement()
        .matches(finding -> finding.problem().endsWith(foreign.toString()));
    assertThat(examined).hasSizeLessThanOrEqualTo(10_000);
  }
}
