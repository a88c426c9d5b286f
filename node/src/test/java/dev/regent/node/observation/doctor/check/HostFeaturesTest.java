package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostFeaturesTest {
  @TempDir Path systemd;

  @Test
  void aCurrentMachineGetsNoHint() throws IOException {
    Files.createFile(systemd.resolve("libsystemd-shared-247.so"));

    assertThat(new HostFeatures(Optional.of(() -> false), "5.10.0", List.of(systemd)).findings())
        .isEmpty();
  }

  @Test
  void eachFallbackGetsAHintAndAnArbiterOnlyThatForSystemd() throws IOException {
    Files.createFile(systemd.resolve("libsystemd-shared-239.so"));

    assertThat(new HostFeatures(Optional.of(() -> true), "4.18.0", List.of(systemd)).findings())
        .extracting(Finding::problem)
        .satisfiesExactly(
            hint -> assertThat(hint).contains("nft 1.1.0"),
            hint -> assertThat(hint).contains("Linux 5.8"),
            hint -> assertThat(hint).contains("systemd 247"));
    assertThat(new HostFeatures(Optional.empty(), "4.18.0", List.of(systemd)).findings())
        .hasSize(1);
  }
}
