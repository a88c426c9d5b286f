package dev.regent.node.addon.setup.task;

import dev.regent.node.addon.setup.bundle.MemberFiles;
import dev.regent.node.addon.setup.bundle.Ports;
import dev.regent.node.addon.setup.debian.TakenCluster;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.Subdirectory;
import dev.regent.node.addon.setup.host.Units;
import dev.regent.node.addon.setup.patroni.PatroniServer;
import dev.regent.node.addon.setup.patroni.Release;
import dev.regent.node.addon.setup.patroni.ReturnChecks;
import dev.regent.node.addon.setup.patroni.Takeover;
import dev.regent.node.addresses.PathProbe;
import dev.regent.node.disk.Durable;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.messages.SettingValue;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Ends this machine's membership and hands its server back to Patroni, during or after a migration.
 * The server's role is recorded before the node stops, so an interrupted return can be repeated.
 *
 * @param acceptChanges whether the operator accepts that a moved database gets its old path back
 */
public record ToPatroni(Host host, boolean acceptChanges) {
  private static final String ABSENCE = "timing.witness-gone-after";
  private static final Duration SHORT_ABSENCE = Duration.ofSeconds(10);
  private static final Duration WITHDRAWAL = Duration.ofMinutes(2);

  /**
   * Implements {@code regent setup --undo}. It returns to Patroni only from an unfinished
   * migration, because Patroni may no longer exist afterwards.
   */
  public void undo(Ports ports) throws IOException {
    Optional<PatroniServer> server = PatroniServer.recorded(host);
    if (server.isPresent()
        && (!MemberFiles.areInstalled(host)
            || new Undo(host).isJoinUnfinished()
            || !isAdopted(server.get()))) {
      run(ports);
    } else {
      new Undo(host).run(ports);
    }
  }

  public void run(Ports ports) throws IOException {
    Optional<PatroniServer> recorded = PatroniServer.recorded(host);
    if (recorded.isEmpty()) {
      leaveWithoutPatroni(ports);
      return;
    }
    PatroniServer server = recorded.get();
    ReturnChecks checks = new ReturnChecks(server.agent(), server.agent().view(host));
    Undo undo = new Undo(host);
    if (new Units(host).isActive(server.agent().unit()) && !server.hasBeenAdopted()) {
      // Patroni runs already, or still, and may have changed the server's role.
      server = server.asPrimary(server.primary() && checks.ofLeader(true).isEmpty());
    } else if (MemberFiles.areInstalled(host)
        && (isAdopted(server) || !stopBeforeAdoption(server, checks))) {
      server = prepare(server, checks);
      // The recorded role counts only once the node is stopping and can no longer start.
      new Units(host).control("stop", "--no-block", Units.MEMBER);
      server.record(host);
      undo.retireConfiguration();
    } else {
      require(checks.ofLeader(server.primary()));
    }
    undo.stop(ports);
    new Takeover(host, server, ports.postgres()).stopRecovery();
    new Subdirectory(host, server.data()).leave();
    new Release(host, server).clean(undo.formerData());
    Optional<TakenCluster> cluster = TakenCluster.find(host);
    if (cluster.isPresent()) {
      cluster.get().reveal();
    }
    server.agent().start(host, server.primary());
    setVotesAside();
    PatroniServer.forget(host);
    host.say(
        "Patroni runs this server as %s. When every member has returned, run: %s",
        server.primary() ? "its leader" : "a replica", server.agent().control("resume"));
  }

  /** Whether the adoption is complete. The database may have been moved since. */
  private boolean isAdopted(PatroniServer server) {
    return server.hasBeenAdopted()
        || !host.path(settings().postgres().dataDirectory()).equals(server.directory());
  }

  /** Stops the node, and returns false if it has completed the adoption just before. */
  private boolean stopBeforeAdoption(PatroniServer server, ReturnChecks checks) throws IOException {
    require(checks.ofLeader(server.primary()));
    new Units(host).control("stop", Units.MEMBER);
    if (server.hasBeenAdopted()) {
      new Units(host).control("start", Units.MEMBER);
      return false;
    }
    return true;
  }

  /** Checks a member whose database may have changed under Regent, and finds its role. */
  private PatroniServer prepare(PatroniServer server, ReturnChecks checks) throws IOException {
    NodeSettings settings = settings();
    Optional<ClusterStatus> status = status(settings);
    boolean primary = status.filter(ToPatroni::isPrimary).isPresent();
    List<String> obstacles = new ArrayList<>(checks.ofLeader(primary));
    if (!primary && !obstacles.isEmpty()) {
      obstacles.add(
          "if this member is the primary, run systemctl start regent, and wait until it serves");
    }
    obstacles.addAll(
        checks.ofDatabase(
            host.path(settings.postgres().dataDirectory()),
            MemberFiles.contents(host.path(settings.postgres().secrets()))));
    new Subdirectory(host, server.data())
        .effectOfLeaving()
        .filter(it -> !acceptChanges)
        .ifPresent(effect -> obstacles.add(effect + ". To accept that, add --accept-changes"));
    Release release = new Release(host, server);
    if (primary) {
      obstacles.addAll(ReturnChecks.ofMajority(status.orElseThrow(), this::runsNoNode));
      obstacles.addAll(release.checkSlots(checks, settings.postgres().port()));
    }
    require(obstacles);
    if (primary) {
      pauseWithoutRivals(settings);
      release.reserveWal(settings.postgres().port());
      host.say("Stopping the node and its PostgreSQL, which disconnects the clients.");
    }
    return server.asPrimary(primary);
  }

