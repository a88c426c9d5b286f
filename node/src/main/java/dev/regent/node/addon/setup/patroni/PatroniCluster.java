package dev.regent.node.addon.setup.patroni;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A Patroni cluster at one moment, as {@code patroni.py} prints it. */
public record PatroniCluster(JsonNode json) {
  /**
   * A member that the DCS lists. A stopped member stays there until its key expires.
   *
   * @param slot the name of its replication slot on the other members
   * @param status its answer to {@code GET /patroni}
   */
  public record Node(
      String name, String slot, String host, int port, String api, JsonNode tags, JsonNode status) {
    /** Whether Patroni answers at its address. Regent does not serve this path there. */
    public boolean answers() {
      return status.has("patroni");
    }

    boolean hasTag(String tag) {
      return isOn(tags.path(tag));
    }
  }

  /** Returns the members, the leader first. */
  public List<Node> members() {
    return json.path("members")
        .valueStream()
        .map(
            each ->
                new Node(
                    each.path("name").asText(),
                    each.path("slot").asText(),
                    each.path("host").asText(""),
                    each.path("port").asInt(5432),
                    each.path("api").asText(""),
                    each.path("tags"),
                    each.path("status")))
        .sorted(
            Comparator.comparing((Node each) -> !each.name().equals(leaderName()))
                .thenComparing(Node::name))
        .toList();
  }

  /** Returns the holder of the leader lock, or an empty text. */
  String leaderName() {
    return json.path("leader").asText("");
  }

  /** Returns the leader if its Patroni answers and runs a primary. */
  Optional<Node> runningLeader() {
    return members().stream()
        .filter(each -> each.name().equals(leaderName()) && each.answers())
        .filter(each -> each.status().path("role").asText().matches("primary|master"))
        .findFirst();
  }

  /** Returns the leader's rows of {@code pg_stat_replication}. */
  List<JsonNode> replication() {
    return runningLeader().stream()
        .flatMap(it -> it.status().path("replication").valueStream())
        .toList();
  }

  /** Returns the name of this machine's member. */
  String name() {
    return setting("/name").asText();
  }

  public boolean isLeader() {
    return name().equals(leaderName());
  }

  public String scope() {
    return setting("/scope").asText();
  }

  public String systemId() {
    return json.path("systemId").asText("");
  }

  Path data() {
    return Path.of(setting("/postgresql/data_dir").asText());
  }

  public int port() {
    return portOf(setting("/postgresql/listen").asText(), 5432);
  }

  int apiPort() {
    return portOf(setting("/restapi/listen").asText(), 8008);
  }

  static int portOf(String address, int otherwise) {
    String port = address.replaceFirst("^.*:(\\d{1,5})(/.*)?$", "$1");
    return port.matches("\\d{1,5}") ? Integer.parseInt(port) : otherwise;
  }

  /** Whether the DCS is paused, and every running member has noticed that. */
  boolean isPaused() {
    return isOn(dynamic("/pause"))
        && members().stream().filter(Node::answers).allMatch(it -> isOn(it.status().path("pause")));
  }

  public boolean isSynchronous() {
    return isOn(dynamic("/synchronous_mode"));
  }

  public boolean isStrict() {
    return isSynchronous() && isOn(dynamic("/synchronous_mode_strict"));
  }

  /** Returns a value of this member's effective configuration, by its JSON pointer. */
  JsonNode setting(String pointer) {
    return json.path("settings").at(pointer);
  }

  /** Returns a value of the dynamic configuration, by its JSON pointer. */
  JsonNode dynamic(String pointer) {
    return json.path("dynamic").at(pointer);
  }

  static boolean isOn(JsonNode value) {
    return value.asText().matches("(?i)true|on|yes|1|quorum");
  }
}
