package dev.regent.node.wiring;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.regent.node.addon.fleet.clusters.ClusterFile;
import dev.regent.node.addon.fleet.clusters.ClusterFiles;
import dev.regent.node.settings.WrittenSettings;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeStartIT {
  @Test
  void aPortInUseIsReportedInOneLine(@TempDir Path path) throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      ClusterFiles folder = new ClusterFiles(path);
      Files.writeString(
          folder.file("acme"),
          """
          regent {
            cluster = acme
            member = arbiter
            listen = "127.0.0.1"
            tls.enabled = false
            members = [
              {name = pg-1, role = data, host = "127.0.0.2"}
              {name = pg-2, role = data, host = "127.0.0.3"}
              {name = arbiter, role = arbiter, host = "127.0.0.1", port = %d}
            ]
          }
          """
              .formatted(taken.getLocalPort()));
      ClusterFile cluster = folder.read("acme");

      assertThatExceptionOfType(Node.StartException.class)
          .isThrownBy(
              () ->
                  Node.start(
                      cluster.settings(),
                      WrittenSettings.of(cluster.config()),
                      new OwnProcess(cluster.settings(), List.of())))
          .withMessageStartingWith(
              "arbiter cannot start: cannot listen on port " + taken.getLocalPort())
          .withMessageContaining("already in use")
          .withMessageNotContaining("Exception");
    }
  }
}
