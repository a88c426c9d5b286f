package dev.regent.node.addon.setup.unlisted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.setup.FakeMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnlistedServerTest {
  private FakeMachine machine;
  private Path data;

  @BeforeEach
  void runAServer(@TempDir Path root) throws IOException {
    machine = new FakeMachine(root, "192.0.2.1");
    data = root.resolve("srv/my data");
    machine.write("srv/my data/PG_VERSION", "17\n");
    machine.write("srv/my data/postmaster.pid", "40\n%s\n1\n5432\n/tmp\n*\n".formatted(data));
    machine.write("proc/40/comm", "postgres\n");
    machine.write("proc/40/status", "Pid:\t40\nPPid:\t1\n");
    Files.createSymbolicLink(root.resolve("proc/40/cwd"), data);
    Files.createSymbolicLink(root.resolve("proc/40/exe"), root.resolve("pg/postgres (deleted)"));
    Files.createDirectories(root.resolve("etc/regent"));
    machine.outputs.put("systemctl show", "7\n");
  }

  private UnlistedServer found() throws IOException {
    return UnlistedServer.onPort(machine.host(), 5432).orElseThrow();
  }

  @Test
  void thePostmasterDescribesTheServer() throws IOException {
    assertThat(found().data()).isEqualTo(data);
    assertThat(found().programs()).isEqualTo(machine.root.resolve("pg"));
    assertThat(found().psql()).containsExactly("psql", "--host=/tmp", "--port=5432");
    assertThat(UnlistedServer.onPort(machine.host(), 5433)).isEmpty();

    machine.write("srv/my data/postmaster.pid", "1\n/data\n1\n5432\n/tmp\n*\n");
    assertThat(UnlistedServer.onPort(machine.host(), 5432)).as("in a container").isEmpty();
  }

  @Test
  void aServiceThatOnlyContainsTheServerIsNotItsUnit() throws IOException {
    machine.write("proc/40/cgroup", "0::/system.slice/ssh.service\n");
    assertThat(found().unit()).isEmpty();
    machine.write("proc/40/cgroup", "0::/user.slice/user@26.service/app.slice/postgres.service\n");
    assertThat(found().unit()).isEmpty();

    machine.write("proc/40/cgroup", "2:cpu:/\n1:name=systemd:/system.slice/db.service\n");
    machine.outputs.put("systemctl show", "40\n");
    assertThat(found().unit()).contains("db.service");
  }

  @Test
  void anotherSupervisorIsNamed() throws IOException {
    found().requireNoOtherSupervisor();
    machine.write("proc/40/status", "PPid:\t11\n");
    machine.write("proc/11/comm", "runsv\n");

    assertThatThrownBy(found()::requireNoOtherSupervisor)
        .hasMessageContaining("runsv (process 11)");
  }

  @Test
  void anAdoptedServerReturnsToItsUnitAsAStandbyWithItsOwnConfiguration() throws IOException {
    Path dropIn = machine.root.resolve("etc/systemd/system/postgresql-17.service.d/regent.conf");
    machine.write("proc/40/cgroup", "0::/system.slice/postgresql-17.service\n");
    TakenServer.take(machine.host(), found());
    assertThat(dropIn).content().contains("ConditionPathExists=!");
    machine.write("srv/my data/postgresql.conf", "include 'regent.conf'\n");
    machine.write("srv/my data/regent.adopted/postgresql.conf", "work_mem = 1MB\n");

    TakenServer.find(machine.host()).orElseThrow().handBack(data);

    assertThat(data.resolve("postgresql.conf")).hasContent("work_mem = 1MB");
    assertThat(data.resolve("standby.signal")).exists();
    assertThat(dropIn).doesNotExist();
    assertThat(TakenServer.find(machine.host())).isEmpty();
    assertThat(machine.commands).endsWith("systemctl start postgresql-17.service");
  }
}
