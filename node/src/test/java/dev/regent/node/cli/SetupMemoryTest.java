package dev.regent.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The memory settings that the script behind {@code regent setup} writes. */
class SetupMemoryTest {
  private static final Path SCRIPT = Path.of("..", "machines", "src", "setup");

  @Test
  void aServerGetsSettingsForItsMemoryAndASmallMachineKeepsTheDefaults() throws Exception {
    assertThat(
            ConfigFactory.parseString(run("describe_memory 16000"))
                .getObject("settings")
                .unwrapped())
        .isEqualTo(
            Map.of(
                "shared_buffers",
                "4000MB",
                "effective_cache_size",
                "12000MB",
                "maintenance_work_mem",
                "1000MB"));
    assertThat(run("describe_memory 1000")).isEmpty();
  }

  @Test
  void aMachineThatIsMuchSmallerThanTheFirstOneIsWarned() throws Exception {
    assertThat(run("check_memory <(describe_memory $(memory))")).isEmpty();
    assertThat(run("check_memory <(describe_memory $(($(memory) * 3)))"))
        .contains("more than half of this machine's");
  }

  /** Runs a command with only the script's functions about memory, which change nothing. */
  private static String run(String command) throws Exception {
    String script = Files.readString(SCRIPT);
    String functions =
        script.substring(
            script.indexOf("\nmemory() {"), script.indexOf("\nwrite_configuration() {"));
    Process shell =
        new ProcessBuilder("bash", "-euo", "pipefail", "-c", functions + command)
            .redirectErrorStream(true)
            .start();
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(shell.waitFor()).as(output).isZero();
    return output;
  }
}
