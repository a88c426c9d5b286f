package dev.regent.docker.operations;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.WEB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.docker.Client;
import dev.regent.docker.Machine;
import dev.regent.docker.Release;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs operations on the package with its default settings, and checks the availability too. */
final class MachineMode implements Mode<MachineOperation> {
  private static final String TABLES =
      "create table ledger (id int primary key); grant all on ledger to app";

  private static final String EVIDENCE =
      """
      ip address; nft list ruleset || true; df -h /; ps -ef || true
      journalctl --output=short-iso-precise --no-pager
      tail --lines=20000 /var/log/postgresql/*.log""";

  private final Servers.Origin origin;
  private final Optional<Release> release;
  private final Writers writers = new Writers();
  private final StatusWatch watch = new StatusWatch();

  MachineMode(Servers.Origin origin, Optional<Release> release) {
    this.origin = origin;
    this.release = release;
  }

  @Override
  public void start(Consumer<String> journal) {
    journal.accept("origin: " + origin);
    Servers.create(origin, release);
    Servers.retry(() -> Servers.query(FIRST, TABLES));
    writers.start(FIRST.type("cat /etc/regent/secrets/app").strip(), journal);
    watch.start(journal);
    awaitHealth(journal);
    if (origin != Servers.Origin.PATRONI) {
      // A fault during the first restore test would be reported until its repetition in 10 min.
      Servers.retry(() -> assertThat(ARBITER.type("regent status")).contains("last verified"));
    }
  }

  private void awaitHealth(Consumer<String> journal) {
    MachineOperator operator = new MachineOperator(writers, 0, journal);
    operator.withoutPrimary(
        () -> {
          operator.awaitRedundancy();
          operator.awaitSilence();
        });
  }

  /** A reboot ends dead connections, and replaces deleted shared memory. */
  @Override
  public boolean recover(Consumer<String> journal) {
    Servers.atOnce(Servers.MEMBERS, each -> each.tryToType("timeout 30 systemctl start regent"));
    try {
      writers.awaitWrite(Duration.ofSeconds(10), () -> {});
    } catch (AssertionError e) {
      journal.accept("  rebooting all members");
      Servers.powerCycle();
    }
    try {
      awaitHealth(journal);
      return true;
    } catch (AssertionError e) {
      journal.accept("  the cluster has not recovered: " + e);
      return false;
    }
  }

  @Override
  public Map<String, Runnable> parts(Step<MachineOperation> step, Consumer<String> journal) {
    MachineOperator operator = new MachineOperator(writers, step.seed(), journal);
    var unused = watch.takeLasting();
    Map<String, Runnable> parts = new LinkedHashMap<>();
    parts.put("procedure", () -> step.operation().run(operator));
    parts.put("replication", operator::awaitRedundancy);
    parts.put("ledger", () -> verifyRows(operator));
    parts.put("doctor", operator::awaitSilence);
    parts.put("virtual IP", () -> verifyVirtualAddress(operator));
    parts.put("availability", operator::verifyAvailability);
    parts.put("promotions", operator::verifyPromotions);
    parts.put("status", () -> operator.verifyProblems(watch.takeLasting()));
    return parts;
  }

  private void verifyRows(MachineOperator operator) {
    Writers.Write write = operator.awaitWrite();
    List<String> problems =
        writers.betweenWrites(
            () ->
                writers.ledger.check(
                    write.server().system(),
                    Ledger.parse(Servers.query(write.member(), "table ledger"))));
    assertThat(problems).isEmpty();
    String rows = "select count(*), sum(id) from ledger where id <= " + write.id();
    operator.eventually(
        () ->
            assertThat(Servers.query(operator.standby(), rows))
                .as("the standby's rows")
                .isEqualTo(Servers.query(operator.primary(), rows)));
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
    Servers.atOnce(
        Servers.MEMBERS,
        each ->
            journal.println(
                each.tryToType("hostname; regent status || true; regent doctor").output()));
    try {
      for (Machine each : Stream.concat(Servers.MEMBERS.stream(), Stream.of(WEB)).toList()) {
        Files.writeString(
            Path.of(log.toString().replaceFirst("log$", each.name() + ".log")),
            each.tryToType(EVIDENCE).output());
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
    watch.close();
    Machine.removeAll();
  }
}
