package dev.regent.node.instance.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.values.MemberId;
import org.junit.jupiter.api.Test;

class SlotsTest {
  @Test
  void slotIsNamedAfterItsMember() {
    assertThat(Slots.nameOf(new MemberId("pg-slave"))).isEqualTo("regent_pg_slave");
  }
}
