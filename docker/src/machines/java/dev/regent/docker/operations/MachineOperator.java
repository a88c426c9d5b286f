package dev.regent.docker.operations;

import static dev.regent.docker.MachineCluster.ARBITER;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.docker.Machine;
import dev.regent.docker.MachineCluster;
import dev.regent.docker.Program;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Carries out one step on the machines, and records what its faults explain. */
final class MachineOperator {
  /**
   * The longest outage that needs no explanation. It allows for a failover with the longest lease
   * to which a primary adapts, 5 s.
   */
  private static final Duration MARGIN = Duration.ofSeconds(10);

  /** A step ends at once if an outage exceeds its limit by this much. */
  private static final Duration CLEAR_EXCESS = Duration.ofSeconds(5);

  /** Some of Regent's checks run once a minute. */
  static final Duration PATIENCE = Duration.ofSeconds(150);

  /** The time to report a fault. The slowest check for one reads the repository every 30 s. */
  private static final Duration DIAGNOSIS = Duration.ofSeconds(60);

  /** The time to boot a machine, and to rewind or clone a small database. */
  private static final Duration RECOVERY = Duration.ofSeconds(90);

  private static final Await AWAIT = new Await(Duration.ofMillis(500));
  private static final Set<String> KEPT_DATA = Set.of("WAL_KEPT", "DATA_SET_ASIDE");
  private static final Pattern KEPT_FOLDER = Pattern.compile("/\\S+\\.kept/[\\w.:+-]*\\w");

  private static final ObjectMapper JSON = new ObjectMapper();

  /** A finding of the doctor. */
  record Problem(String code, List<String> members, String text) {}

  final Writers writers;
  final SplittableRandom random;

  private final Consumer<String> journal;
  private final int earlierPromotions;
  private volatile Duration explainedOutage = Duration.ZERO;
  private volatile boolean isPrimaryPossible = true;
  private int explainedPromotions;
  private Predicate<Finding> isExplained = problem -> true;

  MachineOperator(Writers writers, int seed, Consumer<String> journal) {
    this.writers = writers;
    this.random = new SplittableRandom(seed);
    this.journal = journal;
    this.earlierPromotions = writers.promotions();
    writers.resetOutage();
  }

  /** The member that acknowledges writes, whatever Regent reports. */
  Machine primary() {
    return awaitWrite().member();
  }

  Writers.Write awaitWrite() {
    return writers.awaitWrite(PATIENCE, this::abortIfUnavailable);
  }

  Machine standby() {
    return Servers.partnerOf(primary());
  }

  Machine anyDataMember() {
    return random.nextBoolean() ? primary() : standby();
  }

  Machine anyMember() {
    return random.nextInt(4) == 0 ? ARBITER : anyDataMember();
  }

  void note(String text) {
    journal.accept("  " + text);
  }

  /** Runs a script as root, which must succeed. */
  void type(Machine machine, String script) {
    note(machine.name() + "# " + script.lines().findFirst().orElse(""));
    Program.Result result = machine.tryToType(script);
    (result.errors() + result.output()).lines().limit(20).forEach(line -> note("  " + line));
    result.orFail();
  }

  /** Runs an action, and then its repair even if it fails, so that the run can continue. */
  void during(Runnable action, Runnable repair) {
    try {
      action.run();
    } catch (AssertionError | RuntimeException e) {
      note("failed before the repair: " + e);
      noteStatus();
      try {
        repair.run();
      } catch (AssertionError | RuntimeException second) {
        e.addSuppressed(second);
      }
      throw e;
    }
    repair.run();
  }

  private void noteStatus() {
    Servers.atOnce(
        Servers.MEMBERS,
        each -> note(each.tryToType("hostname; timeout 10 regent status").output()));
  }

  /** Allows one more promotion in this step. */
  void explainPromotion() {
    explainedPromotions++;
  }

  /** Allows a promotion if the fault strikes the primary. */
  void explainLossOf(Machine victim) {
    note("the victim is " + victim.name());
    if (victim.equals(primary())) {
      explainPromotion();
    }
  }

  /**
   * Restricts the problems that may stay the first one in the status. This suits a fault that
   * Regent may repair before the doctor can be asked.
   */
  void explainOnlyProblems(Predicate<Finding> explained) {
    isExplained = explained;
  }

  void explainOnlyProblemsOf(Machine victim) {
    explainOnlyProblems(
        it -> it.members().contains(victim.name()) || it.problem().contains(victim.name()));
  }

  void verifyProblems(List<Finding> lasting) {
    assertThat(lasting).as("the status's first problems").allMatch(isExplained, "injected");
  }

  synchronized void explainOutage(Duration time) {
    explainedOutage = explainedOutage.plus(time);
  }

  /** Runs an action during which no primary is possible. */
  void withoutPrimary(Runnable action) {
    Instant begin = Instant.now();
    explainPromotion();
    isPrimaryPossible = false;
    action.run();
    explainOutage(Duration.between(begin, Instant.now()));
    isPrimaryPossible = true;
  }

