package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.postgres.programs.ServerVersion;
import dev.regent.protocol.status.Finding;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MinorReleasesTest {
  @ParameterizedTest(name = "{0} to {1} => {2}")
  @CsvSource({
    "17.11, 18.6, ''",
    "17.12, 18.6, does not support pg_attver",
    "17.12, 18.7, ''",
    "17.12, 19rc1, does not support pg_attver",
    "18.7, 19.0, ''",
    "18.6, 19rc1, ''",
    "16.16, 18.6, ''",
    "17.5, 18.7, cannot start PostgreSQL 17.5",
    "16.16, 17.5, cannot start PostgreSQL 17.5",
    "17.6, 18.7, ''",
  })
  void incompatibleMinorReleasesAreReported(String from, String to, String expected) {
    String problem =
        MinorReleases.between(new ServerVersion(from), new ServerVersion(to))
            .map(Finding::problem)
            .orElse("");
    if (expected.isEmpty()) {
      assertThat(problem).isEmpty();
    } else {
      assertThat(problem).contains(expected);
    }
  }
}
