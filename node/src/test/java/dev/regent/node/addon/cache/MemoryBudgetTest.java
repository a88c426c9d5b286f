package dev.regent.node.addon.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemoryBudgetTest {
  @TempDir Path root;

  @BeforeEach
  void describeMachine() throws IOException {
    write("proc/meminfo", "MemTotal:       9000 kB\nMemAvailable:   4000 kB\n");
  }

  @Test
  void aMachineWithoutALimitOffersThreeQuartersOfItsAvailableMemory() throws IOException {
    write("proc/self/cgroup", "0::/\n");
    write("sys/fs/cgroup/memory.max", "max\n");
    assertThat(MemoryBudget.bytes(root)).isEqualTo(3000 * 1024);
  }

  @Test
  void theLimitOfAParentCgroupApplies() throws IOException {
    write("proc/self/cgroup", "0::/system.slice/regent.service\n");
    write("sys/fs/cgroup/system.slice/regent.service/memory.max", "max\n");
    write("sys/fs/cgroup/system.slice/memory.max", "1000\n");
    write("sys/fs/cgroup/system.slice/memory.stat", "anon 100\nfile 700\nshmem 500\n");
    assertThat(MemoryBudget.bytes(root)).isEqualTo(300);
  }

  @Test
  void aContainerOnCgroupVersion1HasItsLimitAtTheTopOfTheMount() throws IOException {
    write("proc/self/cgroup", "5:cpu,cpuacct:/docker/1\n4:memory:/docker/1\n0::/\n");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "1000\n");
    write("sys/fs/cgroup/memory/memory.stat", "shmem 1\ntotal_rss 100\ntotal_shmem 100\n");
    assertThat(MemoryBudget.bytes(root)).isEqualTo(600);
  }

  private void write(String name, String content) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), content);
  }
}
