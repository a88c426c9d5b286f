package dev.regent.playground;

import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.machine.MachineException;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.cluster.RunningWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * S15: kills each data member, and each one's PostgreSQL, at every step of an upgrade and of a
 * rollback. The cluster must recover in one version, and repeating the command must complete the
 * rest.
 */
@OnPlayground(older = true, fresh = true)
@Area("upgrade")
final class UpgradeFaultsIT {
  private static final Logger LOG = LoggerFactory.getLogger(UpgradeFaultsIT.class);
  private static final int OLDER = 17;
  private static final String NEXT = Integer.toString(OLDER + 1);
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

  /** A pattern for the names of the steps to test. */
  private static final String ONLY = System.getProperty("regent.step", ".*");

  /** Each step is identified by the log line with which it begins. */
  private enum Step {
    PREPARING(true, "preparing it"),
    STOPPING(true, "blocking client connections: stopping PostgreSQL"),
    UPGRADING(true, "upgrading it to version"),
    ELECTING(true, "PostgreSQL is upgraded"),
    STARTING(true, "using the programs in"),
    PROMOTED(true, "PostgreSQL promoted"),
    SERVING(true, "accepting client connections"),
    CLONING(false, "cloning the data of"),
    LEAVING(true, "rolling back the upgrade"),
    RESIGNED(true, "resigned as primary"),
    TAKING_OVER(false, "switching back to the data from before"),
    STARTING_FORMER(false, "starting PostgreSQL with the data from before"),
    COMING_BACK(true, "cloning the data of");

    private final boolean primary;
    private final String line;

    Step(boolean primary, String line) {
      this.primary = primary;
      this.line = line;
    }

    EnumSet<Victim> actingMember() {
      return EnumSet.of(primary ? Victim.PRIMARY : Victim.STANDBY);
    }

    EnumSet<Victim> otherVictims() {
      return EnumSet.complementOf(actingMember());
    }

    boolean isOfUpgrade() {
      return compareTo(LEAVING) < 0;
    }
  }

  private enum Victim {
    PRIMARY,
    STANDBY,
    POSTGRES_OF_PRIMARY,
    POSTGRES_OF_STANDBY;

    boolean isOfPrimary() {
      return this == PRIMARY || this == POSTGRES_OF_PRIMARY;
    }

    boolean isWhole() {
      return this == PRIMARY || this == STANDBY;
    }
  }

  @Test
  void theSameCommandContinuesAnUpgradeAfterAKillOfTheActingMember(ProcessCluster cluster)
      throws Exception {
    interruptUpgrades(cluster, Step::actingMember);
  }

  @Test
  void theSameCommandContinuesARollbackAfterAKillOfTheActingMember(ProcessCluster cluster)
      throws Exception {
    interruptRollbacks(cluster, Step::actingMember);
    finish(cluster);
  }

  @Test
  @Area("interruptions")
  void theSameCommandContinuesAnUpgradeAfterEveryOtherKill(ProcessCluster cluster)
      throws Exception {
    interruptUpgrades(cluster, Step::otherVictims);
  }

  @Test
  @Area("interruptions")
  void theSameCommandContinuesARollbackAfterEveryOtherKill(ProcessCluster cluster)
      throws Exception {
    interruptRollbacks(cluster, Step::otherVictims);
  }

  private static void interruptUpgrades(
      ProcessCluster cluster, Function<Step, EnumSet<Victim>> victims) throws Exception {
    for (Step step : steps(Step::isOfUpgrade)) {
      for (Victim victim : victims.apply(step)) {
        try (RunningWriter writer = cluster.write()) {
          strike(cluster, step, victim, List.of("upgrade", "--to", NEXT));
          complete(cluster, OLDER + 1, "upgrade", "--to", NEXT);
          writer.finish().assertNothingLost();
        }
        complete(cluster, OLDER, "upgrade", "--back", "--accept-data-loss");
      }
    }
  }

  private static void interruptRollbacks(
      ProcessCluster cluster, Function<Step, EnumSet<Victim>> victims) throws Exception {
    for (Step step : steps(not(Step::isOfUpgrade))) {
      for (Victim victim : victims.apply(step)) {
        complete(cluster, OLDER + 1, "upgrade", "--to", NEXT);
        strike(cluster, step, victim, List.of("upgrade", "--back", "--accept-data-loss"));
        complete(cluster, OLDER, "upgrade", "--back", "--accept-data-loss");
      }
    }
  }

