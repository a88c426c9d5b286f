package dev.regent.protocol.status;

import static dev.regent.protocol.status.ClusterStatus.text;

import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.text.PlainText;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A problem that an operator should know about. The status, the web UI, the doctor, the upgrade
 * check, the metrics and the log all use this type.
 *
 * @param members the affected members; empty if the problem concerns the whole cluster
 * @param problem what is wrong; this text does not change while the problem lasts
 * @param remedy how to fix the problem; empty if it resolves without intervention
 * @param meaning the consequence for clients and for the data
 * @param command a command that helps and can be run on any member
 * @param forMillis how long the problem has lasted, if known
 * @param code the stable name of this kind of problem
 * @param details values from the message that programs need, sorted by key
 * @param causedBy the code of the root cause, if this problem is only its consequence
 */
@RecordBuilder
public record Finding(
    List<String> members,
    String problem,
    String remedy,
    String meaning,
    Tone tone,
    Optional<String> command,
    Optional<Long> forMillis,
    ProblemCode code,
    Map<String, String> details,
    Optional<ProblemCode> causedBy)
    implements FindingBuilder.With {
  private static final String TARGET = "member";
  private static final String PORTS = "ports";

  /**
   * Fills in the fields that earlier versions do not send. Also removes the final period of a
   * quoted error message, because more text follows the problem wherever it is shown.
   */
  public Finding {
    problem =
        problem.endsWith(".") && !problem.endsWith("..")
            ? problem.substring(0, problem.length() - 1)
            : problem;
    members = List.copyOf(members);
    remedy = text(remedy);
    meaning = text(meaning);
    tone = tone == null ? Tone.WARNING : tone;
    code = code == null ? ProblemCode.UNCLASSIFIED : code;
    details = details == null ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(details));
    causedBy = causedBy == null ? Optional.empty() : causedBy;
  }

  /** Creates a warning whose message already states the consequence. */
  public static Finding warning(ProblemCode code, String problem, String remedy) {
    return of(code, Tone.WARNING, problem, "", remedy);
  }

  /** Creates a hint, which the doctor prints but does not count as a problem. */
  public static Finding hint(ProblemCode code, String observation, String advice) {
    return of(code, Tone.GOOD, observation, "", advice);
  }

  /** Creates a finding that names no member yet. */
  public static Finding of(
      ProblemCode code, Tone tone, String problem, String meaning, String remedy) {
    return new Finding(
        List.of(),
        problem,
        remedy,
        meaning,
        tone,
        Optional.empty(),
        Optional.empty(),
        code,
        Map.of(),
        Optional.empty());
  }

  /** Returns a copy that names the affected members. */
  public Finding on(List<String> affected) {
    return withMembers(affected);
  }

  /** Returns a copy that names the member that the affected ones cannot reach, or wait for. */
  public Finding withTarget(String member) {
    return withDetail(TARGET, member);
  }

  public Optional<String> target() {
    return Optional.ofNullable(details.get(TARGET));
  }

  /** Returns a copy that names the ports of the target that are unreachable. */
  public Finding withPorts(List<Integer> ports) {
    return withDetail(PORTS, ports.stream().map(String::valueOf).collect(Collectors.joining(", ")));
  }

  public boolean concernsOnlyPort(int port) {
    return Integer.toString(port).equals(details.get(PORTS));
  }

  private Finding withDetail(String key, String value) {
    Map<String, String> all = new TreeMap<>(details);
    all.put(key, value);
    return withDetails(all);
  }

  /** Returns a copy with a command that helps. */
  public Finding withCommand(String line) {
    return withCommand(Optional.of(line));
  }

  /** Returns a copy that says how long the problem has lasted. */
  public Finding since(Optional<Long> millis) {
    return withForMillis(millis);
  }

  /** Returns a copy whose texts have no control characters and are cut at this length. */
  public Finding truncated(int maxLength) {
    return FindingBuilder.from(this)
        .problem(PlainText.of(problem, maxLength))
        .remedy(PlainText.of(remedy, maxLength))
        .meaning(PlainText.of(meaning, maxLength))
        .build();
  }
}
