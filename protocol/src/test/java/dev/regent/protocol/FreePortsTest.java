package dev.regent.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class FreePortsTest {
  /** This is more than one block of ports. */
  private static final int COUNT = 120;

  @Test
  void noPortIsChosenTwice() {
    List<Integer> ports = new ArrayList<>(FreePorts.choose(COUNT));
    ports.add(FreePorts.choose());

    assertThat(ports).doesNotHaveDuplicates().hasSize(COUNT + 1);
  }

  @Test
  void concurrentProgramsChooseDifferentPorts() throws Exception {
    List<Process> programs = new ArrayList<>();
    try {
      List<Integer> ports = new ArrayList<>(FreePorts.choose(COUNT));
      for (int i = 0; i < 3; i++) {
        programs.add(program());
      }
      for (Process each : programs) {
        String line = each.inputReader(StandardCharsets.UTF_8).readLine();
        ports.addAll(Arrays.stream(line.split(" ")).map(Integer::valueOf).toList());
      }

      assertThat(ports).doesNotHaveDuplicates().hasSize(4 * COUNT);
    } finally {
      programs.forEach(Process::destroyForcibly);
    }
  }

  private static Process program() throws IOException {
    return new ProcessBuilder(
            ProcessHandle.current().info().command().orElseThrow(),
            "-cp",
            System.getProperty("java.class.path"),
            Program.class.getName())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  /** Prints its ports, and runs until its input ends. */
  static final class Program {
    private Program() {}

    public static void main(String[] arguments) throws IOException {
      System.out.println(
          String.join(" ", FreePorts.choose(COUNT).stream().map(String::valueOf).toList()));
      System.in.transferTo(System.err);
    }
  }
}
