package dev.regent.docker;

import dev.regent.testing.Area;
import dev.regent.testing.cluster.TestCluster;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/** Stalls the package's node. */
@Area("operation-series")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class MachineStallIT extends StallCases<Machine> {
  private final MachineCluster cluster = new MachineCluster();

  @BeforeAll
  void begin() throws IOException {
    MachineCluster.bootMembers(Debian.TRIXIE);
    MachineCluster.FIRST.type("pg_dropcluster --stop 17 main");
    cluster.type("install/debian.md", "Create the cluster");
    cluster.awaitRedundant();
  }

  @AfterAll
  void end() {
    Machine.removeAll();
  }

  @Override
  TestCluster<Machine> cluster() {
    return cluster;
  }

  @Override
  String shell(Machine member, String script) {
    return member.type(script);
  }

  @Override
  String address(Machine member) {
    return member.address();
  }

  @Override
  String passwordFile() {
    return "/etc/regent/secrets/app";
  }
}
