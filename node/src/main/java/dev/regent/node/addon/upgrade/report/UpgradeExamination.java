package dev.regent.node.addon.upgrade.report;

import dev.regent.node.addon.upgrade.server.UpgradeCheck;
import dev.regent.node.addon.upgrade.server.UpgradeFindings;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs a member's upgrade check in the background, and keeps the result. Only one check runs at a
 * time.
 */
public final class UpgradeExamination {
  private final String member;
  private final Check check;
  private volatile UpgradeReport report;
  private boolean rehearsing;

  /** Performs the check; see {@link UpgradeCheck#run}. */
  @FunctionalInterface
  public interface Check {
    UpgradeCheck.Result run(int major, boolean rehearse, Consumer<String> progress);
  }

  public UpgradeExamination(String member, Check check) {
    this.member = member;
    this.check = check;
    this.report = UpgradeReport.none(member);
  }

  /**
   * Starts a check without waiting for it. While a check is running, an identical request is
   * accepted without starting a second check, and a different request is rejected.
   */
  public synchronized Answer begin(int major, boolean rehearse) {
    if (!report.done() && report.to() == major && rehearsing == rehearse) {
      return accepted(major); // The CLI repeats its request if the answer was late.
    }
    if (!report.done()) {
      return new Answer.Declined(
          "%s is still checking an upgrade to PostgreSQL %d".formatted(member, report.to()), true);
    }
    rehearsing = rehearse;
    report = UpgradeReport.begun(member, major);
    Threads.platform("upgrade check", () -> run(major, rehearse));
    return accepted(major);
  }

  private Answer accepted(int major) {
    return new Answer.Accepted(
        "%s is checking an upgrade to PostgreSQL %d".formatted(member, major));
  }

  /** Returns the progress or the result of the latest check. */
  public UpgradeReport now() {
    return report;
  }

  private void run(int major, boolean rehearse) {
    UpgradeCheck.Result result;
    try {
      result = check.run(major, rehearse, step -> report = report.at(step));
    } catch (RuntimeException e) {
      Finding failed =
          UpgradeFindings.obstacle(
              ProblemCode.UPGRADE_CHECK_FAILED,
              "the check failed: " + Failures.describe(e),
              "fix the reported error, then run regent upgrade with --check again");
      result = new UpgradeCheck.Result("", List.of(failed), Optional.empty());
    }
    report =
        new UpgradeReport(
            member,
            major,
            true,
            report.step(),
            result.postgres(),
            result.findings().stream().map(each -> each.on(List.of(member))).toList(),
            result.outage().map(Duration::toMillis));
  }
}
