package dev.regent.docker.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.docker.ContainerCluster;
import dev.regent.docker.Member;
import dev.regent.docker.Output;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs the operations under continuous writes, with WAL limits that are 1/32 of the defaults. That
 * stands for a large database. There is no WAL archive, which would hide a lost slot.
 */
final class BusyMode implements Mode<Operation> {
  private static final String SETTINGS =
      """
      regent.replication.drop-slow-after = 60s
      regent.postgres.settings {
        wal_keep_size = 8MB, min_wal_size = 16MB, max_wal_size = 32MB, max_slot_wal_keep_size = 64MB
      }
      """;

  /** A clone reuses existing data only if there is this much of it. */
  private static final String PADDING =
      """
      create schema padding;
      create table padding.rows with (fillfactor = 10) as
        select repeat('x', 800) from generate_series(1, 300 * 128)""";

  private static final String CLONE_BEGINS = "cloning the data of ";

  private final Deployment deployment;
  private final ComposeMode compose;

  private BusyMode(ContainerCluster cluster) {
    compose = new ComposeMode(cluster, Optional.empty(), false);
    deployment = compose.deployment;
  }

  static Run<Operation> run(ContainerCluster cluster, String name) {
    return new Run<>(() -> new BusyMode(cluster), name);
  }

  @Override
  public void start(Consumer<String> journal) {
    deployment.start(Optional.empty(), false, SETTINGS);
    deployment.sql(deployment.primary(), PADDING);
    deployment.application.startWritingWal();
    parts(new Step<>(Operation.INSPECT, 0, false), journal).values().forEach(Runnable::run);
    assertThat(clones().values()).as("the log shows the first clone").contains(1L);
  }

  @Override
  public Map<String, Runnable> parts(Step<Operation> step, Consumer<String> journal) {
    Map<Member, Long> before = clones();
    Operator operator = new Operator(deployment, step, journal);
    operator.allow(Remedy.SLOT_LOST); // The subscriber's slot has the same small limit.
    Map<String, Runnable> parts = new LinkedHashMap<>();
    parts.put("procedure", () -> step.operation().run(operator));
    parts.putAll(new Outcomes(operator).checks());
    parts.put("clones", () -> expectAtMostOneClone(before));
    return parts;
  }

  private void expectAtMostOneClone(Map<Member, Long> before) {
    clones()
        .forEach(
            (member, count) ->
                assertThat(count - before.getOrDefault(member, 0L))
                    .as("the clones of %s in this step", member)
                    .isLessThanOrEqualTo(1));
  }

  /** Returns how many clones each data member has begun, according to its container's log. */
  private Map<Member, Long> clones() {
    Path file = Output.file("operations", "busy-clones.log");
    deployment.cluster.keepLogs(file);
    List<String> lines;
    try {
      lines = Files.readAllLines(file).stream().filter(it -> it.contains(CLONE_BEGINS)).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Map<Member, Long> clones = new EnumMap<>(Member.class);
    for (Member member : deployment.dataMembers()) {
      clones.put(
          member,
          lines.stream().filter(it -> it.split(" ", 2)[0].contains(member.toString())).count());
    }
    return clones;
  }

  @Override
  public void keepEvidence(Path log, PrintStream journal) {
    compose.keepEvidence(log, journal);
  }

  @Override
  public String replayCommand(String steps) {
    return "./regent test 'BusyOperationsIT#replay' -Doperations.replay=" + steps;
  }

  @Override
  public void close() {
    compose.close();
  }
}
