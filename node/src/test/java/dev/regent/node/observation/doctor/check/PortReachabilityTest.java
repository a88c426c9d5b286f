package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.report.Observation;
import dev.regent.node.http.Observations;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.observation.status.Statuses;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberBuilder;
import dev.regent.protocol.values.MemberList;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

/** The cluster has the primary P, the standby S and an arbiter. */
class PortReachabilityTest {
  private static final int NOBODYS = 1;

  private final Member primary = Statuses.settings(7626).member(Statuses.P);
  private final Member standby = Statuses.settings(7626).member(Statuses.S);

  @Test
  void anUnreachablePortIsReported() throws IOException {
    try (ServerSocket open = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Member reached = at(primary, open.getLocalPort(), open.getLocalPort());
      assertThat(findings(standby, reached)).isEmpty();

      Member closed = at(primary, open.getLocalPort(), NOBODYS);
      assertThat(findings(standby, closed))
          .extracting(Finding::problem)
          .containsExactly("cannot connect to p (127.0.0.1), port 1");
    }
  }

  /**
   * After a switchover, the new primary's fence blocks connections to the old primary's PostgreSQL.
   */
  @Test
  void aStandbysPostgresMayRefuse() throws IOException {
    try (ServerSocket open = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      assertThat(findings(primary, at(standby, open.getLocalPort(), NOBODYS))).isEmpty();
    }
  }

  @Test
  void postgresIsTestedAsReplicationConnectsAndReportedByItsRealPort() throws IOException {
    try (ServerSocket open = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Member reached = at(primary, open.getLocalPort(), open.getLocalPort());

      assertThat(findings(standby, reached, port -> NOBODYS))
          .extracting(Finding::problem)
          .containsExactly("cannot connect to p (127.0.0.1), port " + open.getLocalPort());
    }
  }

  /** The gossip port is closed for a moment after a member's start. */
  @Test
  void theGossipPortMayRefuse() throws IOException {
    try (ServerSocket open = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Member starting = at(primary, open.getLocalPort(), open.getLocalPort());
      assertThat(findings(standby, MemberBuilder.from(starting).ringPort(NOBODYS).build()))
          .isEmpty();
    }
  }

  /** {@code regent setup} reads these details from a member's report. */
  @Test
  void theFindingNamesTheMemberAndItsPorts() {
    assertThat(findings(standby, at(primary, NOBODYS, NOBODYS)).getFirst().details())
        .containsEntry("member", "p")
        .containsEntry("ports", "1");
  }

  private static Member at(Member member, int port, int postgresPort) {
    return MemberBuilder.from(member)
        .host("127.0.0.1")
        .port(port)
        .ringPort(port)
        .managementPort(port)
        .postgresPort(postgresPort)
        .build();
  }

  private static List<Finding> findings(Member me, Member other) {
    return findings(me, other, port -> port);
  }

  private static List<Finding> findings(Member me, Member other, IntUnaryOperator replicationPort) {
    Observation now = Observations.primary(true);
    CurrentMembers members = new CurrentMembers(me, new MemberList(List.of(me, other)));
    return new PortReachability(() -> now, members, replicationPort).findings();
  }
}
