package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.TestInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the diagnosis of a fault and its repair while a client writes. A wrong diagnosis fails the
 * test only at its end, so that one run also shows whether the advice works. Each member's output
 * is saved in {@code target/diagnosis}.
 */
final class Drill implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Drill.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(Long.getLong("drill.seconds", 180));
  private static final Duration POLL_INTERVAL = Duration.ofMillis(700);
  private static final Path OUTPUT = Path.of("target/diagnosis");
  private static final Pattern PROBLEM = Pattern.compile("(?m)^\\S.*\\[[A-Z_]+]$");

  private final MemberClient<ClusterStatus> client = MemberClient.forStatus(Duration.ofSeconds(5));
  private final SoftAssertions softly = new SoftAssertions();
  private final ProcessCluster cluster;
  private final Cluster processes;
  private final String name;
  private final Numbers numbers;
  private Map<String, String> firstProblems = Map.of();
  private Map<String, String> doctors = Map.of();
  private List<String> commands = List.of();
  private int step;

  Drill(ProcessCluster cluster, TestInfo test) {
    this.cluster = cluster;
    this.processes = cluster.processes();
    this.name = test.getTestMethod().orElseThrow().getName();
    cluster.awaitRedundant();
    this.numbers = Numbers.write(processes);
    numbers.awaitWrites();
  }

  /**
   * Expects this problem first in the status of every member that answers, and from the doctor.
   *
   * @return the doctor's output
   */
  String expect(ProblemCode code, String advice, Member... affected) {
    expectInStatus(code, advice, affected);
    return expectFromDoctors(List.of(answering().getLast()), code, advice, affected);
  }

  /** Expects this problem first in the status of every member that answers. */
  void expectInStatus(ProblemCode code, String advice, Member... affected) {
    String[] names = Stream.of(affected).map(Member::name).toArray(String[]::new);
    record Answers(Status status, Map<String, List<Finding>> findings) {}
    Supplier<Answers> ask =
        () -> {
          Status now = status();
          return new Answers(
              now,
              now.members().keySet().stream().collect(Collectors.toMap(it -> it, this::findings)));
        };
    Predicate<Answers> isRight =
        now ->
            now.status().allReportFirst(code, names)
                && now.findings().values().stream().allMatch(it -> advises(it, advice));
    Answers last = poll(ask, isRight);
    softly.assertThat(isRight.test(last)).as("%s first in %s", code, last.findings()).isTrue();
  }

  /**
   * Waits until the doctor reports this problem, or no longer does. The status must then agree long
   * before the member's next periodic check.
   */
  void expectStatusToFollowDoctor(ProblemCode code, boolean isReported) {
    String label = "[%s]".formatted(code);
    Await await = new Await(POLL_INTERVAL);
    await.until(
        "the doctor reports %s: %s".formatted(code, isReported),
        TIMEOUT,
        () -> doctor("arbiter").contains(label) == isReported);
    await.until(
        "the status agrees with the doctor",
        Duration.ofSeconds(15),
        () -> findings("arbiter").stream().anyMatch(it -> it.code() == code) == isReported);
  }

  private static boolean advises(List<Finding> findings, String advice) {
    return !findings.isEmpty() && findings.getFirst().remedy().contains(advice);
  }

  /** Returns no findings if the member does not answer. */
  private List<Finding> findings(String member) {
    return client
        .ask(processes.member(member).managementAddress())
        .join()
        .ifReceived()
        .map(ClusterStatus::findings)
        .orElse(List.of());
  }

  /**
   * Expects this problem first from the doctor on every member that answers.
   *
   * @return the output on one of them
   */
  String expectFromDoctor(ProblemCode code, String advice, Member... affected) {
    return expectFromDoctors(answering(), code, advice, affected);
  }

  private String expectFromDoctors(
      List<String> asked, ProblemCode code, String advice, Member... affected) {
    softly.assertThat(commands).as("commands that the test has not run").isEmpty();
    String names = Stream.of(affected).map(Member::name).collect(Collectors.joining("|"));
    String first = "((%s)[,:] ){%d}.*\\[%s]".formatted(names, affected.length, code);
    Predicate<String> isRight = text -> firstProblem(text).matches(first) && text.contains(advice);
    doctors = poll(() -> runDoctors(asked), all -> all.values().stream().allMatch(isRight));
    step++;
    doctors.forEach(
        (member, text) -> {
          save(member, text);
          softly.assertThat(text).as(member).matches(isRight, first + " -> " + advice);
          softly.assertThat(text).as(member).doesNotContain("--accept-data-loss");
        });
    String output = doctors.values().iterator().next();
    softly
        .assertThat(PROBLEM.matcher(output).results().map(MatchResult::group))
        .as("root causes")
        .noneMatch(line -> line.contains("[PORT_UNREACHABLE]"));
    commands = Operator.commandsIn(output);
    return output;
  }

  /** Runs the commands that the doctor has printed, exactly as printed. */
  void runPrintedCommands(String... expected) throws IOException, InterruptedException {
    doctors.forEach(
        (member, text) ->
            softly.assertThat(Operator.commandsIn(text)).as(member).containsExactly(expected));
    new Operator(processes, doctors.keySet().iterator().next()).runs(commands);
    commands = List.of();
  }

  /** Runs the SQL statement that the doctor has printed, exactly as printed. */
  void runPrintedSql(Member server, String pattern) throws SQLException {
    cluster.sql(server, printed(pattern));
  }

  /** Returns the first text in the doctor's output that matches the pattern. */
  String printed(String pattern) {
    String output = doctors.values().iterator().next();
    assertThat(output).containsPattern(pattern);
    return Pattern.compile(pattern).matcher(output).results().findFirst().orElseThrow().group();
  }

  /** Waits until no member reports a problem, and checks that every acknowledged row exists. */
  void expectHealthy() throws InterruptedException, SQLException {
    softly.assertThat(commands).as("commands that the test has not run").isEmpty();
    Predicate<Status> isHealthy =
        now ->
            now.members().size() == processes.members().size()
                && now.firstProblems().values().stream().allMatch("none"::equals);
    Status last = poll(this::status, isHealthy);
    assertThat(isHealthy.test(last)).as("healthy: %s", last.firstProblems()).isTrue();
    cluster.awaitRedundant();
    assertThat(poll(() -> doctor("arbiter"), text -> firstProblem(text).isEmpty()))
        .contains("No problems found");
    numbers.awaitWrites();
    numbers.assertNothingLost();
    try (SqlSession session = SqlSession.of(cluster.primary(), processes.passwordFile())) {
      session.run("drop table numbers");
    }
  }

  /** Stops the client, and fails if a diagnosis was wrong. */
  @Override
  public void close() {
    numbers.stop();
    softly.assertAll();
  }

  private List<String> answering() {
    return List.copyOf(poll(this::status, now -> !now.members().isEmpty()).members().keySet());
  }

  /** A busy member gets more time to answer than {@link Cluster#status} allows. */
  private Status status() {
    Status now =
        Status.ask(
            client,
            processes.members().stream().filter(Member::runs).map(Member::managementAddress));
    if (!now.firstProblems().equals(firstProblems)) {
      firstProblems = now.firstProblems();
      LOG.info("{}: the first problems are {}", name, firstProblems);
    }
    return now;
  }

  private Map<String, String> runDoctors(List<String> asked) {
    Map<String, String> outputs = new TreeMap<>();
    asked.forEach(member -> outputs.put(member, doctor(member)));
    return outputs;
  }

  private String doctor(String member) {
    try {
      return new Operator(processes, member).exec("doctor").out();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  private static String firstProblem(String output) {
    return PROBLEM
        .matcher(output)
        .results()
        .map(MatchResult::group)
        .findFirst()
        .filter(line -> !line.startsWith("Hint for "))
        .orElse("");
  }

  private void save(String member, String doctor) {
    String file = "%s-%d-%s".formatted(name, step, member);
    try {
      Files.createDirectories(OUTPUT);
      Files.writeString(OUTPUT.resolve(file + ".txt"), doctor);
      if (client.ask(processes.member(member).managementAddress()).join()
          instanceof MemberClient.Answer.Received<ClusterStatus> status) {
        Files.writeString(OUTPUT.resolve(file + ".json"), status.text());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the first value that satisfies the condition, or the last one before the timeout. */
  private static <T> T poll(Supplier<T> source, Predicate<T> condition) {
    return new Await(POLL_INTERVAL).poll(TIMEOUT, source::get, condition);
  }
}
