package dev.regent.node.addon.setup.patroni;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.regent.node.disk.DataLocation;
import dev.regent.node.postgres.supervisors.Supervisor;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.text.PasswordText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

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

  /**
   * Checks that PostgreSQL starts with these slots, and that Patroni leaves them as they are.
   *
   * @param slots the name, type, database and plugin of each slot of the clients
   * @param ofMembers the number of slots that Patroni's members need
   */
  public List<String> ofSlots(JsonNode slots, int ofMembers) {
    List<String> found = new ArrayList<>();
    JsonNode parameters = cluster.setting("/postgresql/parameters");
    if (slots.findValuesAsText("type").contains("logical")
        && !parameters.path("wal_level").asText().equals("logical")) {
      found.add("there are logical slots: run " + edit("--pg wal_level=logical"));
    }
    int count = slots.size() + ofMembers;
    if (count > parameters.path("max_replication_slots").asInt(10)) {
      found.add(
          "there are %d slots: run %s"
              .formatted(count, edit("--pg max_replication_slots=" + count)));
    }
    if (PatroniCluster.isOn(cluster.setting("/postgresql/use_slots"))) {
      ofUnknownSlots(slots).ifPresent(found::add);
      found.addAll(ofLostSlots(slots));
    }
    return found;
  }

  private Optional<String> ofUnknownSlots(JsonNode slots) {
    List<String> names =
        slots
            .valueStream()
            .filter(slot -> !isKnown(slot))
            .map(slot -> slot.path("name").asText())
            .toList();
    if (names.isEmpty()) {
      return Optional.empty();
    }
    ArrayNode ignored = JsonNodeFactory.instance.arrayNode();
    cluster.dynamic("/ignore_slots").forEach(ignored::add);
    names.forEach(name -> ignored.addObject().put("name", name));
    return Optional.of(
        "Patroni would drop the slots %s: drop them yourself, or keep them with %s"
            .formatted(
                String.join(", ", names), edit("--set 'ignore_slots=%s'".formatted(ignored))));
  }

  private boolean isKnown(JsonNode slot) {
    return cluster.dynamic("/slots").has(slot.path("name").asText())
        || cluster
            .dynamic("/ignore_slots")
            .valueStream()
            .anyMatch(
                rule ->
                    rule.propertyStream()
                        .allMatch(
                            it -> it.getValue().asText().equals(slot.path(it.getKey()).asText())));
  }

  /** Returns the names of the permanent slots that are not among these slots. */
  public Stream<String> lostSlots(JsonNode slots) {
    List<String> names = slots.findValuesAsText("name");
    return cluster
        .dynamic("/slots")
        .propertyStream()
        .map(Map.Entry::getKey)
        .filter(name -> !names.contains(name));
  }

  /** The consumer of a physical slot notices a gap, but that of a logical slot does not. */
  private List<String> ofLostSlots(JsonNode slots) {
    return lostSlots(slots)
        .filter(name -> cluster.dynamic("/slots").path(name).has("plugin"))
        .map(
            it ->
                ("Patroni would create the lost slot %s again, and its consumer would skip changes:"
                        + " create it yourself and resynchronize the consumer, or remove it with %s")
                    .formatted(it, edit("--set slots.%s=null".formatted(it))))
        .toList();
  }

  private String edit(String options) {
    return agent.control("edit-config --force " + options);
  }
}
