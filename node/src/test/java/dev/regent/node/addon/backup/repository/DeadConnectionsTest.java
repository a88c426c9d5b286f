package dev.regent.node.addon.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DeadConnectionsTest {
  @Test
  void onlyUnansweredDataOnTheServersPortCounts() {
    String table =
        """
          sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
           0: 0100007F:1DCB 0200007F:9000 01 00000040:00000000 01:00002710 00000009   999        0 1 2
           1: 0100007F:9001 0200007F:1DCB 01 00000040:00000000 01:00002710 0000000A   999        0 2 2
           2: 0100007F:9002 0200007F:1DCB 01 00000040:00000000 04:00002710 00000000   999        9 3 2
           3: 0100007F:9003 0200007F:1DCB 01 00000040:00000000 01:00002710 00000008   999        0 4 2
           4: 0100007F:9004 0200007F:1DCB 01 00000000:00000000 02:00000100 00000000   999        9 5 2
           5: 0100007F:9005 0200007F:01BB 01 00000040:00001DCB 01:1DCB0000 0000000C   999        0 6 2
        """;

    assertThat(DeadConnections.sockets(table.lines(), 7627))
        .containsExactly("socket:[1]", "socket:[2]", "socket:[3]");
  }
}
