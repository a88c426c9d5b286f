package dev.regent.node.addon.setup.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.setup.FakeMachine;
import dev.regent.node.addon.setup.bundle.Ports;
import dev.regent.node.addon.setup.host.LocalServer;
import dev.regent.node.addon.setup.host.Programs;
import dev.regent.node.addon.setup.host.Units;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerSearchTest {
  private FakeMachine machine;
  private Path data;

  @BeforeEach
  void createADataDirectory(@TempDir Path root) throws IOException {
    machine = new FakeMachine(root, "192.0.2.1");
    data = root.resolve("data");
    machine.write("data/PG_VERSION", "17\n");
  }

  private void runServer() throws IOException {
    machine.write("data/postmaster.pid", "40\n%s\n1\n5432\n/tmp\n*\n".formatted(data));
    machine.write("proc/40/comm", "postgres\n");
    machine.write("proc/40/status", "PPid:\t1\n");
    Files.createSymbolicLink(machine.root.resolve("proc/40/cwd"), data);
    Files.createSymbolicLink(machine.root.resolve("proc/40/exe"), machine.root.resolve("postgres"));
  }

  private void enable(String unit) throws IOException {
    new Units(machine.host()).control("enable", "--now", unit);
  }

  private Optional<LocalServer> find() throws IOException {
    return new ServerSearch(machine.host(), 5432).find();
  }

  @Test
  void aDebianClusterMustRunInItsUnit() throws IOException {
    runServer();
    machine.listCluster(data, "/var/log/main.log");
    assertThatThrownBy(this::find).hasMessageContaining("17/main runs outside its unit");

    enable("postgresql@17-main");
    assertThat(find().map(LocalServer::title)).contains("17/main");
  }

  @Test
  void aDebianClusterMustNotTakeThePortOfAnotherServerAtBoot() throws IOException {
    runServer();
    machine.listCluster(machine.root.resolve("var/lib/postgresql/17/main"), "/var/log/main.log");
    enable("postgresql");
    machine.write("etc/postgresql/17/main/start.conf", "# manual or disabled\nauto\n");
    assertThatThrownBy(this::find).hasMessageContaining("17/main would take at the next boot");

    machine.write("etc/postgresql/17/main/start.conf", "disabled\n");
    assertThat(find().map(LocalServer::data)).contains(data);
  }

  @Test
  void anEnabledUnitMustNotBeStopped() throws IOException {
    machine.install("usr/pgsql-17/bin/postgres");
    machine.failing.add("systemctl is-active");
    assertThat(find()).isEmpty();

    enable("postgresql-17");
    assertThatThrownBy(this::find).hasMessageContaining("postgresql-17 is enabled but stopped");
    assertThat(new ServerSearch(machine.host(), 5433).find()).isEmpty();
  }

  @Test
  void theOperatorsSettingsForTheFormerUnitAreNamed() throws IOException {
    machine.listCluster(data, "/var/log/main.log");
    LocalServer server = find().orElseThrow();
    Programs acceptingLogins =
        (command, input) -> machine.run(command.contains("psql") ? List.of("true") : command, "");
    MachineChecks checks = new MachineChecks(machine.host(acceptingLogins), Ports.DEFAULT);
    machine.outputs.put("systemctl show", "/usr/lib/vendor.conf");
    machine.write("etc/postgresql/17/main/environment", "# VARIABLE = value\n");
    checks.ofLogin(server);
    assertThat(machine.printed).isEmpty();

    machine.outputs.put("systemctl show", "/usr/lib/vendor.conf /etc/limits.conf");
    Path environment = machine.write("etc/postgresql/17/main/environment", "KEY = 'value'\n");
    checks.ofLogin(server);
    assertThat(machine.printed)
        .singleElement()
        .asString()
        .startsWith("The unit regent does not read /etc/limits.conf or " + environment);
  }
}
