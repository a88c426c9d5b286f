package dev.regent.node.addon.fleet.clusters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.runtime.LogLevel;
import dev.regent.node.settings.SettingsException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of a shared arbiter. */
class ClusterFilesTest {
  @TempDir Path path;
  private ClusterFiles folder;

  @BeforeEach
  void open() {
    folder = new ClusterFiles(path);
  }

  /** Returns the file that the cluster's data members use, which does not name its own member. */
  private static String configuration(String cluster, int port, String more) {
    return """
        regent {
          cluster = %s
          members = [
            {name = pg-1, role = data, host = pg-1}
            {name = pg-2, role = data, host = pg-2}
            {name = witness, role = arbiter, host = arbiters, port = %d, ring-port = %d, management-port = %d}
          ]
          %s
        }
        """
        .formatted(cluster, port, port + 1, port + 2, more);
  }

  private ClusterFile with(String name, int port, String more) throws IOException {
    Files.writeString(folder.file(name), configuration(name, port, more));
    return folder.read(name);
  }

  @Test
  void theClustersOwnConfigurationFileIsAccepted() throws IOException {
    ClusterFile acme = with("acme", 8000, "");

    assertThat(acme.settings().me().name().name()).isEqualTo("witness");
    assertThat(acme.settings().witnessDirectory()).isEqualTo(path.resolve("acme/witness"));
    assertThat(acme.settings().tls().folder()).isEqualTo(path.resolve("acme/tls"));
    assertThat(acme.settings().management().tokenFile())
        .isEqualTo(path.resolve("acme/witness/operator.token"));
    assertThat(folder.versions()).containsOnlyKeys("acme");
  }

  @Test
  void aFileOfADataMemberIsRejected() {
    assertThatThrownBy(() -> with("acme", 8000, "member = pg-1"))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("pg-1 is a data member");
  }

  @Test
  void clustersMayShareNeitherPortsNorDirectories() throws IOException {
    ClusterFile acme = with("acme", 8000, "");

    assertThat(with("globex", 8010, "").conflictWith(acme)).isEmpty();
    assertThat(with("globex", 8002, "").conflictWith(acme))
        .contains(
            "port 8002 is used by cluster acme (management-port): assign other ports"
                + " to the arbiter in the member list");
    assertThat(
            with("globex", 8010, "tls.folder = \"%s\"".formatted(path.resolve("acme/tls")))
                .conflictWith(acme))
        .hasValueSatisfying(
            reason -> assertThat(reason).contains("give each cluster its own directory"));
  }

  @Test
  void portsMayBeTheSameOnOtherAddresses() throws IOException {
    String first = "listen = 10.0.0.1, management.host = 10.0.0.1";
    String second = "listen = 10.0.0.2, management.host = 10.0.0.2";

    assertThat(with("globex", 8000, second).conflictWith(with("acme", 8000, first))).isEmpty();
  }

  private static Bundle bundle(Map<String, String> files) throws IOException {
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(new GZIPOutputStream(archive))) {
      for (Map.Entry<String, String> file : files.entrySet()) {
        byte[] content = file.getValue().getBytes(StandardCharsets.UTF_8);
        TarArchiveEntry entry = new TarArchiveEntry("./" + file.getKey());
        entry.setSize(content.length);
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
      }
    }
    return Bundle.read(new ByteArrayInputStream(archive.toByteArray()));
  }

  private static Map<String, String> files(int port) {
    return Map.of(
        "application.conf",
        configuration(
            "acme",
            port,
            """
            timing.lease = 2s
            hooks.failover = "touch /tmp/owned"
            witness.directory = /var/lib/regent/clusters/globex/witness
            tls.folder = /etc/regent/tls
            postgres.settings {shared_buffers = ${?HOME}}
            }
            include required(file("/etc/passwd"))
            include required("machine.conf")
            regent {
            """),
        "machine.conf",
        "regent.member = \"witness\"",
        "tls/member.key",
        "key",
        "members",
        "arbiter witness arbiters",
        "../escaped",
        "no");
  }

  @Test
  void aClustersFileDoesNotSetTheLogLevelOfTheProcess() throws IOException {
    assertThat(with("acme", 8000, "log-level = debug").settings().logLevel())
        .isEqualTo(LogLevel.INFO);
  }

  /** A bundle may come from a customer, so it is untrusted. */
  @Test
  void aBundleBringsMembersAndCertificatesAndNothingElse() throws IOException {
    ClusterFile acme = bundle(files(8000)).unpack(folder, null);

    assertThat(acme.name()).isEqualTo("acme");
    ClusterFile read = folder.read("acme");
    assertThat(read.settings()).isEqualTo(acme.settings());
    assertThat(read.settings().me().name().name()).isEqualTo("witness");
    assertThat(read.settings().timing().lease()).hasSeconds(2);
    assertThat(read.settings().hooks().hooks()).isEmpty();
    assertThat(read.settings().witnessDirectory()).isEqualTo(path.resolve("acme/witness"));
    assertThat(path.resolve("acme/tls/member.key")).hasContent("key");
    assertThat(path.resolveSibling("escaped")).doesNotExist();
  }

  @Test
  void aConflictingOrInvalidBundleChangesNothing() throws IOException {
    with("globex", 8001, "");

    assertThatThrownBy(() -> bundle(files(8000)).unpack(folder, null))
        .hasMessageContaining("is used by cluster globex");
    assertThatThrownBy(() -> bundle(files(9000)).unpack(folder, "globex"))
        .hasMessageContaining("a cluster named globex already exists");
    assertThatThrownBy(() -> bundle(files(9000)).unpack(folder, "../acme"))
        .hasMessageContaining("--name");
    assertThatThrownBy(() -> bundle(Map.of("a", "b")).unpack(folder, null))
        .hasMessageContaining("not a bundle from regent setup");
    try (var left = Files.list(path)) {
      assertThat(left).containsExactly(folder.file("globex"));
    }
  }

  @Test
  void aBundleIsRejectedWhileItsClusterIsBeingMoved() throws IOException {
    with("acme", 8000, "");
    new Departure("id", "there", "root@new").write(folder.departure("acme"));
    Files.move(folder.file("acme"), folder.departed("acme"));

    assertThatThrownBy(() -> bundle(files(8000)).unpack(folder, null))
        .hasMessageContaining("acme is being moved to root@new: complete that move first");
  }
}
