package dev.regent.docker.operations;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.docker.Client;
import dev.regent.docker.Machine;
import dev.regent.docker.MachineCluster;
import dev.regent.docker.Release;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Runs operations on the package with its default settings, and checks the availability too. */
final class MachineMode implements Mode<MachineOperation> {
  private static final String TABLES =
      "create table ledger (id int primary key); grant all on ledger to app";

  private static final Set<String> KEPT_DATA = Set.of("WAL_KEPT", "DATA_SET_ASIDE");
  private static final Pattern KEPT_FOLDER = Pattern.compile("/\\S+\\.kept/[\\w.:+-]*\\w");

  private final Servers.Origin origin;
  private final Optional<Release> release;
  private final Writers writers = new Writers();

  MachineMode(Servers.Origin origin, Optional<Release> release) {
    this.origin = origin;
    this.release = release;
  }

  @Override
  public void start(Consumer<String> journal) {
    journal.accept("origin: " + origin);
    Servers.create(origin, release);
    MachineOperator.eventually(() -> Servers.query(FIRST, TABLES));
    writers.start(FIRST.type("cat /etc/regent/secrets/app").strip());
    MachineOperator operator = new MachineOperator(writers, 0, journal);
    operator.awaitRedundancy();
    awaitSilence(operator);
  }

  @Override
  public Map<String, Runnable> parts(Step<MachineOperation> step, Consumer<String> journal) {
    MachineOperator operator = new MachineOperator(writers, step.seed(), journal);
    Map<String, Runnable> parts = new LinkedHashMap<>();
    parts.put("procedure", () -> step.operation().run(operator));
    parts.put("replication", operator::awaitRedundancy);
    parts.put("ledger", () -> verifyRows(operator));
    parts.put("doctor", () -> awaitSilence(operator));
    parts.put("virtual IP", () -> verifyVirtualAddress(operator));
    parts.put("availability", operator::verifyAvailability);
    parts.put("promotions", operator::verifyPromotions);
    return parts;
  }

  private void verifyRows(MachineOperator operator) {
    Writers.Write write = writers.awaitWrite();
    List<String> problems =
        writers.betweenWrites(
            () ->
                writers.ledger.check(
                    write.server().system(),
                    Ledger.parse(Servers.query(write.member(), "table ledger"))));
    assertThat(problems).isEmpty();
    String rows = "select count(*), sum(id) from ledger where id <= " + write.id();
    MachineOperator.eventually(
        () ->
            assertThat(Servers.query(operator.standby(), rows))
                .as("the standby's rows")
                .isEqualTo(Servers.query(operator.primary(), rows)));
  }

  /** The only work that a step may leave is to delete the data that Regent has set aside. */
  private static void awaitSilence(MachineOperator operator) {
    MachineOperator.eventually(
        () -> {
          List<MachineOperator.Problem> problems = operator.problems(ARBITER);
          problems.stream()
              .filter(each -> KEPT_DATA.contains(each.code()))
              .forEach(each -> deleteKeptData(operator, each));
          assertThat(problems).as("the doctor is silent").isEmpty();
        });
  }

  private static void deleteKeptData(MachineOperator operator, MachineOperator.Problem problem) {
    Machine machine = MachineCluster.named(problem.members().getFirst());
    KEPT_FOLDER
        .matcher(problem.text())
        .results()
        .forEach(folder -> operator.type(machine, "rm -rf " + folder.group()));
  }

  private void verifyVirtualAddress(MachineOperator operator) {
    if (MachineTasks.hasVirtualAddress()) {
      try (Client client = writers.connect(Servers.VIRTUAL_ADDRESS)) {
        assertThat(client.answer("select pg_is_in_recovery()"))
            .as("the virtual IP leads to the primary")
            .contains("f");
      }
      assertThat(operator.standby().type("ip address")).doesNotContain(Servers.VIRTUAL_ADDRESS);
    }
  }

  @Override
  public void keepEvidence(Path log, PrintStream journal) {
    try (PrintStream file = new PrintStream(log.toFile(), StandardCharsets.UTF_8)) {
      for (Machine each : Machine.running(Servers.MEMBERS).toList()) {
        journal.println(each.tryToType("hostname; regent status || true; regent doctor").output());
        file.println(each.tryToType("journalctl --unit=regent --output=short-precise").output());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String replayCommand(String steps) {
    return "./regent test 'MachineOperationsIT#replay' -Doperations.origin=%s -Doperations.replay=%s%s"
        .formatted(origin, steps, release.map(it -> " -Doperations.release=" + it).orElse(""));
  }

  @Override
  public void close() {
    writers.close();
    Machine.removeAll();
  }
}
