package dev.regent.node.core.decision;

import static dev.regent.node.core.decision.Fixtures.MASTER;
import static dev.regent.node.core.decision.Fixtures.NOBODY;
import static dev.regent.node.core.decision.Fixtures.ONLY_SLAVE;

import dev.regent.protocol.values.ClusterState;

/** Cluster states and nodes in which pg-master is the primary. */
public final class PrimaryFixtures {
  /** Revision 1.4: pg-master is the primary, and pg-slave confirms every commit. */
  static final ClusterState REDUNDANT = Fixtures.clusterState(1, 4, MASTER, ONLY_SLAVE);

  /** Revision 1.4: pg-master is the primary, and no standby is in sync. */
  static final ClusterState ALONE = Fixtures.clusterState(1, 4, MASTER, NOBODY);

  private PrimaryFixtures() {}

  public static TestNode redundant() {
    return TestNode.primary(Fixtures.pair(MASTER), REDUNDANT);
  }

  static TestNode alone() {
    return TestNode.primary(Fixtures.pair(MASTER), ALONE);
  }
}