  /** Only the standby has the old data, so the cluster has no primary until that member returns. */
  @Test
  @Area("diagnosis")
  void aStandbyThatIsKilledDuringARollbackIsTheFirstProblem(ProcessCluster cluster)
      throws Exception {
    complete(cluster, OLDER + 1, "upgrade", "--to", NEXT);
    Member standby = cluster.standby();
    long begin = Files.readString(standby.log()).length();
    CompletableFuture<Outcome> outcome =
        exec(cluster, List.of("upgrade", "--back", "--accept-data-loss"));
    await(standby.log(), begin, Step.TAKING_OVER.line, outcome);
    standby.kill();

    cluster.await(
        "the old primary waits",
        now ->
            now.members().values().stream()
                .noneMatch(row -> row.phaseCode() == PhaseCode.DEMOTING));
    cluster.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, standby);
    assertThat(new Operator(cluster.processes(), "arbiter").exec("doctor").out())
        .doesNotContain("--accept-data-loss", "disk is mounted");
    standby.start();
    LOG.info("{}", outcome.join());
    assertThat(major(cluster)).isEqualTo(OLDER);
  }

  /** Both data members die while the old data is being deleted. None of it may remain. */
  private static void finish(ProcessCluster cluster) throws Exception {
    complete(cluster, OLDER + 1, "upgrade", "--to", NEXT);
    Status before = cluster.awaitRedundant();
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    CompletableFuture<Outcome> outcome = exec(cluster, List.of("upgrade", "--finish"));
    cluster.await("a majority knows", now -> now.revision() > before.revision());
    standby.kill();
    primary.kill();
    primary.start();
    standby.start();
    LOG.info("{}", outcome.join());
    cluster.awaitRedundant();
    Outcome again = new Operator(cluster.processes(), "arbiter").exec("upgrade", "--finish");
    assertThat(again.status()).as("%s", again).isZero();
    Path former = cluster.processes().folder().resolve(standby.name()).resolve("data.former");
    cluster.await("the room is free", now -> !Files.exists(former));
  }

  private static List<Step> steps(Predicate<Step> wanted) {
    return Arrays.stream(Step.values())
        .filter(wanted)
        .filter(step -> step.name().matches(ONLY))
        .toList();
  }

  /** Runs the command, and kills the victim when the step begins. */
  private static void strike(ProcessCluster cluster, Step step, Victim victim, List<String> command)
      throws Exception {
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    Member acting = step.primary ? primary : standby;
    Member struck = victim.isOfPrimary() ? primary : standby;
    long begin = Files.readString(acting.log()).length();
    CompletableFuture<Outcome> outcome = exec(cluster, command);
    await(acting.log(), begin, step.line, outcome);
    if (victim.isWhole()) {
      struck.kill();
      struck.start();
    } else {
      cluster.await("it has a PostgreSQL", now -> crashes(struck));
    }
    LOG.info("{}, {}: {}", step, victim, outcome.join());
  }

  /** Crashes the member's PostgreSQL. Returns false if the server is just being replaced. */
  private static boolean crashes(Member struck) {
    try {
      struck.crashPostgres();
      return true;
    } catch (MachineException e) {
      return false;
    }
  }

  /** Waits until the log has this line after the given offset. */
  private static void await(Path log, long begin, String line, CompletableFuture<Outcome> outcome)
      throws IOException {
    boolean isLogged =
        new Await(POLL_INTERVAL)
            .holdsWithin(LIMIT, () -> Files.readString(log).substring((int) begin).contains(line));
    assertThat(isLogged).as("%s: %s", line, outcome).isTrue();
  }

  private static void complete(ProcessCluster cluster, int version, String... command)
      throws IOException, InterruptedException {
    cluster.awaitRedundant();
    if (major(cluster) != version) {
      Outcome outcome = new Operator(cluster.processes(), "arbiter").exec(command);
      assertThat(outcome.status()).as("%s", outcome).isZero();
      cluster.awaitRedundant();
      assertThat(major(cluster)).isEqualTo(version);
    }
  }

  private static int major(ProcessCluster cluster) {
    Status now = cluster.awaitRedundant();
    List<Integer> versions =
        Stream.of(now.primary().orElseThrow(), now.inSync().iterator().next())
            .map(name -> now.row(name).orElseThrow().majorVersion())
            .distinct()
            .toList();
    assertThat(versions).as("one version").hasSize(1);
    return versions.getFirst();
  }

  private static CompletableFuture<Outcome> exec(ProcessCluster cluster, List<String> command) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return new Operator(cluster.processes(), "arbiter")
                .exec(command.toArray(String[]::new));
          } catch (IOException | InterruptedException e) {
            throw new CompletionException(e);
          }
        },
        task -> Thread.ofVirtual().start(task));
  }
}
