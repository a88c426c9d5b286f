package dev.regent.node.http.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;

class OpenConnectionsTest {
  private final OpenConnections open = new OpenConnections();

  private boolean admits(String address) throws UnknownHostException {
    return open.admit(InetAddress.getByName(address));
  }

  /** A client with one IPv6 address usually has a whole /64 network. */
  @Test
  void anIpv6NetworkIsOneAddress() throws UnknownHostException {
    for (int i = 0; i < OpenConnections.MAX_PER_ADDRESS; i++) {
      assertThat(admits("2001:db8::" + Integer.toHexString(i + 1))).isTrue();
    }
    assertThat(admits("2001:db8::ffff")).isFalse();
    assertThat(admits("2001:db8:0:1::1")).isTrue();
    assertThat(admits("192.0.2.1")).isTrue();
    open.closed(InetAddress.getByName("2001:db8::1"));
    assertThat(admits("2001:db8::ffff")).isTrue();
  }
}
