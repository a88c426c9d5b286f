package dev.regent.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.protocol.FreePorts;
import dev.regent.protocol.MemberClient;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An arbiter starts with the files of a released version, and keeps its promises. */
@Area("migration")
class FormerRecordsIT {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  @TempDir Path folder;

  static List<Path> releases() throws IOException {
    return FormerReleasesTest.releases();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aNodeStartsWithTheFilesOfAFormerRelease(Path release) throws Exception {
    for (String file : List.of("record.json", "history.jsonl", "cluster-settings.json")) {
      if (Files.exists(release.resolve(file))) {
        Files.copy(release.resolve(file), folder.resolve(file));
      }
    }
    Path log = folder.resolve("node.log");
    int port = FreePorts.choose();
    Process node =
        new ProcessBuilder(
                ProcessHandle.current().info().command().orElseThrow(),
                "@../docker/node.options",
                "-Dconfig.file=" + configuration(release, port),
                "-cp",
                System.getProperty("java.class.path"),
                "dev.regent.node.Main",
                "node")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      JsonNode known = awaitClusterState(port, node, log);
      JsonNode record = JSON.readTree(Files.readString(release.resolve("record.json")));
      JsonNode then = record.path(record.has("mandate") ? "mandate" : "clusterState");
      assertThat(known.path("epoch").asLong())
          .isEqualTo(then.path("epoch").path("number").asLong());
      assertThat(known.path("primary").asText())
          .isEqualTo(then.path("primary").path("name").asText());
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  /** Returns the release's configuration file, with the members on local ports. */
  private Path configuration(Path release, int port) throws IOException {
    String other = "role = data, host = \"127.0.0.1\"";
    return Files.writeString(
        folder.resolve("node.conf"),
        """
        include required(file(%s))
        regent {
          member = arbiter
          listen = "127.0.0.1"
          members = [
            {name = pg-master, %s, port = %d, ring-port = %d, postgres-port = %d, management-port = %d}
            {name = pg-slave, %s, port = %d, ring-port = %d, postgres-port = %d, management-port = %d}
            {name = arbiter, role = arbiter, host = "127.0.0.1", port = %d, ring-port = %d, management-port = %d}
          ]
          witness.directory = %s
          tls.enabled = false
          management {host = "127.0.0.1", reading = open}
        }
        """
            .formatted(
                JSON.writeValueAsString(
                    release.resolve("application.conf").toAbsolutePath().toString()),
                other,
                FreePorts.choose(),
                FreePorts.choose(),
                FreePorts.choose(),
                FreePorts.choose(),
                other,
                FreePorts.choose(),
                FreePorts.choose(),
                FreePorts.choose(),
                FreePorts.choose(),
                FreePorts.choose(),
                FreePorts.choose(),
                port,
                JSON.writeValueAsString(folder.toString())));
  }

  private static JsonNode awaitClusterState(int port, Process node, Path log) throws Exception {
    MemberClient<JsonNode> client =
        new MemberClient<>(
            address ->
                URI.create("http://%s/regent/status".formatted(address)).toURL().openConnection(),
            Duration.ofSeconds(2),
            JsonNode.class);
    List<JsonNode> found = new ArrayList<>();
    boolean known =
        new Await(Duration.ofMillis(100))
            .holdsWithin(
                TIMEOUT,
                () -> {
                  assertThat(node.isAlive())
                      .as("the node runs: %s", Files.readString(log))
                      .isTrue();
                  if (client.ask("127.0.0.1:" + port).join()
                      instanceof MemberClient.Answer.Received<JsonNode> received) {
                    found.add(received.document().path("clusterState"));
                  }
                  return !found.isEmpty() && found.getLast().isObject();
                });
    assertThat(known).as("it tells the cluster state: %s", Files.readString(log)).isTrue();
    return found.getLast();
  }
}
