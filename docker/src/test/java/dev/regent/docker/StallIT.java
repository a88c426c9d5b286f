package dev.regent.docker;

import dev.regent.testing.Area;
import dev.regent.testing.cluster.TestCluster;
import org.junit.jupiter.api.BeforeEach;

/** Stalls the image's node. */
@OnContainers
@Area("failover")
final class StallIT extends StallCases<Member> {
  private ContainerCluster cluster;

  @BeforeEach
  void begin(ContainerCluster shared) {
    cluster = shared.redundant(CommitLevel.REMOTE_APPLY);
  }

  @Override
  TestCluster<Member> cluster() {
    return cluster;
  }

  @Override
  String shell(Member member, String script) {
    return cluster.exec(member, "sh", "-c", script).output();
  }

  @Override
  String address(Member member) {
    return member.address();
  }

  @Override
  String passwordFile() {
    return "/run/regent/secrets/app";
  }
}
