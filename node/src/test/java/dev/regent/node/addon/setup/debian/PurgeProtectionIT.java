package dev.regent.node.addon.setup.debian;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.node.addon.setup.FakeMachine;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.io.IOException;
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
@Area("postgres")
class PurgeProtectionIT {
  private static final String DROP = "/usr/bin/pg_dropcluster";

  @TempDir Path root;
  private FakeMachine machine;
  private Path data;

  @BeforeEach
  void createCluster() throws IOException {
    assumeTrue(Files.exists(Path.of(DROP)), "SKIPPED: postgresql-common is not installed");
    assumeFalse("root".equals(System.getProperty("user.name")), "SKIPPED: run as an ordinary user");
    machine = new FakeMachine(root, "192.0.2.1");
    machine.environment.put("PG_CLUSTER_CONF_ROOT", root.resolve("etc/postgresql").toString());
    data = root.resolve("var/lib/postgresql/99/adopted");
    machine.write("var/lib/postgresql/99/adopted/PG_VERSION", "99\n");
    machine.write("var/lib/postgresql/99/adopted/standby.signal", "");
    machine.write(
        "etc/postgresql/99/adopted/postgresql.conf",
        "data_directory = '%s'\nunix_socket_directories = '%s'".formatted(data, root));
  }

  @Test
  void droppingAnUnprotectedClusterDeletesItsData() throws IOException {
    machine.run(DROP, "99", "adopted").orFail();

    assertThat(data).doesNotExist();
  }

  @Test
  void droppingAProtectedClusterKeepsItsData() throws IOException {
    Path configuration = root.resolve("etc/postgresql/99/adopted");
    TakenCluster taken = new TakenCluster(machine.host(), "99", "adopted");
    taken.protect(data);
    taken.protect(data);
    assertThat(configuration.resolve("pgdata").toRealPath())
        .as("the link that a purge follows if pg_dropcluster is gone")
        .hasFileName("managed-by-regent-99-adopted");

    machine.run(DROP, "99", "adopted").orFail();

    assertThat(configuration).doesNotExist();
    assertThat(data.toFile().list()).containsExactlyInAnyOrder("PG_VERSION", "standby.signal");
  }
}
