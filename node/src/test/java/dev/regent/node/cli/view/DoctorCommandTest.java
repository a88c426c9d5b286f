package dev.regent.node.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.cli.FakeMember;
import dev.regent.node.cli.TypedCommand;
import dev.regent.node.cli.command.ErrorOutput;
import dev.regent.node.observation.doctor.Report;
import dev.regent.node.observation.doctor.check.ConfigurationFile;
import dev.regent.node.observation.status.Statuses;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

class DoctorCommandTest {
  private static final Finding FOUND =
      Finding.warning(ProblemCode.ARCHIVING_FAILED, "archiving fails", "see archive_command");

  /** The fake members share the test's JVM, so a busy machine can delay their answers. */
  private static final Duration DEADLINE = Duration.ofMinutes(5);

  private static final String CAN_WRITE = "Clients can write: p is the primary.\n";
  private static final String PRIMARY =
      "{\"member\": \"p\", \"role\": \"primary\", \"ready\": true}";

  private FakeMember own;
  private FakeMember other;
  private List<Finding> inStatus = List.of();
  private IntSupplier httpStatus = () -> 200;
  private String primaryRow = PRIMARY;
  private Config changes = ConfigFactory.empty();
  private final StringWriter err = new StringWriter();
  private final ErrorOutput errors = new ErrorOutput(err);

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
  void aSharedFindingIsPrintedOnceAndAnUnreachableMemberIsNamed() throws IOException {
    answers(FOUND);

    TypedCommand doctor;
    try (Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      doctor = doctor(notListening.getLocalPort());
    }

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
    assertThat(doctor.out()).isEqualTo("No problems found on p, s, a. " + CAN_WRITE);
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
        .contains("\nnot ready [%s]\n    -> this usually resolves automatically".formatted(code));
  }

  /** The status may list these files for another minute after the operator has deleted them. */
  @ParameterizedTest
  @EnumSource(names = {"DATA_SET_ASIDE", "WAL_KEPT"})
  void deletedFilesAreNotReportedFromTheStatus(ProblemCode code) {
    answers();
    inStatus = List.of(Finding.warning(code, "keeps old files", "delete them"));

    assertThat(doctor(other.port()).status()).isZero();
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

    assertThat(run().out()).startsWith("No problems found on p, s. ");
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
        No problems found on p, s, a. Clients can write: p is the primary.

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

  @Test
  void anotherMemberIsAskedIfThisOneDoesNotReachThePrimary() {
    answers(FOUND);
    primaryRow = "{\"member\": \"p\", \"postgresPort\": 5432}";
    other.answers("/regent/status", 200, question -> "{\"members\": [%s]}".formatted(PRIMARY));

    assertThat(doctor(other.port()).out()).startsWith(CAN_WRITE + "\n");
  }

  @Test
  void aMissingStatusIsAProblem() {
    answers();
    AtomicInteger requests = new AtomicInteger();
    httpStatus = () -> requests.getAndIncrement() == 0 ? 200 : 503;

    TypedCommand doctor = doctor(other.port());

    assertThat(doctor.status()).isOne();
    assertThat(doctor.out())
        .startsWith("It is unknown whether clients can write")
        .contains("[CHECK_FAILED]");
  }

  @ParameterizedTest
  @CsvSource({"regent.timing.leese = 1s, regent.timing.leese", "lease = 1s, ': lease '"})
  void aMistakeInTheLocalConfigurationIsQuotedOnlyToTheCaller(String line, String key) {
    changes = ConfigFactory.parseString(line);
    List<Finding> found = new ConfigurationFile(this::config, Optional::empty).findings();
    answers(found.getFirst());

    assertThat(found).singleElement().asString().doesNotContain(key);
    assertThat(doctor(other.port()).out())
        .contains(key, "-> correct application.conf, then run regent reload\n");
    assertThat(errors.hasConfigurationError()).as("a node withholds this output").isTrue();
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
    String status =
        """
        {"members": [%s,
          {"member": "s", "host": "127.0.0.1", "managementPort": %d},
          {"member": "a", "host": "127.0.0.1", "managementPort": %d}],
         "findings": %s}
        """
            .formatted(
                primaryRow, other.port(), portOfArbiter, PlainJson.mapper().valueToTree(inStatus));
    own.answers("/regent/status", httpStatus, question -> status);
    return run();
  }

  private Config config() {
    return changes.withFallback(Statuses.config(own.port()));
  }

  private TypedCommand run() {
    StringWriter out = new StringWriter();
    int status =
        new CommandLine(new DoctorCommand(this::config, DEADLINE))
            .setOut(new PrintWriter(out))
            .setErr(errors)
            .execute();
    return new TypedCommand(status, out.toString(), err.toString());
  }
}
