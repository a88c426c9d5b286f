package dev.regent.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.KnownVersions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files that cannot import the list of supported versions state the same versions. */
class KnownVersionsTest {
  private static final List<String> NEWEST_FIRST =
      IntStream.rangeClosed(KnownVersions.OLDEST, KnownVersions.NEWEST)
          .boxed()
          .sorted(Comparator.reverseOrder())
          .map(String::valueOf)
          .toList();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "README.md",
        "docs/reference/settings.md",
        "node/src/main/resources/reference.conf"
      })
  void eachFileNamesTheRangeOfSupportedVersions(String file) throws IOException {
    assertThat(read(file)).contains(KnownVersions.RANGE);
  }

  @Test
  void thePackageRecommendsEverySupportedVersion() throws IOException {
    assertThat(read("machines/src/deb/control"))
        .contains(NEWEST_FIRST.stream().map("postgresql-%s"::formatted).toList());
  }

  private static String read(String file) throws IOException {
    return Files.readString(Path.of("..", file));
  }
}
