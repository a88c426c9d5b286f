package dev.regent.playground.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemberAddressTest {
  @Test
  void namesDistinguishDataMembersFromArbiters() {
    assertThat(MemberAddress.of(2, 3))
        .extracting(MemberAddress::name)
        .containsExactly("pg-1", "pg-2", "arbiter", "arbiter-2", "arbiter-3");
  }

  @Test
  void noPortIsAssignedTwice() {
    int[] ports =
        MemberAddress.of(2, 1).stream()
            .flatMapToInt(
                address ->
                    IntStream.of(
                        address.port(),
                        address.ringPort(),
                        address.managementPort(),
                        address.postgresPort()))
            .toArray();

    assertThat(Stream.of(ports).flatMapToInt(IntStream::of).distinct().count()).isEqualTo(12);
  }
}
