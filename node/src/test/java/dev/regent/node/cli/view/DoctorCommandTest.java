package dev.regent.node.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import dev.regent.node.cli.FakeMember;
import dev.regent.node.cli.TypedCommand;
import dev.regent.node.observation.doctor.Report;
import dev.regent.node.observation.status.Statuses;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class DoctorCommandTest {
  private static final Finding FOUND =
      Finding.warning(ProblemCode.ARCHIVING_FAILED, "archiving fails", "see archive_command");
  private static final int NOBODYS = 1;

  private FakeMember own;
  private FakeMember other;
  private List<Finding> inStatus = List.of();

  @BeforeEach
  void start() throws IOException {
    own = FakeMember.start();
    other = FakeMember.start();
  }

  @AfterEach
  void stop() {
    own.close();
    other.close();
  }

  @Test
  void aSharedFindingIsPrintedOnceAndAnUnreachableMemberIsNamed() {
    answers(FOUND);

    TypedCommand doctor = doctor(NOBODYS);

    assertThat(doctor.status()).isEqualTo(1);
    assertThat(doctor.out())
        .contains(
            "a: does not answer the doctor: connection refused: Regent is not running there [MEMBER_UNREACHABLE]\n")
        .contains("p, s: archiving fails [ARCHIVING_FAILED]\n    -> see archive_command\n")
        .endsWith("Found 2 problems. Run regent explain CODE for details.\n");
  }

  @Test
  void theDoctorSucceedsIfAllMembersAnswerWithoutFindings() {
    answers();

    TypedCommand doctor = doctor(other.port());

    assertThat(doctor.status()).isZero();
    assertThat(doctor.out()).isEqualTo("No problems found on p, s, a\n");
  }

  /** The status gives no remedy for these problems while all members answer. */
  @ParameterizedTest
  @EnumSource(
      names = {
        "NO_SYNC_STANDBY",
        "TOO_FEW_SYNC_STANDBYS",
        "QUORUM_AT_RISK",
        "PRIMARY_BLOCKS_CLIENTS",
        "ELECTION_IN_PROGRESS",
        "UPGRADE_IN_PROGRESS"
      })
  void reportsAProblemThatMayResolveAutomatically(ProblemCode code) {
    answers();
    inStatus = List.of(Finding.warning(code, "not ready", ""));

    TypedCommand doctor = doctor(other.port());

    assertThat(doctor.status()).isEqualTo(1);
    assertThat(doctor.out())
        .startsWith("not ready [%s]\n    -> this usually resolves automatically".formatted(code));
  }

  /**
   * The member may have been removed, or may belong to a Compose profile that was never started.
   */
  @Test
  void aMemberThatIsOnlyInTheConfigurationIsNotAsked() {
    answers();
    own.answers(
        "/regent/status",
        200,
        question ->
            """
            {"members": [{"member": "s", "host": "127.0.0.1", "managementPort": %d}]}
            """
                .formatted(other.port()));

    TypedCommand doctor =
        TypedCommand.command((settings, written) -> 0, Statuses.config(own.port()), "doctor");

    assertThat(doctor.out()).isEqualTo("No problems found on p, s\n");
  }

  @Test
  void aMemberThatAnswersTheDoctorIsNotCalledDown() {
    answers();
    inStatus =
        List.of(
            Finding.warning(ProblemCode.MEMBER_UNREACHABLE, "does not answer", "start the machine")
                .on(List.of("s")));

    assertThat(doctor(other.port()).out())
        .contains("-> it is running, because it answers the doctor")
        .doesNotContain("start the machine");
  }

  @Test
  void aHintIsPrintedButIsNoProblem() {
    answers(Finding.hint(ProblemCode.SHARED_BUFFERS_LOW, "shared_buffers is low", "raise it"));

    TypedCommand doctor = doctor(other.port());

    assertThat(doctor.status()).isZero();
    assertThat(doctor.out())
        .isEqualTo(
            """
        No problems found on p, s, a

        Hint for p, s: shared_buffers is low [SHARED_BUFFERS_LOW]
            -> raise it
        """);
  }

  @Test
  void noHintIsPrintedDuringAnOutage() {
    answers(
        Finding.hint(ProblemCode.SHARED_BUFFERS_LOW, "shared_buffers is low", "raise it"),
        Finding.of(ProblemCode.NO_QUORUM, Tone.BAD, "no majority", "", "start a member"));

    assertThat(doctor(other.port()).out()).contains("[NO_QUORUM]").doesNotContain("Hint for");
  }

  private void answers(Finding... findings) {
    own.answers("/regent/doctor", 200, question -> report("p", findings));
    other.answers("/regent/doctor", 200, question -> report("s", findings));
  }

  private static String report(String member, Finding... findings) {
    try {
      return PlainJson.mapper()
          .writeValueAsString(
              new Report(member, 0, "17.9", Map.of(), Map.of(), List.of()).with(List.of(findings)));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  private TypedCommand doctor(int portOfArbiter) {
    own.answers(
        "/regent/status",
        200,
        question ->
            """
            {"members": [
              {"member": "s", "host": "127.0.0.1", "managementPort": %d},
              {"member": "a", "host": "127.0.0.1", "managementPort": %d}],
             "findings": %s}
            """
                .formatted(other.port(), portOfArbiter, PlainJson.mapper().valueToTree(inStatus)));
    return TypedCommand.command((settings, written) -> 0, Statuses.config(own.port()), "doctor");
  }
}
