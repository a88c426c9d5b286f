package dev.regent.node.addon.setup.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.setup.FakeMachine;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.Programs;
import dev.regent.node.addon.setup.host.SetupException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies passwords between simulated machines, with a simulated ssh. */
class CopyPasswordsTest {
  private static final String APP = "etc/regent/secrets/app";
  private static final String NEW = "new \"pässword\" 100%\n";

  @TempDir Path folder;
  private final Map<String, FakeMachine> reachable = new HashMap<>();
  private FakeMachine primary;
  private FakeMachine second;
  private FakeMachine third;

  @BeforeEach
  void createMachines() throws IOException {
    primary = machine(1);
    second = machine(2);
    third = machine(3);
    primary.outputs.put(
        "regent status",
        """
        {"members": [{"member": "pg-1", "host": "192.0.2.1", "postgresPort": 5432},
          {"member": "pg-2", "host": "192.0.2.2", "postgresPort": 5432},
          {"member": "pg-3", "host": "192.0.2.3", "postgresPort": 5432},
          {"member": "arbiter", "host": "192.0.2.4", "postgresPort": null},
          {"member": "old", "host": "192.0.2.5", "postgresPort": 5432, "leaving": true}]}""");
    primary.write(APP, NEW);
  }

  private FakeMachine machine(int number) throws IOException {
    FakeMachine machine = new FakeMachine(folder.resolve("pg-" + number), "192.0.2." + number);
    machine.write(
        "etc/regent/application.conf",
        """
        regent {
          member = pg-%d
          members = [{name = pg-1, role = data, host = "192.0.2.1"},
            {name = pg-2, role = data, host = "192.0.2.2"},
            {name = pg-3, role = data, host = "192.0.2.3"}]
          postgres.secrets = /etc/regent/secrets
        }"""
            .formatted(number));
    for (String name : List.of("superuser", "replicator", "rewind", "app")) {
      machine.write("etc/regent/secrets/" + name, "old");
    }
    reachable.put("192.0.2." + number, machine);
    return machine;
  }

  private void send() throws IOException {
    Programs programs =
        (command, input) ->
            command.getFirst().equals("ssh") ? ssh(command, input) : primary.run(command, input);
    new CopyPasswords(
            new Host(primary.root, programs, primary, Map.of(), List.of(), primary.printed::add))
        .send();
  }

  private Programs.Result ssh(List<String> command, String input) throws IOException {
    FakeMachine machine = reachable.get(command.get(command.indexOf("--") + 1));
    if (machine == null) {
      return new Programs.Result(command, 255, "", "ssh: No route to host\n");
    }
    try {
      receive(machine, input);
      return new Programs.Result(command, 0, machine.printed.getLast(), "");
    } catch (SetupException e) {
      return new Programs.Result(command, 1, "", "regent setup: " + e.getMessage());
    }
  }

  private static void receive(FakeMachine machine, String input) throws IOException {
    new CopyPasswords(machine.host())
        .receive(new ByteArrayInputStream(input.getBytes(StandardCharsets.ISO_8859_1)));
  }

  @Test
  void aMachineThatWasDownIsNamedAndGetsThePasswordsFromTheRepeatedCommand() throws IOException {
    reachable.remove("192.0.2.2");
    assertThatThrownBy(this::send).hasMessageContaining("not copied to pg-2. ");
    assertThat(primary.printed)
        .contains("pg-2: ssh: No route to host", "pg-3: the files are updated");
    assertThat(third.read(APP)).isEqualTo(NEW);

    reachable.put("192.0.2.2", second);
    Map<Path, Object> before = third.snapshot();
    send();

    assertThat(second.read(APP)).isEqualTo(NEW);
    assertThat(Files.getPosixFilePermissions(second.root.resolve(APP)))
        .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
    assertThat(third.snapshot()).isEqualTo(before);
  }

  @Test
  void passwordsThatTheDatabaseRejectsAreNotCopied() throws IOException {
    primary.failing.add("regent passwords");

    assertThatThrownBy(this::send).hasMessageContaining("no file was copied");

    assertThat(second.read(APP)).isEqualTo("old");
  }

  @Test
  void passwordsThatNoStandbyHasConfirmedAreCopiedBeforeTheCommandFails() throws IOException {
    primary.failing.add("regent passwords");
    primary.outputs.put("regent passwords", "Passwords changed: app");

    assertThatThrownBy(this::send).hasMessage("the files were copied, but simulated failure");

    assertThat(second.read(APP)).isEqualTo(NEW);
  }

  @Test
  void anotherMembersMachineAndLinkedFilesAreNotChanged() throws IOException {
    reachable.put("192.0.2.2", third);
    Files.delete(third.root.resolve(APP));
    Files.createSymbolicLink(third.root.resolve(APP), third.write("vault/app", "old"));

    assertThatThrownBy(this::send).hasMessageContaining("not copied to pg-2, pg-3. ");

    assertThat(String.join("\n", primary.printed))
        .contains("pg-2: the machine at this address is the member pg-3", "update that file");
    assertThat(third.read(APP)).isEqualTo("old");
  }

  @Test
  void aTruncatedRequestIsRejectedWithoutQuotingIt() {
    assertThatThrownBy(() -> receive(second, "{\"files\": {\"app\": \"secret"))
        .hasMessage("the request is incomplete")
        .hasNoCause();
  }
}
