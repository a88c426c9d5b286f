package dev.regent.node.core.decision;

import static dev.regent.node.core.decision.Fixtures.MASTER;
import static dev.regent.node.core.decision.Fixtures.NOBODY;
import static dev.regent.node.core.decision.Fixtures.ONLY_SLAVE;

import dev.regent.protocol.values.ClusterState;

/** pg-master as primary. */
public final class PrimaryFixtures {
  /** 1.4 = {pg-master, R={pg-slave}, k=1}. */
  static final ClusterState REDUNDANT = Fixtures.clusterState(1, 4, MASTER, ONLY_SLAVE);

  /** 1.4 = {pg-master, R={}, k=0}. */
  static final ClusterState ALONE = Fixtures.clusterState(1, 4, MASTER, NOBODY);

  private PrimaryFixtures() {}

  public static TestNode redundant() {
    return TestNode.primary(Fixtures.pair(MASTER), REDUNDANT);
  }

  static TestNode alone() {
    return TestNode.primary(Fixtures.pair(MASTER), ALONE);
  }
}
