package dev.regent.node.addon.setup.patroni;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.node.addon.setup.bundle.ListedMember;
import dev.regent.node.addon.setup.patroni.PatroniCluster.Node;
import dev.regent.node.postgres.config.Secrets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Translates Patroni's configuration into Regent's, and names what has no equivalent. */
public record Equivalents(PatroniCluster cluster) {
  private static final List<String> ROLES = List.of("postgres", "replicator", "rewind");

  public String clusterName() {
    return cluster.scope().replaceAll("[^A-Za-z0-9._-]", "-").replaceFirst("^[._-]+", "");
  }

  /** Returns a data member for each of Patroni's members, the leader first. */
  public List<ListedMember> members() {
    return cluster.members().stream()
        .map(node -> new ListedMember(ListedMember.DATA, memberName(node.name()), node.host()))
        .toList();
  }

  private static String memberName(String name) {
    String first = name.matches("[A-Za-z][^.]*\\..*") ? name.replaceFirst("\\..*", "") : name;
    String plain = first.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "-");
    return plain.matches("[a-z].*") ? plain : "pg-" + plain;
  }

  /** Returns the fields to append to a member's entry in {@code regent.members}. */
  public String attributes(Node node) {
    int priority = node.tags().path("failover_priority").asInt(0);
    if (!mayBePromoted(node)) {
      return ", nofailover = true";
    }
    return priority > 0 ? ", priority = " + Math.min(priority, 1000) : "";
  }

  /** Only in synchronous mode does Patroni promote no asynchronous replica. */
  private boolean mayBePromoted(Node node) {
    boolean isAsynchronous =
        node.hasTag("nosync") || node.tags().path("sync_priority").asInt(1) <= 0;
    return !node.hasTag("nofailover")
        && node.tags().path("failover_priority").asInt(1) > 0
        && !(isAsynchronous && cluster.isSynchronous());
  }

  /** Returns lines for {@code application.conf}. {@code Parameters} adds PostgreSQL's. */
  public List<String> settings() {
    List<String> lines = new ArrayList<>();
    lines.add("regent.management.health-port = " + cluster.apiPort());
    int count = cluster.dynamic("/synchronous_node_count").asInt(1);
    if (cluster.isSynchronous() && count > 1) {
      lines.add("regent.replication.confirmations = " + count);
    }
    String level = cluster.setting("/postgresql/parameters/synchronous_commit").asText();
    boolean waits = cluster.isSynchronous() && level.matches("remote_apply|remote_write");
    lines.add("regent.replication.synchronous-commit = " + (waits ? level : "on"));
    long lag = cluster.dynamic("/maximum_lag_on_failover").asLong();
    if (lag > 0) {
      lines.add("regent.replication.maximum-lag = " + lag + "B");
    }
    return lines;
  }

  /** Returns the command that Patroni gives only to its replicas. */
  public Optional<String> restoreCommand() {
    return Optional.ofNullable(
        cluster.setting("/postgresql/recovery_conf/restore_command").textValue());
  }

  /** Returns the passwords of those of Patroni's roles that Regent uses too, by file name. */
  public Map<String, String> secrets() {
    Map<String, String> secrets = new TreeMap<>();
    for (JsonNode login : cluster.setting("/postgresql/authentication")) {
      String role = login.path("username").asText();
      String password = login.path("password").asText("");
      if (ROLES.contains(role) && !password.isEmpty()) {
        secrets.put(Secrets.fileOf(role), password + "\n");
      }
    }
    return secrets;
  }

  /** Returns what stops working for clients, which the operator must fix or accept. */
  public List<String> losses() {
    List<String> losses = new ArrayList<>();
    if (!cluster.setting("/postgresql/callbacks").isEmpty()) {
      losses.add("Patroni's callbacks would no longer run: replace them with regent.hooks");
    }
    for (String script : List.of("pre_promote", "before_stop")) {
      if (cluster.setting("/postgresql").hasNonNull(script)) {
        losses.add(
            "the script %s would no longer run: see docs/monitoring/hooks.md".formatted(script));
      }
    }
    if (cluster.setting("/restapi").hasNonNull("certfile")) {
      losses.add(
          ("port %d would present the member's certificate: let load balancers and scripts trust"
                  + " /etc/regent/tls/authority.crt too, unless they verify none")
              .formatted(cluster.apiPort()));
    }
    if (PatroniCluster.isOn(cluster.setting("/consul/register_service"))) {
      losses.add(
          "the service in Consul would expire: register it yourself, with a check of /primary");
    }
    for (Node node : cluster.members()) {
      if (PatroniCluster.portOf(node.api(), cluster.apiPort()) != cluster.apiPort()) {
        losses.add(
            "%s would answer health checks on port %d instead of %s: change the load balancer"
                .formatted(node.name(), cluster.apiPort(), node.api()));
      }
      if (node.hasTag("noloadbalance")) {
        losses.add(
            "%s would pass /replica despite its tag noloadbalance: remove it from the load balancer"
                .formatted(node.name()));
      }
    }
    return losses;
  }

  /** Returns the differences that need no action before the migration. */
  public List<String> notes() {
    List<String> notes = new ArrayList<>();
    notes.add(
        ("port %d keeps answering health checks such as /primary and /replica, except for those with"
                + " tag_ parameters. Point tools that read /patroni or /cluster at Regent's HTTP port")
            .formatted(cluster.apiPort()));
    notes.add(
        "Patroni's keys in the DCS will expire: first replace every program that reads them, such as"
            + " confd or vip-manager");
    if (cluster.members().stream().skip(1).noneMatch(this::mayBePromoted)) {
      notes.add("no replica may be promoted because of its tags, so the cluster cannot fail over");
    }
    for (String command : List.of("archive_cleanup_command", "recovery_end_command")) {
      if (cluster.setting("/postgresql/recovery_conf").hasNonNull(command)) {
        notes.add("the replicas will no longer run their " + command);
      }
    }
    if (cluster.setting("/postgresql/parameters").hasNonNull("archive_command")) {
      notes.add(
          "Regent does not know your earlier backups, and reports BACKUP_OVERDUE until the next one");
    }
    if (!cluster.isSynchronous()) {
      notes.add(
          "commits will wait for a standby. To keep asynchronous replication, run afterwards: regent"
              + " config set replication.synchronous-commit local");
      notes.add("a standby that keeps up will fail the check /async: use /replica instead");
    }
    if (!PatroniCluster.isOn(cluster.setting("/postgresql/use_slots"))) {
      notes.add("use_slots is off, so a replica is cloned if the leader removes WAL that it needs");
    }
    cluster.dynamic("/slots").properties().forEach(slot -> notes.add(ofSlot(slot)));
    return notes;
  }

  private static String ofSlot(Map.Entry<String, JsonNode> slot) {
    return "the permanent slot %s stays on the primary, but %s"
        .formatted(
            slot.getKey(),
            slot.getValue().has("plugin")
                ? "survives a failover only as a failover slot of PostgreSQL 17 or later: see"
                    + " docs/applications/logical-replication.md"
                : "not through a failover: let its client create it when it is missing");
  }
}
