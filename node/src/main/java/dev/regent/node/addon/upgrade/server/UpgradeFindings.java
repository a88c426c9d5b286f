package dev.regent.node.addon.upgrade.server;

import dev.regent.core.values.PostgresMessage;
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

  /** Creates the finding for an error of {@code pg_upgrade}, which only one member has run. */
  static Finding ofPgUpgrade(String error) {
    return PostgresMessage.LIBRARY_MISSING.isIn(error) || error.contains("loadable libraries")
        ? obstacle(
            ProblemCode.UPGRADE_PACKAGES_MISSING,
            error,
            "install that library's package for the new version on every data member; only this"
                + " member has tried to load it")
        : obstacle(
            ProblemCode.UPGRADE_SCHEMA_INCOMPATIBLE,
            error,
            "fix this problem, then check again: pg_upgrade reports only the first problem that it"
                + " finds");
  }
}
