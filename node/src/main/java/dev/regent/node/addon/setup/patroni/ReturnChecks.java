package dev.regent.node.addon.setup.patroni;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.node.database.supervisors.Supervisor;
import dev.regent.node.disk.DataLocation;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.text.PasswordText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The states in which handing a server back to Patroni could create a second primary, or leave
 * Patroni unable to run it. Each obstacle comes with its fix.
 */
public record ReturnChecks(PatroniAgent agent, PatroniCluster cluster) {
  /**
   * A primary returns only while no other server has Patroni's leader lock. A standby returns only
   * under a running leader, because Patroni could otherwise promote it beside Regent's primary.
   */
  public List<String> ofLeader(boolean primary) {
    if (primary) {
      return cluster.leaderName().isEmpty() || cluster.isLeader()
          ? List.of()
          : List.of(
              "Patroni has the leader %s besides this primary: find out which has the current data, and stop the other"
                  .formatted(cluster.leaderName()));
    }
    return cluster.runningLeader().isPresent() && !cluster.isLeader()
        ? List.of()
        : List.of("Patroni has no running leader yet: run this command on the primary first");
  }

  /**
   * Checks that the members that remain cannot elect a primary, even if an operator ends the
   * maintenance mode. A machine that is down may return with its vote.
   *
   * @param hasLeft whether a member's machine is up, but runs no node
   */
  public static List<String> ofMajority(ClusterStatus status, Predicate<MemberRow> hasLeft) {
    List<String> voters = status.clusterState().map(it -> it.witnesses()).orElse(List.of());
    List<String> remaining =
        status.members().stream()
            .filter(row -> row.reachable() || !hasLeft.test(row))
            .map(MemberRow::member)
            .filter(name -> voters.contains(name) && !name.equals(status.answeredBy()))
            .toList();
    int surplus = remaining.size() - voters.size() / 2;
    return surplus <= 0
        ? List.of()
        : List.of(
            ("%s could elect a second primary: run this command on an arbiter first, or systemctl"
                    + " disable --now regent on a standby. Do that on %d of them, and start any of their machines that is down")
                .formatted(String.join(" and ", remaining), surplus));
  }

  /**
   * Checks what may have changed under Regent.
   *
   * @param secrets the member's passwords, by file name
   */
  public List<String> ofDatabase(Path data, Map<String, String> secrets) {
    List<String> found = new ArrayList<>();
    Path file = agent.currentConfiguration();
    if (!Supervisor.real(data).equals(Supervisor.real(DataLocation.of(cluster.data())))) {
      found.add("the database has moved: set data_dir to %s in %s".formatted(data, file));
    }
    if (!cluster.systemId().isEmpty()
        && Supervisor.systemId(data).filter(cluster.systemId()::equals).isEmpty()) {
      found.add(
          "the database has been upgraded or replaced: correct bin_dir in %s, and run %s"
              .formatted(file, agent.control("remove " + cluster.scope())));
    }
    new Equivalents(cluster)
        .secrets()
        .forEach(
            (name, password) -> {
              if (!PasswordText.of(secrets.getOrDefault(name, password))
                  .equals(PasswordText.of(password))) {
                found.add("the password %s has changed: write it to %s".formatted(name, file));
              }
            });
    return found;
  }

  /** PostgreSQL does not start if its parameters do not allow the slots that it has. */
  List<String> ofSlots(JsonNode slots) {
    List<String> found = new ArrayList<>();
    JsonNode parameters = cluster.setting("/postgresql/parameters");
    if (slots.findValuesAsText("slot_type").contains("logical")
        && !parameters.path("wal_level").asText().equals("logical")) {
      found.add(
          "there are logical slots: run " + agent.control("edit-config --pg wal_level=logical"));
    }
    if (slots.size() > parameters.path("max_replication_slots").asInt(10)) {
      found.add(
          "there are %d slots: run %s"
              .formatted(
                  slots.size(),
                  agent.control("edit-config --pg max_replication_slots=" + slots.size())));
    }
    return found;
  }
}
