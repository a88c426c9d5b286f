package dev.regent.node.addon.setup.patroni;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.node.addon.setup.bundle.ClusterConfiguration;
import dev.regent.node.addon.setup.bundle.ClusterFolder;
import dev.regent.node.addon.setup.bundle.ListedMember;
import dev.regent.node.addon.setup.bundle.Ports;
import dev.regent.node.addon.setup.debian.Lockouts;
import dev.regent.node.addon.setup.debian.Parameters;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.Units;
import dev.regent.node.settings.SecretSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Tells the operator what the migration of a Patroni cluster will do, and its order of steps. */
public record Guide(Host host, PatroniServer server, Obstacles checks, Parameters parameters) {
  private static final String HBA = "postgres.hba";
  private static final List<String> AFTER_RETURN =
      List.of(
          "the roles regent, replicator, rewind, regent_pooler and app with their passwords, the databases regent_members and app, and the schema regent",
          "the timelines of Regent's promotions, also in Patroni's key history",
          "synchronous_mode stays off until you enable it",
          "a higher max_wal_senders on a replica, until its next restart");

  /** Returns a member's entry in {@code regent.members}, with the equivalents of its tags. */
  public String entry(ListedMember member, Ports ports) {
    String attributes =
        checks.cluster().members().stream()
            .filter(node -> member.isData() && checks.isSame(node, member))
            .map(equivalents()::attributes)
            .findFirst()
            .orElse("");
    return member.entry(ports).replaceFirst("}$", attributes + "}");
  }

  /** Returns the lines that Patroni's configuration adds to {@code application.conf}. */
  public List<String> settings() throws IOException {
    List<String> lines = new ArrayList<>(equivalents().settings());
    lines.addAll(parameters.settings());
    List<String> rules = new Lockouts(host, server).movedRules();
    if (!rules.isEmpty()) {
      lines.add(
          rules.stream()
              .map(ClusterConfiguration::quoted)
              .collect(Collectors.joining(",\n  ", "regent." + HBA + " = [\n  ", "\n]")));
    }
    return lines;
  }

  /** Returns what stops working for clients. */
  public List<String> losses() throws IOException {
    List<String> losses = new ArrayList<>(equivalents().losses());
    if (new Units(host).isActive("vip-manager*")) {
      losses.add(
          "vip-manager would remove the virtual IP when Patroni's leader lock expires: replace it as"
              + " docs/applications/virtual-ip.md describes");
    }
    if (new Units(host).isActive("confd*")) {
      losses.add(
          "confd would remove all servers when Patroni's keys expire: stop it, and keep the"
              + " configuration that it has generated");
    }
    return losses;
  }

  public void printEquivalents(String name, List<ListedMember> members, Ports ports)
      throws IOException {
    print("Members:", members.stream().map(member -> entry(member, ports)).toList());
    List<String> settings = new ArrayList<>(List.of("regent.cluster = " + name));
    settings.addAll(equivalents().settings());
    settings.addAll(parameters.shownSettings());
    print("Settings:", settings);
    parameters.announce(host);
    print("Passwords that Patroni's roles keep:", List.copyOf(equivalents().secrets().keySet()));
    Lockouts lockouts = new Lockouts(host, server);
    print("Lines of pg_hba.conf that keep admitting clients:", shown(lockouts.keptRules()));
    print("Lines of pg_hba.conf that move to regent." + HBA + ":", shown(lockouts.movedRules()));
    List<String> notes = new ArrayList<>(equivalents().notes());
    for (String database : withUnloggedTables()) {
      notes.add(
          "the UNLOGGED tables of %s will be emptied: join the leader with --empty-unlogged"
              .formatted(database));
    }
    notes.add(
        "the slots of Patroni's members are dropped: "
            + String.join(
                ", ", checks.cluster().members().stream().map(PatroniCluster.Node::slot).toList()));
    print("Notes:", notes);
  }

  public void printReturn() {
    print("After a return to Patroni, these changes remain:", AFTER_RETURN);
  }

  private static List<String> shown(List<String> rules) {
    return rules.stream().map(rule -> SecretSettings.shown(HBA, rule)).toList();
  }

  /** The leader's join checks the remaining databases, whose names would need quoting here. */
  private List<String> withUnloggedTables() throws IOException {
    PostgresUser postgres = new PostgresUser(host);
    StringBuilder script = new StringBuilder();
    String names =
        "select datname from pg_database where datallowconn and datname ~ '^\\w[\\w-]*$'";
    for (JsonNode row : postgres.query(server, names)) {
      script.append(
          "\\connect \"%s\"\nselect current_database() from pg_class where relpersistence = 'u' limit 1;\n"
              .formatted(row.path("datname").asText()));
    }
    return postgres.psql(server, script.toString()).text().lines().toList();
  }

  /** Prints the commands that remain after the bundles have been created. */
  public void printSteps(ClusterFolder folder, List<ListedMember> members, boolean acceptChanges) {
    String join = acceptChanges ? "regent setup --accept-changes --join" : "regent setup --join";
    PatroniCluster cluster = checks.cluster();
    String leader = checks.members().getFirst().name();
    List<String> steps = new ArrayList<>();
    if (cluster.isSynchronous()) {
      steps.add("here: " + checks.asynchronousCommand());
    }
    steps.add("here: " + server.agent().control("pause --wait"));
    for (ListedMember member : members.reversed()) {
      if (!member.name().equals(leader)) {
        steps.add(
            "on %s, with a copy of %s: %s %1$s.bundle"
                .formatted(member.name(), folder.bundle(member.name()), join));
      }
    }
    steps.add("here, which restarts PostgreSQL: %s %s".formatted(join, folder.bundle(leader)));
    if (cluster.isStrict()) {
      steps.add("here: regent config set replication.strict true");
    }
    print("Run these commands in this order. To go back, see regent setup --to-patroni.", steps);
    host.say("Keep a copy of %s outside the cluster: you need it to add members.", folder.path());
  }

  /** Prints a list under its heading, unless it is empty. */
  public void print(String heading, List<String> lines) {
    if (!lines.isEmpty()) {
      host.say("%s", heading);
      lines.forEach(line -> host.say("  %s", line));
    }
  }

  private Equivalents equivalents() {
    return new Equivalents(checks.cluster());
  }
}
