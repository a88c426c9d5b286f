package dev.regent.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that each test declares what it needs, because the tags decide where it runs. */
class TagsTest {
  @ParameterizedTest
  @CsvSource({"TestMember, @NeedsPostgres", "Net.make, @NeedsRoot"})
  void aTestThatUsesTheFixtureHasItsTag(String fixture, String tag) throws IOException {
    List<Path> tests;
    try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
      tests = files.filter(file -> file.toString().matches(".*(Test|IT)\\.java")).toList();
    }
    assertThat(tests).isNotEmpty();
    for (Path test : tests) {
      String source = Files.readString(test);
      assertThat(!source.contains(fixture) || source.contains(tag))
          .as("%s uses %s, so it needs %s", test, fixture, tag)
          .isTrue();
    }
  }
}
