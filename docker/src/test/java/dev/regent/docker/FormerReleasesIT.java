package dev.regent.docker;

import static dev.regent.docker.Member.ARBITER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import dev.regent.testing.Timed;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.WriterReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A cluster of each released version is updated to this one and keeps its data. */
@OnContainers
@Order(Order.DEFAULT + 5) // It needs clusters of its own.
@Area("releases")
final class FormerReleasesIT {
  private static final Duration LONGEST_OUTAGE = Duration.ofSeconds(2);
  private static final String ROWS = "select count(*) from regent_writes";

  /** Commands that an operator used with the former release and keeps using. */
  private static final List<String> TYPED =
      List.of(
          "psql -U postgres -d app -c '%s'".formatted(ROWS),
          "regent status --json | grep '\"mandate\"'",
          "sh -c 'echo $$; exec timeout 120 regent status --watch 1' |"
              + " { read -r pid; grep -m 1 'accepts clients'; kill $pid; }",
          "curl -fsS http://127.0.0.1:7626/startup");

  /** The gate tests the last release, and the soak tier the earlier ones. */
  static Stream<Release> earlierReleases() {
    return Stream.of(Release.values()).filter(release -> release != Release.newest());
  }

  static Stream<Release> earlierReleasesWithTls() {
    return earlierReleases().filter(release -> release != Release.FIRST);
  }

  @Test
  @Area("migration")
  void theVolumesOfTheLastReleaseAreOpenedWithEveryRow(ContainerCluster cluster) {
    theVolumesOfAFormerReleaseAreOpenedWithEveryRow(Release.newest(), cluster);
  }

  @Test
  @Area("migration")
  @Timed
  void aRollingUpdateFromTheLastReleaseAndItsRollbackLoseNoCommit(ContainerCluster cluster) {
    aRollingUpdateAndItsRollbackUnderLoadLoseNoCommit(Release.newest(), cluster);
  }

  /**
   * All members stop before any member of this version starts, as the first release requires. A
   * user with a custom Compose file changes only the image.
   */
  @ParameterizedTest
  @MethodSource("earlierReleases")
  void theVolumesOfAFormerReleaseAreOpenedWithEveryRow(Release release, ContainerCluster cluster) {
    cluster.empty(CommitLevel.REMOTE_APPLY);
    Path checkout = release.build();
    release.compose(checkout, "up", "--wait");
    release.compose(
        checkout,
        "run",
        "--rm",
        "-T",
        "writer",
        "--seconds",
        "10",
        "--rate",
        "200",
        "--ledger",
        "former.log");
    release.compose(checkout, "stop");

    release.compose(cluster.image(), checkout, "up", "--wait");
    for (String typed : TYPED) {
      release.compose(checkout, "exec", "-T", "pg-master", "sh", "-ec", typed);
    }
    release.compose(checkout, "stop");

    cluster.begin();
    WriterReport report = cluster.verify("former.log").assertNothingLost();
    assertThat(cluster.sql(cluster.primary(), ROWS)).isEqualTo(String.valueOf(report.present()));
    cluster.write().finish().assertNothingLost();
  }

  /** A rolling update with the primary last, followed by a rolling downgrade. */
  @ParameterizedTest
  @MethodSource("earlierReleasesWithTls")
  void aRollingUpdateAndItsRollbackUnderLoadLoseNoCommit(
      Release release, ContainerCluster cluster) {
    release.build();
    cluster.fresh(CommitLevel.REMOTE_APPLY, release.image());
    cluster.preventReuse(); // The members end with the former image.
    RunningWriter run = cluster.write();
    for (String image : List.of(cluster.image(), release.image())) {
      Member primary = cluster.primary();
      for (Member each : List.of(primary.partner(), ARBITER, primary)) {
        cluster.renew(each, image);
        cluster.awaitRedundant();
        run.awaitWrites();
      }
      assertThat(cluster.primary()).as("the primary after its update").isEqualTo(primary.partner());
    }
    WriterReport report = run.finish().assertNothingLost();
    Output.measured(
        "updated from %s and back: longest outage".formatted(release.image()),
        report.outage(),
        LONGEST_OUTAGE);
  }
}