  /**
   * A member that runs no node may be only stopped, so it must lose its vote before it can start.
   */
  private void pauseWithoutRivals(NodeSettings settings) throws IOException {
    if (status(settings).filter(it -> isIrreplaceable(it) || it.isPaused()).isPresent()) {
      pause(settings);
      return;
    }
    String[] reset =
        clusterValue(ABSENCE)
            .map(value -> new String[] {"regent", "config", "set", ABSENCE, value})
            .orElse(new String[] {"regent", "config", "unset", ABSENCE});
    host.say(
        "Withdrawing the votes of the members that do not run. If you interrupt this and stay with Regent, run: %s",
        String.join(" ", reset));
    long millis = Math.max(settings.timing().lease().toMillis(), SHORT_ABSENCE.toMillis());
    host.programs().run("regent", "config", "set", ABSENCE, millis + "ms").orFail();
    try {
      var unused = host.network().await(WITHDRAWAL, () -> isIrreplaceable(settings));
      pause(settings);
    } finally {
      if (!host.programs().run(reset).succeeded()) {
        host.say("This command has failed: %s", String.join(" ", reset));
      }
    }
  }

  /** Returns the value that the operator has given this key with {@code regent config set}. */
  private Optional<String> clusterValue(String key) throws IOException {
    String json = host.programs().run("regent", "config", "show", key, "--json").orFail().text();
    return PlainJson.mapper()
        .readTree(json)
        .path("settings")
        .valueStream()
        .filter(it -> it.path("source").asText().equals(SettingValue.CLUSTER))
        .map(it -> it.path("value").asText())
        .findFirst();
  }

  /** In maintenance mode, the primary does not hand over when it stops, and the voters stay. */
  private void pause(NodeSettings settings) throws IOException {
    host.programs().run("regent", "pause").orFail();
    if (status(settings)
        .filter(ToPatroni::isIrreplaceable)
        .filter(ClusterStatus::isPaused)
        .isEmpty()) {
      throw new SetupException(
          "another member is the primary, or could be elected: run regent resume, check regent status, and repeat this command");
    }
  }

  private boolean isIrreplaceable(NodeSettings settings) throws IOException {
    return status(settings).filter(ToPatroni::isIrreplaceable).isPresent();
  }

  /** Whether the answering member is the primary, and all other voters together are no majority. */
  private static boolean isIrreplaceable(ClusterStatus status) {
    return isPrimary(status) && ReturnChecks.ofMajority(status, row -> false).isEmpty();
  }

  /** Whether the member's machine refuses connections to its management port. */
  private boolean runsNoNode(MemberRow row) {
    return host.network().probe(row.host(), row.managementPort()) == PathProbe.Port.REFUSED;
  }

  private static boolean isPrimary(ClusterStatus status) {
    return status.recordedPrimary().equals(status.answeredBy())
        && status
            .servingPrimary()
            .filter(it -> it.member().equals(status.answeredBy()))
            .isPresent();
  }

  private Optional<ClusterStatus> status(NodeSettings settings) throws IOException {
    if (!new Units(host).isActive(Units.MEMBER)) {
      return Optional.empty();
    }
    String json = host.programs().run("regent", "status", "--json").text();
    return json.startsWith("{")
        ? Optional.ofNullable(PlainJson.read(PlainJson.mapper(), json, ClusterStatus.class))
            .filter(status -> status.answeredBy().equals(settings.me().name().name()))
        : Optional.empty();
  }

  /** An arbiter, or a member that was added later or has not reached Patroni, only leaves. */
  private void leaveWithoutPatroni(Ports ports) throws IOException {
    if (MemberFiles.areInstalled(host)
        && status(settings()).filter(ToPatroni::isPrimary).isPresent()) {
      throw new SetupException(
          "Patroni has never run this primary: switch over to a member that it has run");
    }
    new Undo(host).run(ports);
    setVotesAside();
  }

  /** The next migration creates a new cluster, which must not find the votes of this one. */
  private void setVotesAside() throws IOException {
    Path witness = host.path(Host.STATE).resolve("witness");
    if (Files.exists(witness)) {
      Durable.rename(witness, witness.resolveSibling("witness." + Instant.now().getEpochSecond()));
    }
  }

  private NodeSettings settings() {
    return MemberFiles.installed(host).settings();
  }

  private static void require(List<String> obstacles) {
    if (!obstacles.isEmpty()) {
      throw new SetupException(
          "this server cannot return to Patroni yet:\n  %s", String.join("\n  ", obstacles));
    }
  }
}
