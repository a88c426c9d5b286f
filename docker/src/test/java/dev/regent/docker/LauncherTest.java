package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the script {@code regent} with substitutes for the programs that it starts. */
final class LauncherTest {
  /** Opens the pipes to ssh, and waits until the process whose ID it receives has exited. */
  private static final String OUTLIVE_SSH =
      """
      for pipes; do :; done
      exec 3>"$pipes/out" 4<"$pipes/in"
      read -r ssh <&4
      while kill -0 "$ssh" 2>/dev/null; do sleep 0.01; done
      """;

  @TempDir Path programs;
  @TempDir Path temporary;

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void aMoveKeepsItsExitStatusAndRemovesItsPipesIfSshHasExitedFirst(int status) throws IOException {
    install("id", "echo 1000");
    install("ssh", "echo $$");
    install("java", OUTLIVE_SSH + "exit " + status);

    Program.Result result =
        Program.run(
            List.of("sh", "regent", "arbiter", "move", "--all", "--to", "root@localhost"),
            Map.of("PATH", programs + ":/usr/bin:/bin", "TMPDIR", temporary.toString()),
            "",
            Duration.ofMinutes(1));

    assertThat(result.status()).as("%s", result).isEqualTo(status);
    assertThat(temporary).isEmptyDirectory();
  }

  private void install(String name, String script) throws IOException {
    Path file = Files.writeString(programs.resolve(name), "#!/bin/sh\n" + script + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }
}
