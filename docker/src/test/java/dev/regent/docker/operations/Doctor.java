package dev.regent.docker.operations;

import static dev.regent.docker.Member.ARBITER;
import static dev.regent.docker.operations.Deployment.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.docker.Member;
import dev.regent.docker.Program;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Compares the findings of {@code regent doctor} with what the test knows. */
final class Doctor {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Operator operator;
  private final Set<String> fixed = new HashSet<>();
  private final Set<String> noted = new HashSet<>();

  Doctor(Operator operator) {
    this.operator = operator;
  }

  /**
   * Waits for a finding about this member, other than the reminder to finish a restore or upgrade.
   */
  void awaitComplaint(Member asked, Member victim) {
    Pattern name = Pattern.compile(victim + "(?![\\w-])");
    eventually(
        () ->
            assertThat(findings(asked))
                .as("the doctor notices the fault of %s", victim)
                .anyMatch(each -> !isReminder(each) && name.matcher(each.toString()).find()));
  }

  /** Waits until all members answer and a standby is in sync, as before repeating a command. */
  void awaitMembers() {
    eventually(
        () -> {
          List<JsonNode> findings = findings(ARBITER);

          assertThat(findings)
              .map(Doctor::code)
              .doesNotContain("MEMBER_UNREACHABLE", "NO_SYNC_STANDBY");
        });
  }

  /**
   * Fixes the problems that the step may leave. Any other finding must disappear without help, but
   * not before a standby is synchronous.
   */
  void awaitSilence() {
    eventually(() -> assertThat(fixProblems()).as("the doctor is silent").isEmpty());
    // The standby may have disconnected just after the doctor's answer, so ask once more.
    if (!hasSynchronousStandby() && fixProblems().isEmpty()) {
      assertThat(hasSynchronousStandby())
          .as("a standby is synchronous if the doctor is silent")
          .isTrue();
    }
  }

  /** Runs the doctor, applies the allowed remedies, and returns the problems that it reported. */
  private List<JsonNode> fixProblems() {
    List<JsonNode> findings = findings(ARBITER);
    findings.forEach(this::fix);
    if (operator.deployment.rollback.isPresent()) {
      findings.removeIf(Doctor::isReminder);
    }
    return findings;
  }

  private boolean hasSynchronousStandby() {
    String query = "select from pg_stat_replication where sync_state <> 'async'";
    Deployment deployment = operator.deployment;
    return deployment.sql(deployment.primary(), "select exists (%s)".formatted(query)).equals("t");
  }

  private void fix(JsonNode finding) {
    for (Remedy remedy : operator.allowedRemedies()) {
      for (JsonNode member : finding.path("members")) {
        if (code(finding).equals(remedy.name()) && fixed.add(remedy + member.asText())) {
          remedy.apply(operator, Member.named(member.asText()));
        }
      }
    }
  }

  private List<JsonNode> findings(Member asked) {
    Program.Result result =
        operator.deployment.shell(asked.toString()).run("regent", "doctor", "--json");
    List<JsonNode> findings = new ArrayList<>();
    try {
      JSON.readTree(result.output()).path("findings").forEach(findings::add);
    } catch (JsonProcessingException e) {
      throw new AssertionError("the doctor prints no JSON: " + result, e);
    }
    assertThat(result.status()).as("%s", result).isEqualTo(findings.isEmpty() ? 0 : 1);
    for (JsonNode each : findings) {
      if (noted.add(code(each))) {
        operator.note(
            "doctor: %s %s %s".formatted(code(each), each.path("members"), each.path("problem")));
      }
    }
    return findings;
  }

  private static boolean isReminder(JsonNode finding) {
    return code(finding).endsWith("_NOT_FINISHED");
  }

  private static String code(JsonNode finding) {
    return finding.path("code").asText();
  }
}