  /** Throws no {@link AssertionError}, because a wait would ignore that and try again. */
  private void abortIfUnavailable() {
    Duration outage = writers.longestOutage();
    Duration limit = explainedOutage.plus(MARGIN);
    if (isPrimaryPossible && outage.compareTo(limit.plus(CLEAR_EXCESS)) > 0) {
      throw new IllegalStateException(
          "no new session could commit for %d s, but the limit is %d s"
              .formatted(outage.toSeconds(), limit.toSeconds()));
    }
  }

  void verifyAvailability() {
    awaitWrite();
    Duration outage = writers.longestOutage();
    note("the longest outage was %d ms".formatted(outage.toMillis()));
    assertThat(outage)
        .as("the longest time in which no new session could commit")
        .isLessThan(explainedOutage.plus(MARGIN));
  }

  void verifyPromotions() {
    assertThat(writers.promotions() - earlierPromotions)
        .as("the promotions, each of which needs a cause")
        .isLessThanOrEqualTo(explainedPromotions);
  }

  /**
   * Waits until the doctor on each of these members reports one of these problems first.
   *
   * @param affected the members that the problems of that kind must name; empty for any
   */
  void awaitFirstProblem(List<Machine> asked, List<Machine> affected, ProblemCode... codes) {
    Servers.atOnce(asked, each -> within(DIAGNOSIS, () -> assertFirst(each, affected, codes)));
  }

  /** The doctor lists two silent members separately if their errors differ. */
  private void assertFirst(Machine asked, List<Machine> affected, ProblemCode... codes) {
    List<Problem> problems = problemsAfterCleanup(asked);
    assertThat(problems).as("the problems that %s reports", asked.name()).isNotEmpty();
    Problem first = problems.getFirst();
    assertThat(first.code())
        .as("the first of %s on %s", problems, asked.name())
        .isIn(Stream.of(codes).map(ProblemCode::name).toList());
    if (!affected.isEmpty()) {
      assertThat(problems.stream().filter(it -> it.code().equals(first.code())))
          .as("the members of %s in %s on %s", first.code(), problems, asked.name())
          .flatMap(Problem::members)
          .hasSameElementsAs(affected.stream().map(Machine::name).toList());
    }
    note("the first problem on %s is %s".formatted(asked.name(), first));
  }

  void awaitSilence() {
    within(
        PATIENCE,
        () -> assertThat(problemsAfterCleanup(ARBITER)).as("the doctor is silent").isEmpty());
  }

  /** The only work that a fault may leave is to delete the data that Regent has set aside. */
  private List<Problem> problemsAfterCleanup(Machine asked) {
    List<Problem> problems = problems(asked);
    for (Problem each : problems) {
      if (KEPT_DATA.contains(each.code())) {
        Machine machine = MachineCluster.named(each.members().getFirst());
        KEPT_FOLDER
            .matcher(each.text())
            .results()
            .forEach(folder -> type(machine, "rm -rf " + folder.group()));
      }
    }
    return problems;
  }

  List<Problem> problems(Machine asked) {
    Program.Result result = asked.tryToType("regent doctor --json");
    List<Problem> problems = new ArrayList<>();
    try {
      JsonNode report = JSON.readTree(result.output());
      assertThat(report.has("findings")).as("the doctor answers: %s", result).isTrue();
      for (JsonNode each : report.path("findings")) {
        problems.add(
            new Problem(
                each.path("code").asText(),
                each.path("members").valueStream().map(JsonNode::asText).toList(),
                each.path("problem").asText()));
      }
    } catch (JsonProcessingException e) {
      throw new AssertionError("the doctor prints no JSON: " + result, e);
    }
    return problems;
  }

  /** Waits until the standby is synchronous, and every member knows that it can take over. */
  void awaitRedundancy() {
    String synchronous =
        "select count(*) from pg_stat_replication where state = 'streaming' and sync_state <> 'async'";
    eventually(
        () -> {
          assertNoMemberIsMissing(); // This costs the members much less than the query.
          assertThat(primary().sql(synchronous)).as("synchronous standbys").isEqualTo("1");
          assertNoMemberIsMissing();
        });
  }

  private static void assertNoMemberIsMissing() {
    assertThat(
            StatusWatch.problems()
                .orElseThrow(() -> new AssertionError("the arbiter does not answer")))
        .map(Finding::code)
        .doesNotContain(
            ProblemCode.MEMBER_UNREACHABLE,
            ProblemCode.NO_SYNC_STANDBY,
            ProblemCode.STANDBY_NOT_IN_SYNC);
  }

  /** Repeats assertions until the cluster must have recovered. */
  void eventually(Runnable assertions) {
    within(RECOVERY, assertions);
  }

  /** Repeats assertions until they hold, unless the clients' outage becomes too long. */
  void within(Duration limit, Runnable assertions) {
    AWAIT.untilAsserted(
        limit,
        () -> {
          abortIfUnavailable();
          assertions.run();
        });
  }

  /** Lets a fault last until this time. */
  void waitUntil(Instant end) {
    within(PATIENCE, () -> assertThat(Instant.now()).isAfter(end));
  }
}
