package dev.regent.node.addon.setup.debian;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.setup.FakeMachine;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DebianClusterTest {
  @TempDir Path root;

  @Test
  void theDataDirectoryAndTheLogColumnMayContainSpaces() throws IOException {
    FakeMachine machine = new FakeMachine(root, "192.0.2.1");
    machine.write("my /data/base/16384/1259", "");
    machine.listCluster(root.resolve("my /data"), "/var/log/main.log, /var/log/main.csv");

    DebianCluster cluster = DebianCluster.onPort(machine.host(), 5432).orElseThrow();

    assertThat(cluster).isEqualTo(new DebianCluster("17", "main", 5432, root.resolve("my /data")));
    assertThat(cluster.hasData()).isTrue();
  }

  @Test
  void aMissingDataDirectoryIsNotTakenForAnEmptyDatabase() throws IOException {
    assertThatThrownBy(new DebianCluster("17", "main", 5432, root.resolve("gone"))::hasData)
        .hasMessageContaining("17/main is missing or empty");
    assertThat(
            new DebianCluster("17", "main", 5432, root.resolve("managed-by-regent-17-main"))
                .hasData())
        .isFalse();
  }
}
