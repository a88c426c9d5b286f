package dev.regent.node.addon.setup.task;

import dev.regent.node.addon.setup.bundle.ListedMember;
import dev.regent.node.addon.setup.bundle.MemberFiles;
import dev.regent.node.addon.setup.bundle.Ports;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.Network;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.Units;
import dev.regent.node.addon.setup.patroni.Obstacles;
import dev.regent.node.addon.setup.patroni.PatroniAgent;
import dev.regent.node.addon.setup.patroni.PatroniCluster;
import dev.regent.node.addon.setup.patroni.PatroniServer;
import dev.regent.node.addon.setup.patroni.Takeover;
import dev.regent.node.postgres.supervisors.Supervisor;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.text.PlainJson;
import dev.regent.protocol.values.Member;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The parts of a join that differ if Patroni runs the member's server. */
record PatroniJoin(Host host, MemberFiles files, NodeSettings settings) {
  /** Returns Patroni's server if it may be taken over now, and throws otherwise. */
  PatroniServer check(Supervisor patroni) throws IOException {
    PatroniAgent agent = PatroniAgent.of(host, patroni);
    PatroniCluster cluster = agent.view(host);
    if (!files.adoptedSystemIds().contains(cluster.systemId())) {
      throw new SetupException("%s", patroni.conflict());
    }
    List<ListedMember> data =
        data().stream()
            .map(it -> new ListedMember(ListedMember.DATA, it.name().name(), it.host()))
            .toList();
    boolean isFounder = settings.founder().equals(settings.me());
    List<String> obstacles =
        new ArrayList<>(new Obstacles(agent, cluster, data, host.network()).ofJoin(isFounder));
    for (Member other : settings.members()) {
      if (isFounder && !other.equals(settings.me()) && knowsCluster(other)) {
        obstacles.add(
            ("%s has the votes of an earlier attempt: run regent setup --to-patroni on every other"
                    + " member, and join them again")
                .formatted(other.name()));
      }
    }
    if (!obstacles.isEmpty()) {
      throw new SetupException(
          "Patroni keeps running, because its server cannot be taken over yet:\n  %s",
          String.join("\n  ", obstacles));
    }
    PatroniServer server = PatroniServer.of(host, agent, cluster, files.patroniSlots());
    MachineChecks checks = new MachineChecks(host, Ports.of(settings.me()));
    checks.ofFence();
    checks.ofLogin(server);
    return server;
  }

  /** Keeps the leader running if another member has gone since the interrupted attempt. */
  void checkAgain(PatroniServer server) throws IOException {
    if (!server.primary() || !new Units(host).isActive(server.agent().unit())) {
      return;
    }
    for (Member other : settings.others()) {
      if (!host.network().answers(other.host(), other.managementPort())) {
        throw new SetupException(
            "Patroni keeps running, because %s does not answer on port %d: start that member or"
                + " join it again, and then run this command again",
            other.name(), other.managementPort());
      }
    }
  }

  private boolean knowsCluster(Member other) throws IOException {
    String status =
        host.network()
            .get(other.host(), other.managementPort(), "/regent/status")
            .map(Network.Response::body)
            .orElse("");
    return PlainJson.mapper().readTree(status).hasNonNull("clusterState");
  }

  /** Takes over the recorded server, or continues to. A failure returns it to Patroni. */
  void complete(PatroniServer server) throws IOException {
    Ports ports = Ports.of(settings.me());
    Takeover takeover = new Takeover(host, server, ports.postgres());
    Rollback.onFailure(
        takeover::run,
        () -> {
          if (server.hasBeenAdopted()) {
            host.say("Regent runs the database already: run this command again to finish.");
          } else {
            new ToPatroni(host, true).run(ports);
          }
        });
    takeover.finish(data().size() - 1);
    // From now on, only the cluster knows which member is the primary.
    server.asPrimary(false).record(host);
  }

  private List<Member> data() {
    return settings.members().stream().filter(it -> it.role() == Member.Role.DATA).toList();
  }
}
