package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.playground.load.Load;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Every member names the real cause of a fault, and the doctor's commands fix it. The timing is
 * patient, because a pause of a busy machine would be a second fault.
 */
@OnPlayground(patient = true)
@Area("administration")
final class DiagnosisIT {
  private static final Logger LOG = LoggerFactory.getLogger(DiagnosisIT.class);

  @Test
  void aHungNodeAStoppedNodeAndAPortInUseGetDifferentAdvice(TestCluster trial) throws Exception {
    Member standby = trial.standby();
    Member arbiter = trial.cluster().member("arbiter");
    Operator operator = new Operator(trial.cluster(), trial.primary().name());

    arbiter.freeze();
    trial.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, arbiter);
    awaitAdvice(trial, operator, "its node is running but hangs");
    arbiter.thaw();
    awaitNoProblem(trial);

    standby.stop();
    trial.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, standby);
    assertThat(awaitAdvice(trial, operator, "so its node is stopped"))
        .containsPattern("Consequence: no standby is in sync.*\\[NO_SYNC_STANDBY]");

    int port = URI.create("//" + standby.postgresAddress()).getPort();
    try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertThat(other.isBound()).isTrue();
      standby.start();
      trial.awaitFirstProblem(ProblemCode.POSTGRES_START_FAILED, standby);
      awaitAdvice(trial, operator, "another process uses PostgreSQL's port");
    }
    awaitNoProblem(trial);
  }

  @Test
  void theDoctorsCommandsMakeTheClusterHealthyWithoutLosingARow(TestCluster trial)
      throws Exception {
    Member primary = trial.primary();
    Operator operator = new Operator(trial.cluster(), "arbiter");
    try (Load load = trial.write()) {
      assertThat(operator.types("pause").status()).isZero();
      trial.awaitFirstProblem(ProblemCode.FAILOVER_PAUSED);
      assertThat(operator.followsTheDoctor()).containsExactly("regent resume");
      awaitNoProblem(trial);

      assertThat(
              operator.types("config", "set", "replication.synchronous-commit", "local").status())
          .isZero();
      trial.awaitFirstProblem(ProblemCode.ASYNCHRONOUS_COMMIT);
      assertThat(operator.followsTheDoctor()).hasSize(1);
      awaitNoProblem(trial);

      assertThat(operator.types("config", "set", "shared_buffers", "48MB").status()).isZero();
      trial.awaitFirstProblem(
          ProblemCode.RESTART_PENDING, trial.cluster().dataMembers().getFirst());
      assertThat(operator.followsTheDoctor()).containsExactly("regent restart --pending");
      awaitNoProblem(trial);

      assertThat(trial.primary()).isNotEqualTo(primary);
      trial.nothingLost(load);
    }
  }

  private static void awaitNoProblem(TestCluster trial) {
    trial.redundant();
    trial.await(
        "no problems", now -> Set.copyOf(now.firstProblems().values()).equals(Set.of("none")));
  }

  /** Returns the doctor's output once the primary's status has this advice. */
  private static String awaitAdvice(TestCluster trial, Operator operator, String advice)
      throws IOException, InterruptedException {
    MemberClient<ClusterStatus> client = MemberClient.forStatus(Duration.ofSeconds(2));
    trial.await(
        advice,
        now ->
            now.primary()
                .map(trial.cluster()::member)
                .flatMap(primary -> client.ask(primary.managementAddress()).join().ifReceived())
                .filter(
                    status ->
                        status.findings().stream().anyMatch(it -> it.remedy().contains(advice)))
                .isPresent());
    String output = operator.types("doctor").out();
    LOG.info("regent doctor:\n{}", output);
    assertThat(output).contains(advice);
    return output;
  }
}
