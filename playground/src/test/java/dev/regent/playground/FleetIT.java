package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Plan;
import dev.regent.playground.cluster.StateFolder;
import dev.regent.playground.machine.Account;
import dev.regent.playground.machine.PostgresBinaries;
import dev.regent.playground.machine.Signals;
import dev.regent.protocol.FreePorts;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.status.FleetStatus;
import dev.regent.protocol.status.FleetStatus.Line;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Kills the primaries of several clusters that share arbiter processes. Each standby takes over,
 * and nothing is lost. {@code -Dregent.clusters=20} runs that many clusters with one arbiter.
 */
@DisabledIfSystemProperty(named = "regent.playground", matches = "false")
@NeedsPostgres
@Area("reconfiguration")
final class FleetIT {
  private static final Logger LOG = LoggerFactory.getLogger(FleetIT.class);
  private static final int CLUSTERS = Integer.getInteger("regent.clusters", 2);
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** With more clusters than this, the timeouts are extended. */
  private static final int MANY = 4;

  /** Makes an unreachable arbiter lose its vote after two seconds. */
  private static final String IMPATIENT = "%nregent.timing.witness-gone-after = 2s%n".formatted();

  /** A second local address, which simulates another machine. */
  private static final String ELSEWHERE = "127.0.0.9";

  private static final String PATIENT =
      "%nregent.timing {heartbeat-interval = 1s, lease = 5s, probe-interval = 3s, unresponsive-after = 1m}%n"
          .formatted();

  private final StateFolder state = StateFolder.open(Path.of(System.getProperty("java.io.tmpdir")));
  private final List<StateFolder.Claim> claims = new ArrayList<>();
  private final List<Cluster> clusters = new ArrayList<>();
  private final List<Process> processes = new ArrayList<>();

  /**
   * A shared arbiter process.
   *
   * @param page the address of its web UI
   */
  private record Arbiter(Path folder, String page, ProcessBuilder program) {}

  @AfterEach
  void end() {
    processes.forEach(process -> Signals.kill(process.toHandle()));
    clusters.forEach(Cluster::close);
    for (StateFolder.Claim claim : claims) {
      claim.close();
      state.remove(claim.folder());
    }
  }

  private void prepare() throws IOException {
    Account account = Account.choose();
    PostgresBinaries postgres =
        state.withLock(() -> PostgresBinaries.choose(state::embeddedPostgres));
    Plan plan = new Plan("remote_apply", 1, CLUSTERS > MANY ? 1 : 2, account, postgres);
    for (int i = 0; i < CLUSTERS; i++) {
      claims.add(state.create());
    }
    clusters.addAll(
        claims.parallelStream()
            .map(claim -> Cluster.prepare(plan, Path.of("..").toAbsolutePath(), claim.folder()))
            .toList());
    for (Cluster cluster : clusters) {
      ClassArchive.offer(cluster);
      Files.writeString(
          cluster.configuration(),
          CLUSTERS > MANY ? PATIENT : IMPATIENT,
          StandardOpenOption.APPEND);
    }
  }

  private static Path file(Arbiter arbiter, int cluster) {
    return arbiter.folder().resolve("customer-%d.conf".formatted(cluster));
  }

  /** Copies the cluster's configuration into the arbiter's directory. */
  private static void give(Arbiter arbiter, String member, int number, Cluster cluster)
      throws IOException {
    Files.writeString(
        file(arbiter, number),
        Files.readString(cluster.configuration()) + "%nregent.member = %s%n".formatted(member));
  }

  private ProcessBuilder program(Redirect output, String... words) {
    Cluster first = clusters.getFirst();
    List<String> program = new ArrayList<>(first.installation().program("node", List.of("-Xmx1g")));
    program.addAll(List.of(words));
    ProcessBuilder builder =
        new ProcessBuilder(first.plan().account().detachedCommand(program))
            .redirectErrorStream(true)
            .redirectOutput(output)
            .directory(Path.of("/").toFile());
    builder.environment().keySet().retainAll(Set.of("PATH"));
    return builder;
  }

  private Arbiter arbiter(String name) {
    Cluster first = clusters.getFirst();
    Path folder = first.folder().resolve(name);
    first.plan().account().makeFolder(folder);
    String page = "127.0.0.1:" + FreePorts.choose();
    return new Arbiter(
        folder,
        page,
        program(
            Redirect.appendTo(first.folder().resolve("arbiters.log").toFile()),
            "arbiter",
            folder.toString(),
            "--page",
            page));
  }

