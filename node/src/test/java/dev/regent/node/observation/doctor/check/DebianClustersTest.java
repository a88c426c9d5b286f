package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DebianClustersTest {
  @Test
  void warnsOnlyIfTheLastSettingLeadsToTheMembersData(@TempDir Path root) throws IOException {
    Path data = Files.createDirectory(root.resolve("data"));
    DebianClusters check = new DebianClusters(root.resolve("etc"), data);
    assertThat(check.findings()).isEmpty();

    Path file = Files.createDirectories(root.resolve("etc/17/main")).resolve("postgresql.conf");
    String line = "data_directory = '%s' # A comment.\n";
    String own = line.formatted(Files.createSymbolicLink(root.resolve("link"), data));
    Files.writeString(file, own + line.formatted(root));
    assertThat(check.findings()).isEmpty();

    Files.writeString(file, own);
    assertThat(check.findings()).singleElement().asString().contains("cluster 17/main has");
  }
}
