package dev.regent.node.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.regent.node.cli.FakeMember;
import dev.regent.node.cli.TypedCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The primary is p. Site b has the delayed standby s, and the standby t, which has less WAL. */
class SwitchoverCommandTest {
  private static final String STATUS =
      """
      {"clusterState": {"primary": "p", "epoch": 2}, "members": [
        {"member": "p", "reachable": true, "role": "primary", "site": "a"},
        {"member": "s", "reachable": true, "role": "standby", "site": "b", "lsn": "0/200",
         "replayDelayMillis": 3600000},
        {"member": "t", "reachable": true, "role": "standby", "site": "b", "lsn": "0/100"}]}
      """;
  private static final String PAUSED = "the cluster is paused: run regent resume first";

  private final List<String> commands = new CopyOnWriteArrayList<>();
  private final List<String> firstStatuses = new CopyOnWriteArrayList<>();

  @TempDir Path folder;
  private String status = STATUS;

  private TypedCommand rejected(String reason, String option, String value) throws Exception {
    return rejectedCommand(reason, "switchover", option, value);
  }

  /** The primary rejects the first request for this reason, and later ones because of a pause. */
  private TypedCommand rejectedCommand(String reason, String... words) throws Exception {
    try (FakeMember member = FakeMember.start()) {
      member.answers(
          "/regent/status",
          200,
          question -> firstStatuses.isEmpty() ? status : firstStatuses.removeFirst());
      member.answers(
          "/regent/orders",
          200,
          command -> {
            String answer = commands.isEmpty() ? reason : PAUSED;
            commands.add(command);
            return "{\"accepted\": %s, \"reason\": \"%s\", \"passing\": %s}"
                .formatted(command.contains("catch-up"), answer, !answer.equals(PAUSED));
          });
      return member.exec(folder, ConfigFactory.empty(), words);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        PAUSED,
        "p does not serve clients now",
        "the cluster state is being changed",
        "s does not stream from p"
      })
  void aRejectedSwitchoverLeavesTheDelayInPlace(String reason) throws Exception {
    TypedCommand run = rejected(reason, "--to", "s");
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains(PAUSED).doesNotContain("delay");
    assertThat(commands).noneMatch(command -> command.contains("catch-up"));
  }

  @Test
  void aSwitchoverThatFailsAfterTheReplayRestoresTheDelay() throws Exception {
    TypedCommand run =
        rejected("s has yet to replay 100659200 bytes: clients would wait for it", "--to", "s");
    assertThat(commands.get(1)).contains("catch-up", "\"cancel\":false");
    assertThat(commands.getLast()).contains("catch-up", "\"cancel\":true");
    assertThat(run.err())
        .contains(PAUSED, "s was told to replay its delayed WAL, and its delay applies again");
  }

  @Test
  void theShortfallOfARejectionCountsInsteadOfItsText() throws Exception {
    rejected("s is behind\", \"shortfall\": \"REPLAY", "--to", "s");
    assertThat(commands).anyMatch(command -> command.contains("catch-up"));
  }

  @Test
  void aStandbyWithoutADelayIsPreferredInASite() throws Exception {
    rejected(PAUSED, "--site", "b");
    assertThat(commands).singleElement().asString().contains("\"t\"");
  }

  @Test
  void aDamagedStandbyIsRejectedOrPassedOver() throws Exception {
    status =
        """
        {"clusterState": {"primary": "p", "epoch": 2, "inSync": [{"member": "s"}, {"member": "t"}]},
         "members": [
          {"member": "p", "reachable": true, "role": "primary"},
          {"member": "s", "reachable": true, "role": "standby", "inSync": true, "findings": [
            {"code": "POSTGRES_DAMAGED", "members": [], "problem": "its locale is missing"}]},
          {"member": "t", "reachable": true, "role": "standby", "inSync": true}]}
        """;
    assertThat(rejected(PAUSED, "--to", "s").err())
        .contains("s is not ready: its locale is missing");
    assertThat(commands).isEmpty();

    rejectedCommand(PAUSED, "switchover");
    assertThat(commands).singleElement().asString().contains("\"t\"");
  }

  @Test
  void aSiteWhoseStandbysAnswerLateOnceIsNotRejected() throws Exception {
    firstStatuses.add(STATUS.replace("true, \"role\": \"standby\"", "false"));
    assertThat(rejected(PAUSED, "--site", "b").err()).contains(PAUSED);
  }

  @ParameterizedTest
  @CsvSource({
    "warming, switchover --warm-up 1, true",
    "learning, switchover --warm-up 1, true",
    "warming, switchover --warm-up 0, false",
    "warm, switchover --warm-up 1, false",
    "stalled, switchover --warm-up 1, false",
    "warming, restart p --warm-up 1, true",
    "warming, restart p --warm-up 0, false"
  })
  void aColdSuccessorGetsALimitedTimeToWarmUp(String state, String command, boolean waits)
      throws Exception {
    status =
        """
        {"clusterState": {"primary": "p", "epoch": 2}, "members": [
          {"member": "p", "reachable": true, "ready": true, "role": "primary", "epoch": 2,
           "host": "127.0.0.1", "postgresPort": 5432, "cache": {"state": "publishing", "version": 1}},
          {"member": "s", "reachable": true, "ready": true, "role": "standby", "inSync": true,
           "cache": {"state": "%s", "hotBytes": 100, "targetBytes": 100, "cachedBytes": 40}}]}
        """
            .formatted(state);
    TypedCommand run = rejectedCommand(PAUSED, command.split(" ", -1));
    assertThat((run.out() + run.err()).contains("the cache of s is only 40 % warm"))
        .isEqualTo(waits);
    assertThat(commands).as("the switchover is requested in any case").isNotEmpty();
  }
}
