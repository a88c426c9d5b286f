package dev.regent.node.addon.setup.debian;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.setup.FakeMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HandBackTest {
  private static final String DATA = "var/lib/postgresql/17/main";
  private static final String MAIN = "etc/postgresql/17/main/postgresql.conf";
  private static final String START = "etc/postgresql/17/main/start.conf";

  private FakeMachine machine;
  private Path data;

  @BeforeEach
  void takeTheCluster(@TempDir Path root) throws IOException {
    machine = new FakeMachine(root, "192.0.2.1");
    data = adopted(DATA);
    machine.write(MAIN, "port = 5432\n");
    machine.write(START, "# A comment.\nauto\n");
    Files.createDirectories(root.resolve("etc/regent"));
    machine.listCluster(data, "/a.log");
    TakenCluster.take(
        machine.host(), DebianCluster.onPort(machine.host(), 5432).orElseThrow(), data);
  }

  private Path adopted(String folder) throws IOException {
    machine.write(folder + "/PG_VERSION", "17\n");
    machine.write(folder + "/regent.adopted/postgresql.auto.conf", "work_mem = 1MB\n");
    return machine.root.resolve(folder);
  }

  private void handBack(Path memberData) throws IOException {
    new HandBack(machine.host(), TakenCluster.find(machine.host()).orElseThrow())
        .handBack(memberData);
    assertThat(TakenCluster.find(machine.host())).isEmpty();
  }

  @Test
  void anAdoptedDatabaseReturnsAsAStandbyWithItsOwnConfiguration() throws IOException {
    assertThat(machine.read(START)).endsWith("disabled\n");

    handBack(data);

    assertThat(machine.read(MAIN)).isEqualTo("port = 5432\n");
    assertThat(machine.read(START)).isEqualTo("# A comment.\nauto\n");
    assertThat(machine.root.resolve("etc/postgresql/17/main").toFile().list()).hasSize(2);
    assertThat(machine.root.resolve("var/lib/postgresql").toFile().list()).containsExactly("17");
    assertThat(data.resolve("standby.signal")).exists();
    assertThat(machine.read(DATA + "/postgresql.auto.conf")).contains("work_mem = 1MB");
    assertThat(machine.commands).endsWith("systemctl start postgresql@17-main");
  }

  @Test
  void theLimitsAndTheWalLevelOfTheLastRunAreKept() throws IOException {
    String program = "usr/lib/postgresql/17/bin/pg_controldata";
    machine.install(program);
    machine.write(
        program,
        """
        #!/bin/sh
        echo 'wal_level setting:          logical'
        echo 'wal_log_hints setting:      on'
        echo 'max_prepared_xacts setting: 7'
        """);

    handBack(data);

    assertThat(machine.read(DATA + "/postgresql.auto.conf"))
        .endsWith("\nwal_level = logical\nmax_prepared_transactions = 7\n");
  }

  @Test
  void aTakeoverThatCouldNotWriteTheConfigurationIsRolledBack() throws IOException {
    machine.write(MAIN, "port = 5432");
    Files.createDirectory(machine.root.resolve(MAIN + ".new"));

    handBack(data);

    assertThat(machine.commands).endsWith("systemctl start postgresql@17-main");
  }

  @Test
  void aDatabaseThatWasMovedIsStartedInsteadOfItsOutdatedCopy() throws IOException {
    Path moved = adopted("srv/data");

    handBack(moved);

    assertThat(machine.read(MAIN)).endsWith("data_directory = '%s'\n".formatted(moved));
    assertThat(moved.resolve("standby.signal")).exists();
  }

  @Test
  void anUpgradedDatabaseStaysStoppedAndProtected() throws IOException {
    machine.write(DATA + "/PG_VERSION", "18\n");

    handBack(data);

    assertThat(machine.read(MAIN)).contains("managed-by-regent");
    assertThat(machine.read(START)).endsWith("disabled\n");
  }

  @Test
  void aRewrittenConfigurationIsProtectedAgain() throws IOException {
    machine.write(MAIN, "port = 5433\n");
    machine.write(START, "auto\n");

    TakenCluster.protectAgain(machine.host(), data, 5433);

    assertThat(machine.read(MAIN)).contains("managed-by-regent");
    assertThat(machine.read(START)).isEqualTo("disabled\n");
  }

  @Test
  void anUnrelatedClusterWithTheSameNameIsLeftAlone() throws IOException {
    machine.write(MAIN, "port = 5432\n");
    machine.write(START, "auto\n");

    TakenCluster.protectAgain(machine.host(), adopted("var/lib/regent/data"), 5433);

    assertThat(machine.read(MAIN)).isEqualTo("port = 5432\n");
    assertThat(machine.read(START)).isEqualTo("auto\n");
    assertThat(TakenCluster.find(machine.host())).isEmpty();
  }

  @Test
  void aDroppedClusterIsForgotten() throws IOException {
    Files.delete(machine.root.resolve(MAIN));

    handBack(data);

    assertThat(machine.printed.getLast()).contains("no longer exists");
  }
}
