package dev.regent.docker.operations;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.sql;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.docker.Await;
import dev.regent.docker.Machine;
import dev.regent.docker.Program;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Carries out one step on the machines, and records what its faults explain. */
final class MachineOperator {
  /**
   * The longest outage that needs no explanation. It allows for a failover with the longest lease
   * to which a primary adapts, 5 s.
   */
  private static final Duration MARGIN = Duration.ofSeconds(10);

  /** Some of Regent's checks run once a minute. */
  private static final Duration PATIENCE = Duration.ofSeconds(150);

  private static final ObjectMapper JSON = new ObjectMapper();

  /** A finding of the doctor. */
  record Problem(String code, List<String> members, String text) {}

  final Writers writers;
  final SplittableRandom random;

  private final Consumer<String> journal;
  private final int earlierPromotions;
  private Duration explainedOutage = Duration.ZERO;
  private int explainedPromotions;

  MachineOperator(Writers writers, int seed, Consumer<String> journal) {
    this.writers = writers;
    this.random = new SplittableRandom(seed);
    this.journal = journal;
    writers.awaitWrite();
    this.earlierPromotions = writers.promotions();
    writers.resetOutage();
  }

  /** The member that acknowledges writes, whatever Regent reports. */
  Machine primary() {
    return writers.awaitWrite().member();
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
    } finally {
      repair.run();
    }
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

  void explainOutage(Duration time) {
    explainedOutage = explainedOutage.plus(time);
  }

  /** Runs an action during which no primary is possible. */
  void withoutPrimary(Runnable action) {
    Instant begin = Instant.now();
    explainPromotion();
    action.run();
    explainOutage(Duration.between(begin, Instant.now()));
  }

  void verifyAvailability() {
    writers.awaitWrite();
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
   * @param affected the members that the problem must name
   */
  void awaitFirstProblem(List<Machine> asked, List<Machine> affected, ProblemCode... codes) {
    for (Machine each : asked) {
      eventually(
          () -> {
            List<Problem> problems = problems(each);
            assertThat(problems).as("the problems that %s reports", each.name()).isNotEmpty();
            assertThat(problems.getFirst().code())
                .as("the first of %s on %s", problems, each.name())
                .isIn(Stream.of(codes).map(ProblemCode::name).toList());
            assertThat(problems.getFirst().members())
                .as("the members of the first of %s on %s", problems, each.name())
                .containsAll(affected.stream().map(Machine::name).toList());
          });
    }
    note("the first problem is " + problems(asked.getFirst()).stream().findFirst());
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
          assertThat(sql(primary(), synchronous)).as("synchronous standbys").isEqualTo("1");
          assertThat(problems(ARBITER))
              .map(Problem::code)
              .doesNotContain("MEMBER_UNREACHABLE", "NO_SYNC_STANDBY", "STANDBY_NOT_IN_SYNC");
        });
  }

  /** Repeats assertions until they hold, and otherwise throws their last failure. */
  static void eventually(Runnable assertions) {
    new Await(Duration.ofSeconds(1)).untilAsserted(PATIENCE, assertions);
  }
}
