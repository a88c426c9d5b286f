package dev.regent.node.addon.upgrade.server;

import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;

/** Creates the findings with which a check rejects an upgrade. */
public final class UpgradeFindings {
  private UpgradeFindings() {}

  /** Creates a finding that prevents the upgrade. */
  public static Finding obstacle(ProblemCode code, String problem, String remedy) {
    return Finding.of(code, Tone.BAD, problem, "", remedy);
  }
}
