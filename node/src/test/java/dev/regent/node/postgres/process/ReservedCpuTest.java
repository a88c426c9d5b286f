package dev.regent.node.postgres.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated // It changes the CPU affinity of this JVM.
class ReservedCpuTest {
  @Test
  void aCpuIsReservedOnlyWhileTheLimitLeavesItUnused() throws IOException {
    Process process = new ProcessBuilder("cat").start();
    Process nft = new ProcessBuilder("cat").start();
    try (ReservedCpu reserved = new ReservedCpu(process.pid())) {
      String pid = Long.toString(process.pid());
      int all = allowedCpus(pid);

      assertThat(reserved.update(all - 0.5, Stream.of(pid))).isFalse();
      assertThat(allowedCpus(pid)).isEqualTo(all);

      assertThat(reserved.update(0.5, Stream.of(pid))).isEqualTo(all > 1);
      assertThat(allowedCpus(pid)).isEqualTo(Math.max(1, all - 1));
      assertThat(reserved.update(0.5, Stream.of(pid))).isFalse();

      reserved.bindNode(true, Stream.of());
      assertThat(allowedCpus("thread-self")).isEqualTo(1);
      assertThat(allowedCpus(Long.toString(nft.pid()))).isEqualTo(1);
      reserved.bindNode(false, Stream.of());
      assertThat(allowedCpus(Long.toString(nft.pid()))).isEqualTo(all);
      assertThat(allowedCpus(pid)).isEqualTo(Math.max(1, all - 1));
      assertThat(allowedCpus("thread-self")).isEqualTo(all);

      reserved.update(Double.POSITIVE_INFINITY, Stream.of(pid));
      assertThat(reserved.excludesClients()).isFalse();
      assertThat(allowedCpus(pid)).isEqualTo(all);
    } finally {
      process.destroyForcibly();
      nft.destroyForcibly();
    }
  }

  @Test
  void aProcessStaysOffTheReservedCpuUntilItHasLoggedIn() throws Exception {
    try (TitledProcess waiting = TitledProcess.start("postgres -D data");
        TitledProcess session = TitledProcess.start("postgres: app app 10.0.0.7(4011) idle");
        ReservedCpu reserved = new ReservedCpu(0)) {
      String first = Long.toString(waiting.handle().pid());
      String second = Long.toString(session.handle().pid());
      int all = allowedCpus(first);
      PendingLogins logins = new PendingLogins(reserved);

      logins.add(first);
      logins.add(second);
      assertThat(allowedCpus(second)).isEqualTo(Math.max(1, all - 1));

      assertThat(logins.release(Set.of(first, second))).containsExactly(second);
      assertThat(allowedCpus(first)).isEqualTo(Math.max(1, all - 1));
      assertThat(allowedCpus(second)).isEqualTo(all);
      assertThat(logins.release(Set.of(second))).isEmpty();
      assertThat(logins.count()).isZero();
    }
  }

  private static int allowedCpus(String pid) throws IOException {
    return mask(pid).bitCount();
  }

  static BigInteger mask(String pid) throws IOException {
    return Files.readAllLines(Path.of("/proc", pid, "status")).stream()
        .filter(line -> line.startsWith("Cpus_allowed:"))
        .map(line -> new BigInteger(line.replaceAll(".*:|[\\s,]", ""), 16))
        .findFirst()
        .orElseThrow();
  }
}
