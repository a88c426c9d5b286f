package dev.regent.node.instance.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated // It changes the CPU affinity of this JVM.
class ReservedCpuTest {
  @Test
  void clientsLeaveTheNodesCpuToItAndToReplicationUntilTheRelease() throws Exception {
    try (TitledProcess client = TitledProcess.start("postgres: app app 10.0.0.7(4011) SELECT");
        TitledProcess sender = TitledProcess.start("postgres: walsender replicator 10.0.0.2(512)");
        ReservedCpu cpu = new ReservedCpu(0)) {
      List<String> children = List.of("" + client.handle().pid(), "" + sender.handle().pid());
      BigInteger all = mask("thread-self");
      assumeThat(all.bitCount()).isGreaterThan(1);

      cpu.reserve(children, false);
      assertThat(mask("thread-self")).isEqualTo(all);

      cpu.reserve(children, true);
      BigInteger ofNode = mask("thread-self");
      assertThat(ofNode.bitCount()).isEqualTo(1);
      assertThat(mask(children.getFirst())).isEqualTo(all.andNot(ofNode));
      assertThat(mask(children.getLast())).isEqualTo(ofNode);

      cpu.release(children);
      for (String pid : List.of("thread-self", children.getFirst(), children.getLast())) {
        assertThat(mask(pid)).isEqualTo(all);
      }
    }
  }

  @Test
  void sessionsMayUseEveryCpuDuringAConnectionStormUnlessThereAreMany() throws Exception {
    List<TitledProcess> clients = new ArrayList<>();
    try (TitledProcess silent =
            TitledProcess.start("postgres: app app 10.0.0.7(9) authentication");
        ReservedCpu cpu = new ReservedCpu(0)) {
      BigInteger all = mask("thread-self");
      assumeThat(all.bitCount()).isGreaterThan(1);
      String login = "" + silent.handle().pid();
      List<String> children = new ArrayList<>(List.of(login));
      for (int i = 0; i < 101; i++) {
        clients.add(TitledProcess.start("postgres: app app 10.0.0.7(4011) SELECT"));
        children.add("" + clients.getLast().handle().pid());
      }

      share(cpu, children.subList(0, 101));
      BigInteger reserved = mask("thread-self");
      BigInteger others = all.andNot(reserved);
      assertThat(countByMask(children.subList(1, 101))).isEqualTo(Map.of(all, 100));
      assertThat(mask(login)).isEqualTo(others);

      share(cpu, children);
      assertThat(countByMask(children.subList(1, 102))).isEqualTo(Map.of(reserved, 16, others, 85));
      assertThat(mask(login)).isEqualTo(others);
    } finally {
      clients.forEach(TitledProcess::close);
    }
  }

  private static Map<BigInteger, Integer> countByMask(List<String> pids) throws IOException {
    Map<BigInteger, Integer> counts = new HashMap<>();
    for (String pid : pids) {
      counts.merge(mask(pid), 1, Integer::sum);
    }
    return counts;
  }

  /** The titles are read in the second update. */
  private static void share(ReservedCpu cpu, List<String> children) throws IOException {
    cpu.reserve(children, true);
    cpu.reserve(children, true);
    cpu.share();
  }

  @Test
  void addedCpusAreUsedUnlessTheOperatorHasSetAnAffinity() throws Exception {
    int online = mask("1").bitCount();
    assumeThat(mask("thread-self").bitCount()).isGreaterThan(1).isEqualTo(online);
    int added = mask("1").bitLength();
    try (ReservedCpu cpu = new ReservedCpu(0)) {
      assertThat(cpu.releases(added)).isTrue();

      cpu.reserve(List.of(), true); // This binds the process as taskset would.
      BigInteger bound = mask("thread-self");
      try (ReservedCpu restricted = new ReservedCpu(0)) {
        assertThat(restricted.releases(added)).isFalse();
        assertThat(restricted.remaining()).isZero();
      }
      assertThat(mask("thread-self")).isEqualTo(bound);
    }
  }

  private static BigInteger mask(String pid) throws IOException {
    return Files.readAllLines(Path.of("/proc", pid, "status")).stream()
        .filter(line -> line.startsWith("Cpus_allowed:"))
        .map(line -> new BigInteger(line.replaceAll(".*:|[\\s,]", ""), 16))
        .findFirst()
        .orElseThrow();
  }
}
