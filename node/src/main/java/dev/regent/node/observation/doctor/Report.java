package dev.regent.node.observation.doctor;

import dev.regent.protocol.status.Finding;
import java.util.List;
import java.util.Map;

/**
 * One member's answer to {@code regent doctor}.
 *
 * @param clockMillis the member's wall-clock time when it answered
 * @param postgres the member's PostgreSQL version; empty for an arbiter
 * @param settings the hashes of the settings that should be the same on all members; see {@link
 *     SharedSettings}
 * @param installed the versions of the extensions and libraries that the member's databases need,
 *     by name
 */
public record Report(
    String member,
    long clockMillis,
    String postgres,
    Map<String, String> settings,
    Map<String, String> installed,
    List<Finding> findings) {

  /** Earlier versions do not send {@code installed}. */
  public Report {
    settings = Map.copyOf(settings);
    installed = installed == null ? Map.of() : Map.copyOf(installed);
    findings = List.copyOf(findings);
  }

  /** Returns a copy with these findings and the current time. */
  public Report with(List<Finding> found) {
    List<Finding> here = found.stream().map(each -> each.on(List.of(member))).toList();
    return new Report(member, System.currentTimeMillis(), postgres, settings, installed, here);
  }
}
