package dev.regent.node.observation.doctor;

import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import java.util.List;
import java.util.Map;

/**
 * One member's answer to {@code regent doctor}.
 *
 * @param clockMillis the member's wall-clock time when it answered
 * @param postgres the version with which PostgreSQL was last started; empty if it has not been
 * @param settings the hashes of the settings that should be the same on all members; see {@link
 *     SharedSettings}
 * @param installed the versions of the extensions and libraries that the member's databases need,
 *     by name
 * @param authorities the fingerprints of the certificate authorities that the member trusts
 * @param hints advice that indicates no problem. Hints are separate from {@code findings}, because
 *     earlier versions of Regent count every finding as a problem
 */
public record Report(
    String member,
    long clockMillis,
    String postgres,
    Map<String, String> settings,
    Map<String, String> installed,
    List<String> authorities,
    List<Finding> findings,
    List<Finding> hints) {
  /** The key in {@code installed} that is present if indexes depend on the processor. */
  public static final String ARCHITECTURE = "processor architecture";

  /**
   * Replaces a missing {@code installed}, {@code authorities} or {@code hints} with an empty value,
   * because earlier versions of Regent do not send them.
   */
  public Report {
    settings = Map.copyOf(settings);
    installed = installed == null ? Map.of() : Map.copyOf(installed);
    authorities = authorities == null ? List.of() : List.copyOf(authorities);
    findings = List.copyOf(findings);
    hints = hints == null ? List.of() : List.copyOf(hints);
  }

  /** Creates a report without authorities and hints. */
  public Report(
      String member,
      long clockMillis,
      String postgres,
      Map<String, String> settings,
      Map<String, String> installed,
      List<Finding> findings) {
    this(member, clockMillis, postgres, settings, installed, List.of(), findings, List.of());
  }

  /** Returns a copy with these findings and the current time. */
  public Report with(List<Finding> found) {
    List<Finding> here = found.stream().map(each -> each.on(List.of(member))).toList();
    return new Report(
        member,
        System.currentTimeMillis(),
        postgres,
        settings,
        installed,
        authorities,
        here.stream().filter(each -> each.tone() != Tone.GOOD).toList(),
        here.stream().filter(each -> each.tone() == Tone.GOOD).toList());
  }
}
