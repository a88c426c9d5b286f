package dev.regent.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.testing.NeedsPostgres;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs Debian's {@code pg_dropcluster}, as purging a PostgreSQL package does, on a cluster that
 * {@code regent setup} has taken over. All paths are redirected to a temporary directory, and the
 * cluster has a version that no machine has installed.
 */
@NeedsPostgres
class PurgeProtectionIT {
  private static final String DROP = "/usr/bin/pg_dropcluster";

  /** Stand-ins for the commands with which the setup script checks for root and changes users. */
  private static final String AS_ROOT =
      "id() { echo 0; }; runuser() { shift 3; \"$@\"; }; export -f id runuser; ";

  @TempDir Path root;
  private Path configuration;
  private Path version;

  @BeforeEach
  void createCluster() throws Exception {
    assumeTrue(Files.exists(Path.of(DROP)), "SKIPPED: postgresql-common is not installed");
    assumeFalse("root".equals(System.getProperty("user.name")), "SKIPPED: run as an ordinary user");
    Path data = Files.createDirectories(root.resolve("var/lib/postgresql/99/adopted"));
    version = Files.writeString(data.resolve("PG_VERSION"), "99\n");
    configuration = Files.createDirectories(root.resolve("etc/postgresql/99/adopted"));
    Files.writeString(
        configuration.resolve("postgresql.conf"),
        "data_directory = '%s'\nunix_socket_directories = '%s'\n".formatted(data, root));
    Files.writeString(
        Files.createDirectories(root.resolve("etc/regent")).resolve("taken"), "99 adopted\n");
    Files.writeString(
        root.resolve("setup"),
        Files.readString(Path.of("../machines/src/setup"))
            .replaceAll("/etc/|/var/lib/", root + "$0"));
  }

  @Test
  void droppingAnUnprotectedClusterDeletesItsData() throws Exception {
    run(DROP + " 99 adopted");

    assertThat(version).doesNotExist();
  }

  @Test
  void droppingAProtectedClusterKeepsItsData() throws Exception {
    run(AS_ROOT + "bash setup --protect-data");
    assertThat(configuration.resolve("pgdata").toRealPath())
        .as("the link that a purge follows if pg_dropcluster is gone")
        .isEmptyDirectory();

    run(DROP + " 99 adopted");

    assertThat(configuration).doesNotExist();
    assertThat(version).exists();
  }

  private void run(String script) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-c", script).directory(root.toFile()).redirectErrorStream(true);
    builder.environment().put("PG_CLUSTER_CONF_ROOT", root.resolve("etc/postgresql").toString());
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }
}
