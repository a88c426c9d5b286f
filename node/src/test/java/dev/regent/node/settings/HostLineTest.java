package dev.regent.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostLineTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "host all all 10.0.0.0/8 scram-sha-256",
        "hostssl sales,orders +clerks fd00::/8 cert map=staff",
        "hostnossl all all all reject",
        "host\tall all 192.168.0.0 255.255.0.0 md5",
        "host all all ::1 ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff trust",
        "host \"my db\" \"Ada\" .example.org ldap ldapserver=ldap.example.org ldapprefix=\"cn=\"",
      })
  void validLinesAreAccepted(String line) {
    assertThat(HostLine.isValid(line)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "# host all all all trust",
        "local all all trust",
        "include other.conf",
        "host all all trust",
        "host all all 10.0.0.1 trust",
        "host all all 10.0.0.0/33 trust",
        "host all all 10.0.0.0 ffff:: trust",
        "host all all all maybe",
        "host all all all trust\nlocal all all trust",
        "host all all all trust # why not",
        "host all\nall all trust",
        "host all \"all all trust",
      })
  void invalidLinesAreRejected(String line) {
    assertThat(HostLine.isValid(line)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0/0", "::/0", "10.1.2.3/32", "fd00::1/128"})
  void validNetworksAreAccepted(String network) {
    assertThat(HostLine.isNetwork(network)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "all",
        "10.0.0.1",
        "10.0.0/8",
        "10.0.0.256/8",
        "10.0.0.0/33",
        "::/129",
        "[::]/0",
        "host/8",
        "1:2/8"
      })
  void invalidNetworksAreRejected(String network) {
    assertThat(HostLine.isNetwork(network)).isFalse();
  }
}
