package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.runtime.OwnAddress;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SourceAddressTest {
  private static final Member OTHER =
      new Member(new MemberId("pg-1"), Member.Role.DATA, "192.0.2.1", 1, 2, 3, 4, 0, true, false);

  private static List<Finding> findings(String configured, String source) throws IOException {
    Optional<InetAddress> own = Optional.of(InetAddress.getByName(configured));
    Optional<InetAddress> routed = Optional.of(InetAddress.getByName(source));
    return new SourceAddress(() -> own, () -> List.of(OTHER), host -> routed).findings();
  }

  @Test
  void anotherSourceAddressIsReportedWithTheRouteThatFixesIt() throws IOException {
    assertThat(findings("192.0.2.22", "192.0.2.22")).isEmpty();
    Finding finding = findings("192.0.2.22", "192.0.2.2").getFirst();
    assertThat(finding.problem())
        .isEqualTo(
            "connects to pg-1 from 192.0.2.2, but pg-1 admits this member only from 192.0.2.22");
    assertThat(finding.remedy()).contains("route to 192.0.2.1", "src 192.0.2.22");
  }

  @Test
  void hostNamesAndLoopbackAddressesAreNotCompared() {
    assertThat(OwnAddress.of("localhost")).isEmpty();
    assertThat(OwnAddress.of("127.0.0.1")).isEmpty();
    assertThat(OwnAddress.towards("127.0.0.1"))
        .map(InetAddress::getHostAddress)
        .contains("127.0.0.1");
  }
}
