package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.POOLER;
import static dev.regent.docker.MachineCluster.SECOND;
import static dev.regent.docker.MachineCluster.WEB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.WriterReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Upgrades PostgreSQL on machines with systemd, while applications write through their pooler. Both
 * versions are conda-forge's, because Debian has only one.
 */
@Area("systemd")
final class MachineUpgradeIT {
  private static final Path VERSIONS = Path.of("../target/postgresql");

  private static MachineCluster cluster;

  @BeforeAll
  static void begin() throws IOException {
    Assumptions.assumeTrue(Files.exists(VERSIONS.resolve("18/bin/pg_upgrade")), "no PostgreSQL 18");
    cluster = MachineCluster.begin();
    for (Machine each : List.of(FIRST, SECOND, ARBITER, WEB)) {
      each.type("echo 'APT::Install-Recommends \"false\";' >/etc/apt/apt.conf.d/less");
    }
    for (Machine each : List.of(FIRST, SECOND)) {
      each.type("apt-get install nftables >/dev/null");
      install(each, "17");
    }
  }

  /** These programs must be at the path for which they were installed. */
  private static void install(Machine machine, String version) throws IOException {
    Path folder = VERSIONS.resolve(version).toRealPath();
    machine.type(
        "mkdir -p /usr/lib/postgresql %s; ln -s %s /usr/lib/postgresql/%s"
            .formatted(folder.getParent(), folder, version));
    machine.put(folder, folder.toString());
  }

  @AfterAll
  static void end() {
    Machine.removeAll();
  }

  @Test
  void applicationsWaitAtThePoolerAndNothingFails() throws IOException {
    cluster.type("install/debian.md", "Create the cluster");
    cluster.awaitRedundant();
    cluster.type("applications/pgbouncer.md", "Install on an application server");
    for (Machine each : List.of(FIRST, SECOND)) {
      install(each, "18");
    }
    RunningWriter direct = RemoteWriter.start(WEB, FIRST, SECOND);
    RunningWriter pooled = RemoteWriter.start(WEB, FIRST, POOLER, "--socket-timeout", "120");

    assertThat(ARBITER.type("regent upgrade --to 18"))
        .contains("serves clients with PostgreSQL 18");
    cluster.awaitRedundant();

    WriterReport report = pooled.finish().assertNothingLost();
    Output.measured("PostgreSQL upgraded, through the pooler: longest wait", report.outage());
    assertThat(report.errors()).as("failed or unknown writes: %s", report.json()).isZero();
    direct.finish().assertNothingLost();
    assertThat(ARBITER.type("regent upgrade --finish")).contains("now deleting");
  }
}
