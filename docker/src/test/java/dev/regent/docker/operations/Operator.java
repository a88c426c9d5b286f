package dev.regent.docker.operations;

import static dev.regent.docker.Member.ARBITER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.docker.ContainerCluster;
import dev.regent.docker.LoopDisks;
import dev.regent.docker.Member;
import dev.regent.docker.Program;
import dev.regent.testing.Await;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Types the commands of one step, and makes its random choices. */
final class Operator {
  final Deployment deployment;
  final ContainerCluster cluster;
  final SplittableRandom random;

  private final Consumer<String> journal;
  private final Set<String> typed = ConcurrentHashMap.newKeySet();
  private final Set<Remedy> remedies = EnumSet.noneOf(Remedy.class);
  private boolean isFaultDue;

  Operator(Deployment deployment, Step<Operation> step, Consumer<String> journal) {
    this.deployment = deployment;
    this.cluster = deployment.cluster;
    this.random = new SplittableRandom(step.seed());
    this.journal = journal;
    this.isFaultDue = step.isInterrupted();
  }

  <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  Member anyStandby() {
    Member primary = deployment.primary();
    return anyOf(deployment.localMembers().stream().filter(each -> each != primary).toList());
  }

  /** Chooses by role, so that a step does the same in a shortened sequence. */
  Member anyDataMember() {
    return random.nextBoolean() ? deployment.primary() : anyStandby();
  }

  Member anyMember() {
    return random.nextInt(5) == 0 ? ARBITER : anyDataMember();
  }

  void note(String text) {
    journal.accept("  " + text);
  }

  /** Declares problems that this step may leave for the operator, according to the manual. */
  void allow(Remedy... allowed) {
    remedies.addAll(List.of(allowed));
  }

  Set<Remedy> allowedRemedies() {
    return remedies;
  }

  Set<String> typedCommands() {
    return typed;
  }

  /** Runs {@code regent} with these arguments, which must succeed, and returns its output. */
  String regent(Member member, String arguments) {
    return attempt(member, arguments).orFail().output();
  }

  Program.Result attempt(Member member, String arguments) {
    return type(member, arguments, words -> cluster.tryExec(member, words));
  }

  /** Runs a command on a member that is stopped. */
  void offline(Member member, String arguments) {
    type(member, arguments, words -> cluster.oneOff().run(member.toString(), words)).orFail();
  }

  private Program.Result type(
      Member member, String arguments, Function<String[], Program.Result> shell) {
    String[] words = ("regent " + arguments).split(" ", -1);
    typed.add(words[1]);
    note(member + "$ regent " + arguments);
    Program.Result result = shell.apply(words);
    (result.errors() + result.output())
        .lines()
        .filter(line -> !line.matches("|--.*|SET .*|\\d+"))
        .limit(20)
        .forEach(line -> note("  " + line));
    return result;
  }

  /**
   * Runs a long command. If a fault makes it fail, it is repeated once the cluster has recovered.
   */
  void task(Member member, String arguments, Duration usualTime) {
    task(member, arguments, usualTime, () -> false);
  }

  /** Runs a long command that must not be repeated if it has taken effect. */
  void task(Member member, String arguments, Duration usualTime, BooleanSupplier isDone) {
    if (runWithFault(member, arguments, usualTime)) {
      return;
    }
    new Doctor(this).awaitMembers();
    new Outcomes(this).awaitReplication();
    if (!isDone.getAsBoolean()) {
      regent(member, arguments);
    }
  }

  /**
   * Runs a command, with the step's fault if that is still due, and returns whether it has
   * succeeded. Only the fault may make it fail. The command must end soon after the repair.
   */
  boolean runWithFault(Member member, String arguments, Duration usualTime) {
    if (!isFaultDue) {
      regent(member, arguments);
      return true;
    }
    isFaultDue = false;
    allow(Remedy.SLOT_LOST, Remedy.WAL_KEPT);
    Member victim = anyMember();
    Fault fault =
        victim == ARBITER ? Fault.KILL : anyOf(List.of(Fault.KILL, Fault.FREEZE, Fault.ISOLATE));
    Duration delay = Duration.ofMillis(500 + random.nextLong(usualTime.toMillis()));
    Duration length = Duration.ofMillis(random.nextLong(6000));
    CompletableFuture<Program.Result> command = new CompletableFuture<>();
    Runnable start = () -> command.completeAsync(() -> attempt(member, arguments));
    if (deployment.disks.isPresent()) {
      start.run();
      Await.elapse(delay);
      cutPower(deployment.disks.get(), victim, length);
    } else if (arguments.equals("remove " + victim)) {
      // The fault comes first, because the member's container exits during the command.
      fault.during(
          this,
          victim,
          () -> {
            start.run();
            Await.elapse(length);
          });
    } else {
      start.run();
      Await.elapse(delay);
      fault.during(this, victim, () -> Await.elapse(length));
    }
    new Await().until("regent %s ends".formatted(arguments), Deployment.PATIENCE, command::isDone);
    return command.join().succeeded();
  }

  /** Cuts the power of the victim, and of each other member with a probability of one half. */
  private void cutPower(LoopDisks disks, Member victim, Duration length) {
    Member[] victims =
        deployment.members().stream()
            .filter(each -> random.nextBoolean() || each == victim)
            .toArray(Member[]::new);
    note("power cut of " + List.of(victims));
    disks.cutPower(victims);
    Await.elapse(length);
    disks.restorePower(victims);
    note("the power is back, and each canary has lost its contents");
  }

  boolean isFaultDue() {
    return isFaultDue;
  }

  /** Runs a preparation, and keeps the step's fault for a later command. */
  void withoutFault(Runnable preparation) {
    boolean wasDue = isFaultDue;
    isFaultDue = false;
    preparation.run();
    isFaultDue = wasDue;
  }

  /** Runs a command that must be rejected with a reason, and must change nothing. */
  void rejected(Member member, String arguments) {
    List<String> before = state();
    Program.Result result = attempt(member, arguments);
    assertThat(result.status()).as("regent %s is rejected", arguments).isIn(1, 2, 78);
    assertThat(result.errors() + result.output()).isNotBlank().doesNotContain("Exception");
    assertThat(state()).as("the rejected regent %s changes nothing", arguments).isEqualTo(before);
  }

  private List<String> state() {
    String query =
        """
        select pg_postmaster_start_time(), pg_is_in_recovery(), current_setting('work_mem'),
          current_setting('recovery_min_apply_delay'), current_setting('shared_preload_libraries'),
          (select count(*) from pg_settings where pending_restart)""";
    var status = cluster.status();
    return Stream.concat(
            Stream.of("epoch %d, paused %s".formatted(status.epoch(), status.paused())),
            deployment.dataMembers().stream().map(each -> deployment.sql(each, query)))
        .toList();
  }
}
