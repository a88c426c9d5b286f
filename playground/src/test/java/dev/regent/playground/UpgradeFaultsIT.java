package dev.regent.playground;

import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.load.Load;
import dev.regent.playground.machine.MachineException;
import dev.regent.playground.machine.Pause;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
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
  private static final Duration LOOK = Duration.ofMillis(2);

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
  void theSameCommandContinuesAnUpgradeAfterAKillOfTheActingMember(TestCluster trial)
      throws Exception {
    interruptUpgrades(trial, Step::actingMember);
  }

  @Test
  void theSameCommandContinuesARollbackAfterAKillOfTheActingMember(TestCluster trial)
      throws Exception {
    interruptRollbacks(trial, Step::actingMember);
    finish(trial);
  }

  @Test
  @Area("interruptions")
  void theSameCommandContinuesAnUpgradeAfterEveryOtherKill(TestCluster trial) throws Exception {
    interruptUpgrades(trial, Step::otherVictims);
  }

  @Test
  @Area("interruptions")
  void theSameCommandContinuesARollbackAfterEveryOtherKill(TestCluster trial) throws Exception {
    interruptRollbacks(trial, Step::otherVictims);
  }

  private static void interruptUpgrades(TestCluster trial, Function<Step, EnumSet<Victim>> victims)
      throws Exception {
    for (Step step : steps(Step::isOfUpgrade)) {
      for (Victim victim : victims.apply(step)) {
        try (Load load = trial.write()) {
          strike(trial, step, victim, List.of("upgrade", "--to", NEXT));
          complete(trial, OLDER + 1, "upgrade", "--to", NEXT);
          trial.nothingLost(load);
        }
        complete(trial, OLDER, "upgrade", "--back", "--accept-data-loss");
      }
    }
  }

  private static void interruptRollbacks(TestCluster trial, Function<Step, EnumSet<Victim>> victims)
      throws Exception {
    for (Step step : steps(not(Step::isOfUpgrade))) {
      for (Victim victim : victims.apply(step)) {
        complete(trial, OLDER + 1, "upgrade", "--to", NEXT);
        strike(trial, step, victim, List.of("upgrade", "--back", "--accept-data-loss"));
        complete(trial, OLDER, "upgrade", "--back", "--accept-data-loss");
      }
    }
  }

  /** Only the standby has the old data, so the cluster has no primary until that member returns. */
  @Test
  @Area("diagnosis")
  void aStandbyThatIsKilledDuringARollbackIsTheFirstProblem(TestCluster trial) throws Exception {
    complete(trial, OLDER + 1, "upgrade", "--to", NEXT);
    Member standby = trial.standby();
    long begin = Files.readString(standby.log()).length();
    CompletableFuture<Outcome> outcome =
        types(trial, List.of("upgrade", "--back", "--accept-data-loss"));
    await(standby.log(), begin, Step.TAKING_OVER.line, outcome);
    standby.kill();

    trial.await(
        "the old primary waits",
        now ->
            now.members().values().stream()
                .noneMatch(row -> row.phaseCode() == PhaseCode.DEMOTING));
    trial.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, standby);
    assertThat(new Operator(trial.cluster(), "arbiter").types("doctor").out())
        .doesNotContain("--accept-data-loss", "disk is mounted");
    standby.start();
    LOG.info("{}", outcome.join());
    assertThat(major(trial)).isEqualTo(OLDER);
  }

  /** Both data members die while the old data is being deleted. None of it may remain. */
  private static void finish(TestCluster trial) throws Exception {
    complete(trial, OLDER + 1, "upgrade", "--to", NEXT);
    Status before = trial.redundant();
    Member primary = trial.primary();
    Member standby = trial.standby();
    CompletableFuture<Outcome> outcome = types(trial, List.of("upgrade", "--finish"));
    trial.await("a majority knows", now -> now.revision() > before.revision());
    standby.kill();
    primary.kill();
    primary.start();
    standby.start();
    LOG.info("{}", outcome.join());
    trial.redundant();
    Outcome again = new Operator(trial.cluster(), "arbiter").types("upgrade", "--finish");
    assertThat(again.status()).as("%s", again).isZero();
    Path former = trial.cluster().folder().resolve(standby.name()).resolve("data.former");
    trial.await("the room is free", now -> !Files.exists(former));
  }

  private static List<Step> steps(Predicate<Step> wanted) {
    return Arrays.stream(Step.values())
        .filter(wanted)
        .filter(step -> step.name().matches(ONLY))
        .toList();
  }

  /** Runs the command, and kills the victim when the step begins. */
  private static void strike(TestCluster trial, Step step, Victim victim, List<String> command)
      throws Exception {
    Member primary = trial.primary();
    Member standby = trial.standby();
    Member acting = step.primary ? primary : standby;
    Member struck = victim.isOfPrimary() ? primary : standby;
    long begin = Files.readString(acting.log()).length();
    CompletableFuture<Outcome> outcome = types(trial, command);
    await(acting.log(), begin, step.line, outcome);
    if (victim.isWhole()) {
      struck.kill();
      struck.start();
    } else {
      trial.await("it has a PostgreSQL", now -> crashes(struck));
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
    long end = System.nanoTime() + LIMIT.toNanos();
    while (!Files.readString(log).substring((int) begin).contains(line)) {
      assertThat(System.nanoTime() - end).as("%s: %s", line, outcome).isNegative();
      Pause.of(LOOK);
    }
  }

  private static void complete(TestCluster trial, int version, String... command)
      throws IOException, InterruptedException {
    trial.redundant();
    if (major(trial) != version) {
      Outcome outcome = new Operator(trial.cluster(), "arbiter").types(command);
      assertThat(outcome.status()).as("%s", outcome).isZero();
      trial.redundant();
      assertThat(major(trial)).isEqualTo(version);
    }
  }

  private static int major(TestCluster trial) {
    Status now = trial.redundant();
    List<Integer> versions =
        Stream.of(now.primary().orElseThrow(), now.inSync().iterator().next())
            .map(name -> now.row(name).orElseThrow().majorVersion())
            .distinct()
            .toList();
    assertThat(versions).as("one version").hasSize(1);
    return versions.getFirst();
  }

  private static CompletableFuture<Outcome> types(TestCluster trial, List<String> command) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return new Operator(trial.cluster(), "arbiter").types(command.toArray(String[]::new));
          } catch (IOException | InterruptedException e) {
            throw new CompletionException(e);
          }
        },
        task -> Thread.ofVirtual().start(task));
  }
}