  private Process start(Arbiter arbiter) throws IOException {
    Process process = arbiter.program().start();
    processes.add(process);
    return process;
  }

  private static Answer<FleetStatus> ask(Arbiter arbiter) {
    MemberClient<FleetStatus> client =
        new MemberClient<>(
            to -> URI.create("http://%s/regent/clusters".formatted(to)).toURL().openConnection(),
            Duration.ofSeconds(10),
            FleetStatus.class);
    return client.ask(arbiter.page()).join();
  }

  private static FleetStatus fleet(Arbiter arbiter) {
    return ask(arbiter) instanceof Answer.Received<FleetStatus> received
        ? received.document()
        : FleetStatus.NOTHING;
  }

  private FleetStatus awaitFleet(Arbiter arbiter, String what, Predicate<FleetStatus> condition)
      throws Exception {
    return await(what, () -> fleet(arbiter), condition);
  }

  private <T> T await(String what, Callable<T> source, Predicate<T> condition) throws Exception {
    T now = new Await(Duration.ofMillis(200)).poll(TIMEOUT, source, condition);
    assertThat(now)
        .as(Files.readString(clusters.getFirst().folder().resolve("arbiters.log")))
        .matches(condition, what);
    return now;
  }

  private static boolean isWell(FleetStatus fleet, int clusters) {
    return fleet.clusters().size() == clusters && well(fleet) == clusters;
  }

  private static long well(FleetStatus fleet) {
    return fleet.clusters().stream()
        .filter(line -> line.primary().isPresent() && line.commits().equals("safe"))
        .count();
  }

  @Test
  void sharedArbitersElectSuccessorsWhenAllPrimariesAreKilledAtOnce() throws Exception {
    prepare();
    Arbiter arbiter = arbiter("arbiters-1");
    start(arbiter);
    for (int i = 0; i < CLUSTERS; i++) {
      give(arbiter, "arbiter", i, clusters.get(i));
    }
    if (CLUSTERS <= MANY) {
      Arbiter second = arbiter("arbiters-2");
      for (int i = 0; i < CLUSTERS; i++) {
        give(second, "arbiter-2", i, clusters.get(i));
      }
      Process process = start(second);
      allStart();
      awaitFleet(arbiter, "all clusters are well", fleet -> isWell(fleet, CLUSTERS));
      allAreShown(arbiter);
      anArbiterIsLost(process);
      allPrimariesAreKilled(arbiter);
      start(second);
      allAreThere();
      comesAndGoes(arbiter);
      allMove(arbiter);
    } else {
      allStart();
      awaitFleet(arbiter, "all clusters are well", fleet -> isWell(fleet, CLUSTERS));
      allPrimariesAreKilled(arbiter);
    }
  }

  private void allStart() {
    for (Cluster cluster : clusters) {
      cluster.dataMembers().forEach(Member::start);
      if (CLUSTERS > MANY) { // Starting all clusters at once would overload the machine.
        cluster.awaitRedundant(TIMEOUT);
      }
    }
    clusters.forEach(cluster -> cluster.awaitRedundant(TIMEOUT));
  }

  /** Checks the terminal output, the web UI and the Prometheus metrics. */
  private void allAreShown(Arbiter arbiter) throws Exception {
    awaitText(() -> statusOfAll(arbiter), "customer-0 ", "customer-1 ", " safe ");
    assertThat(get(arbiter, "")).contains("page/fleet.js");
    assertThat(get(arbiter, "page/fleet.js")).contains("regent/clusters");
    awaitText(
        () -> get(arbiter, "metrics"),
        "regent_cluster_writable{cluster=\"customer-0\"} 1.0",
        "regent_cluster_safe{cluster=\"customer-1\"} 1.0");
  }

  private String statusOfAll(Arbiter arbiter) throws IOException {
    Process status = program(Redirect.PIPE, "status", "--all", arbiter.page()).start();
    processes.add(status);
    return text(status.getInputStream());
  }

  /** Waits for the text, because a primary that answers late is briefly shown as unreachable. */
  private void awaitText(Callable<String> source, String... parts) throws Exception {
    await(String.join(", ", parts), source, text -> Stream.of(parts).allMatch(text::contains));
  }

  private static String get(Arbiter arbiter, String path) throws IOException {
    return text(URI.create("http://%s/%s".formatted(arbiter.page(), path)).toURL().openStream());
  }

