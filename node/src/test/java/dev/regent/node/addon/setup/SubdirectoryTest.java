package dev.regent.node.addon.setup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.LocalServer;
import dev.regent.node.addon.setup.host.Programs;
import dev.regent.node.addon.setup.host.Subdirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SubdirectoryTest {
  @ParameterizedTest
  @CsvSource({"on, true", "always, true", "off, false"})
  void theMoveOfAServerThatArchivesItsWalMustBeAccepted(
      String mode, boolean mustBeAccepted, @TempDir Path root) throws IOException {
    FakeMachine machine = new FakeMachine(root, "10.0.7.1");
    // Every program succeeds, so the directory is a mount point.
    Host host = machine.host((command, input) -> new Programs.Result(command, 0, mode, ""));

    assertThat(
            new Subdirectory(host, root)
                .announce(new PlainServer(root, "17", "main", Optional.empty(), List.of("psql")))
                .isPresent())
        .isEqualTo(mustBeAccepted);
    assertThat(machine.printed.isEmpty()).isEqualTo(mustBeAccepted);
  }

  private record PlainServer(
      Path data, String version, String title, Optional<String> unit, List<String> psql)
      implements LocalServer {
    @Override
    public Path program(Host host, String program) {
      return Path.of(program);
    }
  }
}
