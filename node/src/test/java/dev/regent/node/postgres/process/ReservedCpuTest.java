package dev.regent.node.postgres.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReservedCpuTest {
  @Test
  void aCpuIsReservedOnlyWhileTheLimitLeavesItUnused() throws IOException {
    Process process = new ProcessBuilder("cat").start();
    try {
      String pid = Long.toString(process.pid());
      int all = allowedCpus(pid);
      ReservedCpu reserved = new ReservedCpu();

      assertThat(reserved.update(all - 0.5, Stream.of(pid))).isFalse();
      assertThat(allowedCpus(pid)).isEqualTo(all);

      assertThat(reserved.update(0.5, Stream.of(pid))).isEqualTo(all > 1);
      assertThat(allowedCpus(pid)).isEqualTo(Math.max(1, all - 1));
      assertThat(reserved.update(0.5, Stream.of(pid))).isFalse();

      reserved.update(Double.POSITIVE_INFINITY, Stream.of(pid));
      assertThat(allowedCpus(pid)).isEqualTo(all);
    } finally {
      process.destroyForcibly();
    }
  }

  private static int allowedCpus(String pid) throws IOException {
    return Files.readAllLines(Path.of("/proc", pid, "status")).stream()
        .filter(line -> line.startsWith("Cpus_allowed:"))
        .mapToInt(line -> new BigInteger(line.replaceAll(".*:|[\\s,]", ""), 16).bitCount())
        .sum();
  }
}
