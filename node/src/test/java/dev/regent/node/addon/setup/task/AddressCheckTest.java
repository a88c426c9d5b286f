package dev.regent.node.addon.setup.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.setup.FakeMachine;
import dev.regent.node.addon.setup.host.Network.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The machine has the address 192.0.2.1. */
class AddressCheckTest {
  private static final String PUBLIC = "203.0.113.1";

  private FakeMachine machine;

  @BeforeEach
  void createTheMachine(@TempDir Path folder) throws IOException {
    machine = new FakeMachine(folder, "192.0.2.1");
  }

  @Test
  void anyAddressOfANameMayBeTheMachinesOwn() throws IOException {
    machine.names.put("pg-1", List.of(PUBLIC, "192.0.2.1"));
    assertThat(check("pg-1")).isEqualTo("pg-1");
    assertThat(machine.printed).isEmpty();
  }

  @Test
  void nameThatDebianMapsToLoopbackIsAccepted() throws IOException {
    machine.names.put("pg-1", List.of("127.0.1.1"));
    assertThat(check("pg-1")).isEqualTo("pg-1");
    assertThat(machine.printed).singleElement().asString().contains("127.0.1.1", "/etc/hosts");
  }

  @Test
  void addressOfAnotherNetworkIsTakenForNat() throws IOException {
    assertThat(check(PUBLIC, "203.0.113.2")).isEqualTo("localhost");
    assertThat(machine.printed)
        .singleElement()
        .asString()
        .contains("NAT must forward it to 192.0.2.1");
  }

  @Test
  void addressOfAnotherMachineIsRejected() {
    machine.names.put("pg-2", List.of("192.0.2.2"));
    machine.names.put("pg-1", List.of("127.0.1.1"));
    assertThatThrownBy(() -> check("pg-2")).hasMessageStartingWith("pg-2 (192.0.2.2) is not an");
    assertThatThrownBy(() -> check(PUBLIC, "192.0.2.1")).hasMessageContaining("is not an address");
    assertThatThrownBy(() -> check(PUBLIC, "pg-1")).hasMessageContaining("is not an address");
    machine.members.put(PUBLIC, new Response(Duration.ZERO, ""));
    assertThatThrownBy(() -> check(PUBLIC)).hasMessageContaining("is not an address");
  }

  @Test
  void unknownNameIsRejected() {
    assertThatThrownBy(() -> check("pg-1")).hasMessageContainingAll("be resolved", "/etc/hosts");
  }

  private String check(String configured, String... others) throws IOException {
    return new AddressCheck(machine.host()).run(configured, List.of(others), 7626);
  }
}
