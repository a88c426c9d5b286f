package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A member with a wrong configuration reports that in one line, and changes nothing. */
@OnContainers
@TestInstance(Lifecycle.PER_CLASS)
@Area("reconfiguration")
final class WrongConfigurationIT {
  private Member standby = Member.PG_SLAVE;
  private String before = "";

  static Stream<Arguments> mistakes() {
    return Stream.of(
        Arguments.of("unknown key", "regent.timing.leese = 1s", "leese"),
        Arguments.of("bad duration", "regent.timing.lease = soon", "lease"),
        Arguments.of("missing member name", "regent.member = \"\"", "member"),
        Arguments.of("member of no such name", "regent.member = pg-other", "pg-other"),
        Arguments.of(
            "volume of another cluster", "regent.cluster = other", "belongs to another cluster"));
  }

  @BeforeAll
  void stopTheStandby(ContainerCluster cluster) {
    standby = cluster.redundant(REMOTE_APPLY).primary().partner();
    cluster.stop(standby);
    before = fingerprint(cluster, ".");
  }

  @AfterAll
  void startTheStandby(ContainerCluster cluster) {
    cluster.start(standby);
    cluster.awaitRedundant();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("mistakes")
  void aConfigurationMistakeIsReportedInOneLineAndChangesNoFile(
      String mistake, String line, String named, ContainerCluster cluster) {
    Program.Result result = cluster.oneOff().nodeWith(standby, line);

    assertThat(result.status()).as("%s: %s", mistake, result).isPositive();
    assertThat(complaints(result)).as("%s: %s", mistake, result).hasSize(1);
    assertThat(complaints(result).getFirst()).contains(named);
    assertThat(fingerprint(cluster, ".")).isEqualTo(before);
  }

  /** S13: the directory is never started, rewound or deleted. */
  @Test
  void aForeignDataDirectoryIsReportedAndLeftUntouched(ContainerCluster cluster) {
    cluster
        .oneOff()
        .onVolumeOf(
            standby, "mv data own; initdb -D data --data-checksums >&2; cp own/regent* data");
    try {
      String foreign = fingerprint(cluster, "data");

      cluster.start(standby);

      cluster.awaitFirstProblem(ProblemCode.POSTGRES_START_FAILED, standby);
      assertThat(cluster.tryExec(standby, "regent", "doctor").toString())
          .contains("the data directory belongs to another cluster");
      cluster.stop(standby);
      assertThat(fingerprint(cluster, "data")).isEqualTo(foreign);
    } finally {
      cluster.stop(standby);
      cluster.oneOff().onVolumeOf(standby, "rm -r data; mv own data");
      before = fingerprint(cluster, "."); // The running node has written to its witness directory.
    }
  }

  /**
   * Every witness record has the member list, so a different list is rejected before a member uses
   * it.
   */
  @Test
  void addingTheQuorumProfileAfterTheFirstStartIsRejectedInOneLine(ContainerCluster cluster) {
    Program.Result result = cluster.oneOff().run("quorum");

    assertThat(result.status()).as("%s", result).isEqualTo(1);
    assertThat(result.errors().lines().filter(line -> line.startsWith("regent: ")))
        .singleElement(as(STRING))
        .contains("first started without the profile quorum");
  }

  /** A checksum over every file of the folder. */
  private String fingerprint(ContainerCluster cluster, String folder) {
    return cluster
        .oneOff()
        .onVolumeOf(
            standby,
            "cd %s && find . -type f -print0 | sort -z | xargs -0 sha256sum | sha256sum"
                .formatted(folder))
        .output();
  }

  /** Everything in its output beyond the ordinary log: errors, and lines in another format. */
  private static List<String> complaints(Program.Result result) {
    return Stream.concat(result.output().lines(), result.errors().lines())
        .filter(line -> !line.isBlank() && !line.matches(".* (INFO|WARN) .*"))
        .toList();
  }
}
