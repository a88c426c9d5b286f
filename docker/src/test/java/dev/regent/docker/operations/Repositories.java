package dev.regent.docker.operations;

import static dev.regent.docker.operations.Deployment.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.docker.Member;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;

/** Outages of the two backup repositories, and the check that each has the rows that it claims. */
final class Repositories {
  private static final String FIRST = "/var/lib/pgbackrest";
  private static final String SECOND = FIRST + "/second";
  private static final int MAX_RESTORES = 3;

  static final String SETTINGS =
      "regent.backup { repository = \"%s\", second.repository = \"%s\" }\n"
          .formatted(FIRST, SECOND);

  private Repositories() {}

  /** Waits until the second repository has a backup, so that it covers every later moment. */
  static void awaitSecond(Operator operator) {
    eventually(
        () ->
            assertThat(ranges(operator, "second"))
                .as("the second repository's ranges")
                .isNotEmpty());
  }

  /** Makes one repository or both inaccessible while the primary completes several segments. */
  static void strike(Operator operator) {
    Deployment deployment = operator.deployment;
    List<String> victims =
        operator.anyOf(List.of(List.of(FIRST), List.of(SECOND), List.of(FIRST, SECOND)));
    Member primary = deployment.primary();
    operator.note("outage of " + victims);
    setMode(deployment, victims, "0");
    try {
      for (int i = 0; i < 4; i++) {
        deployment.application.awaitWrite();
        deployment.sql(primary, "select pg_switch_wal()", "checkpoint");
      }
      new Doctor(operator).awaitComplaint(Member.ARBITER, primary);
    } finally {
      setMode(deployment, victims, "750");
    }
    deployment.sql(primary, "select pg_reload_conf()"); // This wakes the archiver.
  }

  private static void setMode(Deployment deployment, List<String> repositories, String mode) {
    for (String each : repositories) {
      deployment.exec(Member.PG_MASTER, "chmod", mode, each + "/archive", each + "/backup");
    }
  }

  /**
   * Restores the latest time, and some moments within the listed ranges, from both repositories.
   */
  static void verifyClaims(Operator operator) {
    List<Deployment.Moment> moments = operator.deployment.moments;
    for (String repository : List.of("first", "second")) {
      eventually(
          () ->
              assertThat(
                      Ledger.without(
                          moments.getLast().rows(), restore(operator, repository, "--latest")))
                  .as("rows that the %s repository lacks", repository)
                  .isEqualTo(new BitSet()));
      JsonNode ranges = ranges(operator, repository);
      List<Deployment.Moment> claimed = new ArrayList<>(moments);
      claimed.removeIf(it -> !contains(ranges, it.time()));
      Collections.shuffle(claimed, operator.random);
      for (Deployment.Moment moment : claimed.stream().limit(MAX_RESTORES).toList()) {
        assertThat(restore(operator, repository, "--time " + moment.time()))
            .as("the %s repository as of %s", repository, moment.time())
            .isEqualTo(moment.rows());
      }
    }
  }

  private static BitSet restore(Operator operator, String repository, String target) {
    return Ledger.parse(
        operator.regent(
            operator.anyDataMember(),
            "restore --repository %s %s --table ledger --database app"
                .formatted(repository, target)));
  }

  private static JsonNode ranges(Operator operator, String repository) {
    String list =
        operator.regent(Member.PG_MASTER, "backup list --json --repository " + repository);
    return assertDoesNotThrow(() -> new ObjectMapper().readTree(list)).path("ranges");
  }

  private static boolean contains(JsonNode ranges, Instant time) {
    for (JsonNode range : ranges) {
      if (!time.isBefore(Instant.parse(range.path("from").asText()))
          && !time.isAfter(Instant.parse(range.path("until").asText()))) {
        return true;
      }
    }
    return false;
  }
}
