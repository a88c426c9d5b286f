package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PressureGaugeTest {
  private static final long SECOND = 1_000_000_000;

  @TempDir private Path root;

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text + "\n");
  }

  @Test
  void aKernelWithoutTheCountersShowsNoPressure() {
    assertThat(new PressureGauge(root, 0).read(10 * SECOND)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0-1, 0-1, 40", "0-63, '0-1,8', 121", "0-3, 0-255, 80"})
  void theRunQueueIsComparedWithTheUsableCpus(String online, String allowed, int limit)
      throws IOException {
    write("sys/devices/system/cpu/online", online);
    write("proc/self/status", "Name:\tjava\nCpus_allowed_list:\t" + allowed);
    PressureGauge gauge = new PressureGauge(root, 0);
    write("proc/loadavg", "0.10 0.20 0.30 %d/900 4711".formatted(limit - 1));
    assertThat(gauge.read(1)).isEmpty();
    write("proc/loadavg", "0.10 0.20 0.30 %d/900 4711".formatted(limit));
    assertThat(gauge.read(2)).contains(Pressure.RUN_QUEUE);
    assertThat(gauge.isFlooded()).isFalse();
    write("proc/loadavg", "0.10 0.20 0.30 %d/900 4711".formatted(5 * limit));
    assertThat(gauge.isFlooded()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "'1:cpu,cpuacct:/docker/1', cpu, cpu.cfs_quota_us, 50000",
    "0::/pod/container, pod, cpu.max, 50000 100000"
  })
  void frequentThrottlingIsPressure(String line, String group, String file, String limit)
      throws IOException {
    write("proc/self/cgroup", line);
    write("sys/fs/cgroup/pod/container/cpu.max", "max 100000");
    write("sys/fs/cgroup/%s/%s".formatted(group, file), limit);
    write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");
    write("sys/fs/cgroup/cpu/docker/1/cpu.cfs_quota_us", "-1");
    String stat = "sys/fs/cgroup/%s/cpu.stat".formatted(group);
    write(stat, "nr_periods 900\nnr_throttled 100");
    PressureGauge gauge = new PressureGauge(root, 0);
    write(stat, "nr_periods 910\nnr_throttled 102");
    assertThat(gauge.read(SECOND)).isEmpty();
    write(stat, "nr_periods 915\nnr_throttled 107");
    assertThat(gauge.read(SECOND * 3 / 2)).contains(Pressure.CPU_LIMIT);
    assertThat(gauge.read(3 * SECOND)).isEmpty();
  }

  @Test
  void theCpuLimitIsTheLowestOfAllGroups() throws IOException {
    write("proc/self/cgroup", "1:cpu,cpuacct:/docker\n0::/pod/container");
    write("sys/fs/cgroup/pod/container/cpu.max", "max 100000");
    write("sys/fs/cgroup/cpu/docker/cpu.cfs_quota_us", "-1");
    write("sys/fs/cgroup/cpu/docker/cpu.cfs_period_us", "100000");
    assertThat(new ControlGroups(root).cpuLimit()).isInfinite();
    write("sys/fs/cgroup/pod/cpu.max", "200000 100000");
    assertThat(new ControlGroups(root).cpuLimit()).isEqualTo(2);
    write("sys/fs/cgroup/cpu/docker/cpu.cfs_quota_us", "50000");
    assertThat(new ControlGroups(root).cpuLimit()).isEqualTo(0.5);
  }
}