  private static String text(InputStream in) throws IOException {
    try (in) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private void awaitVoters(int voters) {
    clusters.forEach(
        cluster ->
            cluster.await(
                voters + " voters", TIMEOUT, status -> status.witnesses().size() == voters));
  }

  /** All clusters keep serving, and soon remove the arbiter from their voters. */
  private void anArbiterIsLost(Process process) {
    awaitVoters(4);
    Signals.kill(process.toHandle());
    awaitVoters(3);
  }

  private void allPrimariesAreKilled(Arbiter arbiter) throws Exception {
    List<Numbers> writers = clusters.stream().map(Numbers::write).toList();
    for (Numbers writer : writers) {
      writer.awaitWrites();
    }
    List<Member> primaries = new ArrayList<>();
    for (Cluster cluster : clusters) {
      primaries.add(cluster.member(cluster.awaitRedundant(TIMEOUT).primary().orElseThrow()));
    }
    primaries.parallelStream().forEach(Member::kill);
    for (Numbers writer : writers) {
      writer.awaitWrites();
    }
    awaitFleet(
        arbiter,
        "every cluster has a primary, and no standby",
        fleet ->
            fleet.clusters().size() == CLUSTERS
                && fleet.clusters().stream()
                    .allMatch(
                        line -> line.primary().isPresent() && !line.commits().equals("safe")));
    List<Long> outages = new ArrayList<>();
    for (Numbers writer : writers) {
      outages.add(writer.assertNothingLost());
    }
    Collections.sort(outages);
    LOG.info(
        "{} primaries were killed at once, nothing is lost; without a write for {} ms (median), {} ms (most)",
        CLUSTERS,
        outages.get(CLUSTERS / 2),
        outages.getLast());
  }

  private void allAreThere() {
    clusters.stream()
        .flatMap(cluster -> cluster.dataMembers().stream())
        .filter(member -> !member.runs())
        .forEach(Member::start);
    clusters.forEach(cluster -> cluster.awaitRedundant(TIMEOUT));
    awaitVoters(4);
  }

  /** Removing one cluster, or adding an invalid file, does not affect the others. */
  private void comesAndGoes(Arbiter arbiter) throws Exception {
    Path first = file(arbiter, 0);
    Files.copy(first, arbiter.folder().resolve("twice.conf"));
    Files.writeString(arbiter.folder().resolve("wrong.conf"), "regent {members = 1}");
    FleetStatus now =
        awaitFleet(
            arbiter,
            "two are refused",
            fleet -> fleet.clusters().size() == CLUSTERS + 2 && well(fleet) == CLUSTERS);
    assertThat(now.clusters())
        .filteredOn(line -> line.primary().isEmpty())
        .extracting(Line::cluster)
        .containsExactly("twice", "wrong");
    assertThat(now.clusters().getFirst().next()).contains("already used by cluster customer-0");

    Files.delete(arbiter.folder().resolve("twice.conf"));
    Files.delete(arbiter.folder().resolve("wrong.conf"));
    Files.delete(first);
    awaitFleet(arbiter, "one is gone", fleet -> isWell(fleet, CLUSTERS - 1));
    give(arbiter, "arbiter", 0, clusters.getFirst());
    awaitFleet(arbiter, "it is back", fleet -> isWell(fleet, CLUSTERS));
  }

  /** Moves all clusters to an arbiter at another address. */
  private void allMove(Arbiter from) throws Exception {
    Arbiter to = arbiter("arbiters-3");
    start(to);
    awaitFleet(
        from,
        "all clusters are well, and the other arbiter runs",
        fleet -> isWell(fleet, CLUSTERS) && ask(to) instanceof Answer.Received<FleetStatus>);
    Process move =
        program(
                Redirect.PIPE,
                "arbiter",
                "move",
                "--all",
                "--folder=" + from.folder(),
                "--to=" + to.folder(),
                "--host=" + ELSEWHERE)
            .start();
    processes.add(move);
    String printed = text(move.getInputStream());

    assertThat(printed.lines())
        .hasSize(CLUSTERS)
        .allMatch(line -> line.contains(" has moved, in "));
    awaitFleet(from, "none is left", fleet -> fleet.clusters().isEmpty());
    awaitFleet(to, "all are well there", fleet -> isWell(fleet, CLUSTERS));
    awaitVoters(4);
  }
}
