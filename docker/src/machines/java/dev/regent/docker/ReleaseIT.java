package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.testing.Area;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Builds the packages of a release twice. */
@Area("release")
final class ReleaseIT {
  @Test
  void twoBuildsGiveTheSameFiles() throws IOException {
    BuiltRelease.require();
    String first = checksums();

    BuiltRelease.build();

    assertThat(checksums())
        .isEqualTo(first)
        .contains("_amd64.deb", "_arm64.deb", ".x86_64.rpm", ".aarch64.rpm")
        .contains("-linux-amd64.tar.gz", "-linux-arm64.tar.gz", "test-results.txt");
    Path bill = MachineCluster.find(BuiltRelease.FOLDER, "*-linux-arm64.cdx.json");
    assertThat(
            new ObjectMapper().readTree(bill.toFile()).path("components").findValuesAsText("name"))
        .contains("openjdk", "postgresql", "HdrHistogram");
    assertThat(bill).content().contains("pkg:generic/openjdk@", "cpe:2.3:a:oracle:openjdk:");
  }

  private static String checksums() {
    return BuiltRelease.shell(
            "cd target/release; sha256sum --check --quiet SHA256SUMS; cat SHA256SUMS Release")
        .orFail()
        .output();
  }
}
