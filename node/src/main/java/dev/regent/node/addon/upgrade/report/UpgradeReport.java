package dev.regent.node.addon.upgrade.report;

import dev.regent.protocol.status.Finding;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * The progress or the result of a member's latest upgrade check.
 *
 * @param to the target major version; 0 before the first check
 * @param done whether the check is complete
 * @param step the current step, or the last step of a complete check
 * @param postgres the full version of the new binaries; empty if they are missing
 * @param outageMillis the estimated downtime; present only on the member that rehearsed the upgrade
 */
@RecordBuilder
public record UpgradeReport(
    String member,
    int to,
    boolean done,
    String step,
    String postgres,
    List<Finding> findings,
    Optional<Long> outageMillis) {

  /** Copies the list. */
  public UpgradeReport {
    findings = List.copyOf(findings);
  }

  /** Returns the report of a member that has not run a check yet. */
  public static UpgradeReport none(String member) {
    return new UpgradeReport(member, 0, true, "", "", List.of(), Optional.empty());
  }

  static UpgradeReport begun(String member, int to) {
    return new UpgradeReport(member, to, false, "versions", "", List.of(), Optional.empty());
  }

  UpgradeReport at(String now) {
    return UpgradeReportBuilder.from(this).step(now).build();
  }
}
