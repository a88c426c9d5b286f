package dev.regent.node.addon.setup.task;

import dev.regent.node.addon.setup.bundle.BackupRepository;
import dev.regent.node.addon.setup.bundle.ClusterConfiguration;
import dev.regent.node.addon.setup.bundle.ClusterFolder;
import dev.regent.node.addon.setup.bundle.ListedMember;
import dev.regent.node.addon.setup.bundle.MemberFiles;
import dev.regent.node.addon.setup.bundle.Ports;
import dev.regent.node.addon.setup.debian.Lockouts;
import dev.regent.node.addon.setup.debian.Parameters;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.Subdirectory;
import dev.regent.node.addon.setup.host.SupervisorGuard;
import dev.regent.node.addon.setup.patroni.Equivalents;
import dev.regent.node.addon.setup.patroni.Guide;
import dev.regent.node.addon.setup.patroni.Obstacles;
import dev.regent.node.addon.setup.patroni.PatroniAgent;
import dev.regent.node.addon.setup.patroni.PatroniCluster;
import dev.regent.node.addon.setup.patroni.PatroniServer;
import dev.regent.node.postgres.supervisors.Supervisor;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.PostgresSettings.Certificate;
import dev.regent.node.settings.SettingsException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks a running Patroni cluster from its leader, prints what the migration will do, and creates
 * the bundles. It changes neither Patroni nor PostgreSQL.
 */
public final class FromPatroni {
  private final Host host;
  private final PatroniCluster cluster;
  private final PatroniServer server;
  private final Supervisor patroni;
  private final CreateCluster create;
  private final List<String> obstacles = new ArrayList<>();

  /**
   * Reads the Patroni of this machine.
   *
   * @param options the operator's options. PostgreSQL's port only chooses among several instances
   * @param isNamed whether the operator has named the cluster; otherwise it is Patroni's scope
   */
  public FromPatroni(CreateCluster options, boolean isNamed) throws IOException {
    host = options.host();
    Ports ports = options.ports();
    patroni = find(ports.postgres());
    PatroniAgent agent = PatroniAgent.of(host, patroni);
    cluster = agent.view(host);
    server = PatroniServer.of(host, agent, cluster, List.of());
    create =
        options.with(
            isNamed ? options.cluster() : new Equivalents(cluster).clusterName(),
            new Ports(ports.protocol(), ports.gossip(), ports.http(), cluster.port()));
  }

  private Supervisor find(int port) {
    List<Supervisor> running = new SupervisorGuard(host).runningPatronis();
    return running.stream()
        .filter(it -> running.size() == 1 || it.ports().contains(port))
        .findFirst()
        .orElseThrow(
            () ->
                new SetupException(
                    "no Patroni is running for port %d: run this command on Patroni's leader, and"
                        + " give another port with --ports",
                    port));
  }

  /**
   * Checks the cluster, and creates the bundles unless this is a dry run.
   *
   * @param requested the members. Without a data member, Patroni's members are added
   */
  public void run(List<ListedMember> requested, boolean acceptChanges, boolean dryRun)
      throws IOException {
    Equivalents equivalents = new Equivalents(cluster);
    List<ListedMember> members =
        requested.stream().anyMatch(ListedMember::isData)
            ? requested
            : Stream.concat(equivalents.members().stream(), requested.stream()).toList();
    List<ListedMember> data = members.stream().filter(ListedMember::isData).toList();
    Obstacles checks = new Obstacles(server.agent(), cluster, data, host.network());
    obstacles.addAll(checks.ofCluster());
    checkMachine(members, acceptChanges);

    Map<String, String> secrets = new TreeMap<>(MemberFiles.contents(folder().secrets()));
    secrets.putAll(equivalents.secrets());
    secrets.putAll(new BackupRepository(create.repository()).keys(host.environment()));
    Lockouts lockouts = new Lockouts(host, server);
    Optional<Certificate> certificate = create.chooseCertificate(lockouts);
    Parameters parameters =
        new Parameters(host, server, create.repository().isEmpty(), equivalents.restoreCommand());
    Guide guide = new Guide(host, server, checks, parameters);
    List<String> changes = new ArrayList<>(guide.losses());
    new Subdirectory(host, server.data()).effect().ifPresent(changes::add);
    changes.addAll(lockouts.find(secrets, certificate));
    String configuration = configuration(members, certificate, guide);

    guide.printEquivalents(create.cluster(), members, create.ports());
    guide.print("Effects on clients, which you must fix or accept with --accept-changes:", changes);
    guide.printReturn();
    if (!changes.isEmpty() && !acceptChanges) {
      obstacles.add("the effects on clients above have not been accepted");
    }
    boolean exists = folder().hasAuthority();
    if (exists) {
      requireSameBundles(configuration, secrets);
    } else if (members.size() >= 3) {
      Map<String, List<String>> origin =
          Map.of(
              MemberFiles.SYSTEM_ID,
              List.of(cluster.systemId()),
              MemberFiles.PATRONI_SLOTS,
              cluster.members().stream().map(PatroniCluster.Node::slot).toList());
      collect(
          () ->
              create.pack(members, configuration, secrets, origin, !dryRun && obstacles.isEmpty()));
    }
    if (!obstacles.isEmpty()) {
      throw new SetupException(
          "the cluster cannot be migrated yet. %s\n  %s",
          Host.UNCHANGED, String.join("\n  ", obstacles));
    }
    if (dryRun || exists) {
      host.say("The cluster can be migrated. %s", Host.UNCHANGED);
    }
    create.adviseOnLease();
    if (!dryRun) {
      guide.printSteps(folder(), members, acceptChanges);
    }
  }

  private String configuration(
      List<ListedMember> members, Optional<Certificate> certificate, Guide guide)
      throws IOException {
    String text = create.render(members, server.programs().toString(), certificate, "");
    for (ListedMember member : members) {
      text = text.replace(member.entry(create.ports()), guide.entry(member, create.ports()));
    }
    return ClusterConfiguration.withSettings(text, guide.settings());
  }

  private void checkMachine(List<ListedMember> members, boolean acceptChanges) throws IOException {
    if (members.size() < 3) {
      obstacles.add(
          "a cluster needs three members: add --arbiter NAME=HOST, such as a machine of the DCS");
    }
    MachineChecks checks = new MachineChecks(host, create.ports());
    List<String> hosts = members.stream().map(ListedMember::host).toList();
    collect(checks::ofFence);
    collect(() -> checks.ofLogin(server));
    if (cluster.isLeader()) {
      collect(() -> checks.ofNode(hosts.getFirst(), hosts));
    }
    collect(
        () -> SupervisorChecks.ofPort(host, cluster.port()).requireOnly(patroni, acceptChanges));
  }

  private void requireSameBundles(String configuration, Map<String, String> secrets)
      throws IOException {
    if (!folder().isComplete()
        || !Files.readString(folder().path().resolve(ClusterConfiguration.FILE))
            .equals(configuration)
        || !MemberFiles.contents(folder().secrets()).equals(secrets)) {
      obstacles.add(
          "%s has bundles with other members or settings: move it away".formatted(folder().path()));
    }
  }

  /** Runs a check that would stop setup, so that the operator sees all obstacles at once. */
  private void collect(Rollback.Step check) throws IOException {
    try {
      check.run();
    } catch (SetupException | SettingsException e) {
      obstacles.add(Failures.describe(e));
    }
  }

  private ClusterFolder folder() {
    return ClusterFolder.of(host);
  }
}
