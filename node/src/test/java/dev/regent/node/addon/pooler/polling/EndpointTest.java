package dev.regent.node.addon.pooler.polling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import org.junit.jupiter.api.Test;

class EndpointTest {
  @Test
  void aHostNameWithAnUnderscoreIsPolledAtItsAddress() throws Exception {
    Endpoint.Resolver resolver = host -> InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    assertThat(Endpoint.parse("proj_pg_1").healthCheck("pooler", resolver)).hasHost("127.0.0.1");
    assertThat(Endpoint.parse("pg-1").healthCheck("pooler", resolver)).hasHost("pg-1");
  }

  @Test
  void aMemberIsAHostWithOrWithoutPorts() {
    assertThat(Endpoint.parse("10.0.0.1")).isEqualTo(new Endpoint("10.0.0.1", 5432, 7626));
    assertThat(Endpoint.parse("[fd00::1]:6543:80")).isEqualTo(new Endpoint("fd00::1", 6543, 80));
    assertThatThrownBy(() -> Endpoint.parse("fd00::1"))
        .hasMessageContaining("is not a member address");
  }
}
