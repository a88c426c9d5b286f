package dev.regent.docker.operations;

import dev.regent.docker.ContainerCluster;
import dev.regent.docker.Member;
import dev.regent.docker.Release;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs the operations on the containers of {@code docker-compose.yml}. */
final class ComposeMode implements Mode<Operation> {
  final Deployment deployment;
  private final Optional<Release> release;
  private final boolean hasPowerCuts;

  ComposeMode(ContainerCluster cluster, Optional<Release> release, boolean hasPowerCuts) {
    this.deployment = new Deployment(cluster);
    this.release = release;
    this.hasPowerCuts = hasPowerCuts;
  }

  /** Returns a run on a cluster that this release creates, or else the checkout. */
  static Run<Operation> run(ContainerCluster cluster, Optional<Release> release, String name) {
    return new Run<>(() -> new ComposeMode(cluster, release, false), name);
  }

  /** Returns a run in which every fault during a command is a power cut. */
  static Run<Operation> withPowerCuts(ContainerCluster cluster, String name) {
    return new Run<>(() -> new ComposeMode(cluster, Optional.empty(), true), name);
  }

  @Override
  public void start(Consumer<String> journal) {
    deployment.start(release, hasPowerCuts, release.isPresent() ? "" : Repositories.SETTINGS);
    Operator first = new Operator(deployment, new Step<>(Operation.INSPECT, 0, false), journal);
    if (release.isEmpty()) {
      Backups.awaitFirstBackup(first);
      Repositories.awaitSecond(first);
    }
    new Outcomes(first).checks().values().forEach(Runnable::run);
  }

  @Override
  public Map<String, Runnable> parts(Step<Operation> step, Consumer<String> journal) {
    Operator operator = new Operator(deployment, step, journal);
    Map<String, Runnable> parts = new LinkedHashMap<>();
    parts.put("procedure", () -> step.operation().run(operator));
    parts.putAll(new Outcomes(operator).checks());
    return parts;
  }

  @Override
  public void finish(Consumer<String> journal) {
    if (!deployment.runsFormerRelease) {
      Repositories.verifyClaims(
          new Operator(deployment, new Step<>(Operation.INSPECT, 0, false), journal));
    }
  }

  @Override
  public void keepEvidence(Path log, PrintStream journal) {
    ContainerCluster cluster = deployment.cluster;
    cluster.keepLogs(log);
    for (String command : List.of("status", "doctor")) {
      journal.println(cluster.tryExec(Member.ARBITER, "regent", command).output());
    }
    for (Member member : deployment.dataMembers()) {
      String script =
          "hostname; find . -type d -name global; psql -h /run/postgresql -XAU postgres -c 'table pg_replication_slots'";
      journal.println(cluster.tryExec(member, "sh", "-c", script).output());
    }
  }

  @Override
  public String replayCommand(String steps) {
    return "./regent test '%s#replay' -Doperations.replay="
            .formatted(hasPowerCuts ? "PowerCutsIT" : "LongOperationsIT")
        + steps
        + release.map(it -> " -Doperations.release=" + it).orElse("");
  }

  @Override
  public void close() {
    deployment.close();
  }
}
