package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.Finding;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HostFeaturesTest {
  @Test
  void aCurrentMachineGetsNoHint() {
    assertThat(new HostFeatures(Optional.of(() -> false), "5.10.0", false).findings()).isEmpty();
  }

  @Test
  void eachFallbackOfADataMemberGetsAHint() {
    assertThat(new HostFeatures(Optional.of(() -> true), "4.18.0", true).findings())
        .extracting(Finding::problem)
        .satisfiesExactly(
            hint -> assertThat(hint).contains("nft 1.1.0"),
            hint -> assertThat(hint).contains("Linux 5.8"),
            hint -> assertThat(hint).contains("no CPU priority"));
    assertThat(new HostFeatures(Optional.empty(), "4.18.0", true).findings()).isEmpty();
  }
}
