package dev.regent.node.addon.setup.patroni;

import dev.regent.node.addon.setup.bundle.ListedMember;
import dev.regent.node.addon.setup.host.Network;
import dev.regent.node.addon.setup.patroni.PatroniCluster.Node;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The states of a Patroni cluster in which a step of the migration would be unsafe or would stop
 * writes. Each obstacle comes with its fix.
 *
 * @param members Regent's data members, the first primary first
 */
public record Obstacles(
    PatroniAgent agent, PatroniCluster cluster, List<ListedMember> members, Network network) {
  /** Returns the obstacles before anything has changed. */
  public List<String> ofCluster() {
    List<String> found = new ArrayList<>(ofFeatures());
    found.addAll(ofMembers());
    if (!cluster.isLeader() && cluster.runningLeader().isPresent()) {
      found.add("this machine is a replica: run this command on " + cluster.leaderName());
    }
    for (Node node : cluster.members()) {
      if (!node.answers()) {
        found.add(
            "%s does not answer at %s: start its Patroni, or wait until the DCS no longer lists it"
                .formatted(node.name(), node.api()));
      } else if (!node.name().equals(cluster.leaderName())) {
        ofStreaming(node.name()).ifPresent(found::add);
      }
      if (PatroniCluster.isOn(node.status().path("pending_restart"))) {
        found.add(
            "%s has a pending restart, which would change its parameters: run %s"
                .formatted(node.name(), agent.control("restart --pending " + cluster.scope())));
      }
    }
    return found;
  }

  /** Returns the obstacles to stopping this machine's Patroni and its PostgreSQL now. */
  public List<String> ofJoin(boolean isFounder) {
    List<String> found = new ArrayList<>(ofFeatures());
    found.addAll(ofMembers());
    if (!cluster.isPaused()) {
      found.add("Patroni could fail over: run " + agent.control("pause --wait"));
    }
    if (isFounder != cluster.isLeader()) {
      found.add("the bundle is for a %s".formatted(isFounder ? "leader" : "replica"));
    } else if (isFounder) {
      cluster.members().stream()
          .filter(node -> node.answers() && !node.name().equals(cluster.name()))
          .map(node -> "Patroni still runs on %s: join that member first".formatted(node.name()))
          .forEach(found::add);
    } else {
      ofStreaming(cluster.name()).ifPresent(found::add);
      ofSynchronousStandbys().ifPresent(found::add);
    }
    return found;
  }

  /** Returns the command that keeps commits from waiting for a replica that is about to join. */
  public String asynchronousCommand() {
    return agent.control("edit-config --force --set synchronous_mode=false");
  }

  private Optional<String> ofSynchronousStandbys() {
    if (cluster.isSynchronous()) {
      return Optional.of("commits would wait for this replica: run " + asynchronousCommand());
    }
    return cluster.replication().stream()
        .filter(row -> !row.path("sync_state").asText().equals("async"))
        .findFirst()
        .map(
            row ->
                "the leader still has synchronous standbys: wait for Patroni's next loop, or clear"
                    + " synchronous_standby_names");
  }

  private Optional<String> ofStreaming(String name) {
    boolean streams =
        cluster.replication().stream()
            .filter(row -> row.path("application_name").asText().equals(name))
            .anyMatch(row -> row.path("state").asText().equals("streaming"));
    return streams || cluster.runningLeader().isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s does not stream from the leader: remove its tag replicatefrom, or repair it"
                .formatted(name));
  }

  private List<String> ofFeatures() {
    List<String> found = new ArrayList<>();
    if (!cluster.dynamic("/standby_cluster").isEmpty()) {
      found.add("this is a standby cluster: promote it, or migrate its primary cluster");
    }
    if (!cluster.setting("/citus").isEmpty()) {
      found.add("Regent does not support Citus: keep this cluster on Patroni");
    }
    if (!cluster.setting("/raft").isEmpty()) {
      found.add("Patroni's built-in Raft would lose its majority: move the cluster to etcd first");
    }
    if (cluster.setting("/postgresql/recovery_conf").has("recovery_min_apply_delay")) {
      found.add("recovery_min_apply_delay would be lost: remove it, and see replication.delay");
    }
    cluster
        .setting("/postgresql")
        .propertyStream()
        .map(Map.Entry::getKey)
        .filter(key -> key.matches("(parameters|pg_hba|pg_ident)_(primary|replica|standby_leader)"))
        .map("%s would no longer follow the role: use the same values for every role"::formatted)
        .forEach(found::add);
    return found;
  }

  private List<String> ofMembers() {
    List<String> found = new ArrayList<>();
    Optional<Node> leader = cluster.runningLeader();
    if (leader.isEmpty()) {
      found.add("Patroni has no running leader: see " + agent.control("list"));
    } else if (members.isEmpty() || !isSame(leader.get(), members.getFirst())) {
      found.add(
          ("the leader %s is not the first data member: switch over in Patroni, or create the"
                  + " bundles on the leader and list it first")
              .formatted(leader.get().name()));
    }
    for (Node node : cluster.members()) {
      if (members.stream().noneMatch(member -> isSame(node, member))) {
        found.add(
            ("Patroni's member %s (%s) is not a data member, and could become a second primary:"
                    + " list it with --data, or stop and disable its Patroni")
                .formatted(node.name(), node.host()));
      }
      if (node.port() != cluster.port()) {
        found.add(
            "%s uses port %d, but all members need the same port: change it to %d"
                .formatted(node.name(), node.port(), cluster.port()));
      }
    }
    return found;
  }

  /** Whether both are on the same machine. They may use different networks if the names agree. */
  public boolean isSame(Node node, ListedMember member) {
    return node.name().equals(member.name())
        || node.host().equals(member.host())
        || !Collections.disjoint(network.resolve(node.host()), network.resolve(member.host()));
  }
}
