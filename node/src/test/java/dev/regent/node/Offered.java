package dev.regent.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigValue;
import dev.regent.node.cli.Regent;
import dev.regent.node.settings.FormerNames;
import dev.regent.node.settings.SettingsReader;
import dev.regent.protocol.values.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Lists Regent's current public interface, on which users' scripts, Compose files and
 * configurations rely. Each line has a heading and its entries: {@code regent url: --hosts --json
 * --verify-full}.
 */
final class Offered {
  private static final Path ROOT = Path.of("..");
  private static final String NODE = "node/src/main/";
  private static final String OPTION = "names = \"(--[\\w-]+)\"";

  /** The files that operators read or run. */
  private static final List<String> SCRIPTS =
      List.of(
          "regent",
          "application.conf",
          "docker-compose.yml",
          "docker/member.yml",
          "docker/regent",
          "docker/regent-certificates",
          "docker/regent-entrypoint",
          "docker/regent-health",
          "docker/regent-quorum",
          "docker/regent-secrets",
          "node/src/main/resources/reference.conf",
          "writer/src/main/java/dev/regent/writer/ClusterOptions.java");

  private final SortedMap<String, SortedSet<String>> all = new TreeMap<>();

  private Offered() {}

  /** Returns the lines in alphabetical order. */
  static List<String> lines() throws IOException {
    Offered offered = new Offered();
    offered.commands();
    offered.programs();
    offered.api();
    offered.settings();
    offered.containers();
    return offered.all.entrySet().stream()
        .map(line -> line.getKey() + ": " + String.join(" ", line.getValue()))
        .toList();
  }

  /** Splits the lines into single entries, each with its heading: {@code regent url: --hosts}. */
  static List<String> words(List<String> lines) {
    return lines.stream()
        .map(line -> line.split(": ", 2))
        .flatMap(line -> Stream.of(line[1].split(" ")).map(word -> line[0] + ": " + word))
        .toList();
  }

  private void add(String heading, Collection<String> words) {
    if (!words.isEmpty()) {
      all.computeIfAbsent(heading, it -> new TreeSet<>()).addAll(words);
    }
  }

  private void add(String heading, String... words) {
    add(heading, List.of(words));
  }

  private void commands() {
    CommandLine regent = Regent.forHelp(Main.addOns());
    add("regent", regent.getSubcommands().keySet());
    add("commands of the image", "writer");
    add("commands of the image", regent.getSubcommands().keySet());
    regent.getSubcommands().values().forEach(command -> command(command.getCommandSpec()));
  }

  private void command(CommandSpec command) {
    String name = command.qualifiedName();
    command.options().stream()
        // Every command has these options.
        .filter(option -> !option.usageHelp() && !option.versionHelp())
        .filter(
            option -> !option.longestName().equals("--unprotect-data")) // It is for the package.
        .forEach(option -> add(name, option.names()));
    command
        .positionalParameters()
        .forEach(word -> add(name, word.paramLabel().replaceAll("\\W", "")));
    for (String line : command.usageMessage().footer()) {
      if (line.startsWith("Exit status: ")) {
        add(name + " exits", find("(?:: |, )(\\d+) ", line));
      }
    }
  }

  /**
   * Lists the interface for programs that start a node, and the interfaces of the other modules.
   */
  private void programs() throws IOException {
    String node = NODE + "java/dev/regent/node/";
    for (String source :
        List.of(
            node + "wiring/Node",
            node + "wiring/Guardian",
            node + "cli/command/ExitStatus",
            "core/src/main/java/dev/regent/core/decision/StartPolicy")) {
      add(
          "regent node exits",
          find(
              "static final int (?:CANNOT_START|EXIT_INTERNAL_ERROR|EXIT_REFUSED|CONFIGURATION) = (\\d+);",
              read(source + ".java")));
    }
    for (String source : List.of("ClusterOptions", "WriteCommand", "VerifyCommand")) {
      String text = read("writer/src/main/java/dev/regent/writer/" + source + ".java");
      add("regent writer", find(OPTION, text));
      add("regent writer exits", find("\"(\\d):", text));
    }
    String report = read("writer/src/main/java/dev/regent/writer/report/JsonReport.java");
    for (String components : find("record \\w+\\(([^)]*)\\)", report)) {
      String keys = components.replaceAll("@JsonUnwrapped \\w+ \\w+", "");
      add("regent writer prints", find("(\\w+)(?:,|$)", keys));
    }
    add(
        "./regent demo",
        find(OPTION, read("playground/src/main/java/dev/regent/playground/DemoCommand.java")));
    for (String source : List.of("metrics/Metrics", "metrics/Tally", "environment/StallMetrics")) {
      add(
          "metrics",
          find(
              "\"(regent_\\w+)\"",
              read(NODE + "java/dev/regent/node/observation/" + source + ".java")));
    }
  }

  private void api() throws IOException {
    JsonNode document = new ObjectMapper().readTree(read(NODE + "resources/openapi.json"));
    for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
      for (String method : List.of("get", "post")) {
        if (path.getValue().has(method)) {
          add(method + " at port 7626", path.getKey());
        }
      }
    }
    add("get at port 7626", FormerNames.PATHS.keySet());
    find("pathPrefix\\(\\s*\"(\\w+)\"", read(NODE + "java/dev/regent/node/http/RingRoutes.java"))
        .forEach(ring -> add("get at port 7626", "/" + ring + "/members"));
    document
        .path("components")
        .path("schemas")
        .properties()
        .forEach(
            schema -> keys("json " + schema.getKey().replace('-', ' '), "", schema.getValue()));
    FormerNames.STATUS.forEach(
        (former, now) ->
            add(
                "json Status",
                all.getOrDefault("json Status", new TreeSet<>()).stream()
                    .filter(key -> key.startsWith(now + "."))
                    .map(key -> key.replace(now, former))
                    .toList()));
  }

  private void keys(String heading, String above, JsonNode schema) {
    for (JsonNode object : List.of(schema, schema.path("items"))) {
      for (Map.Entry<String, JsonNode> key : object.path("properties").properties()) {
        add(heading, above + key.getKey());
        keys(heading, above + key.getKey() + ".", key.getValue());
      }
    }
  }

  private void settings() throws IOException {
    Config defaults =
        ConfigFactory.parseString(read(NODE + "resources/reference.conf"))
            .resolve(ConfigResolveOptions.noSystem());
    for (Map.Entry<String, ConfigValue> entry : defaults.entrySet()) {
      String value = entry.getValue().unwrapped().toString();
      add(
          "settings", // Settings that locate a user's files are listed with their defaults.
          entry.getKey() + (value.startsWith("/") ? "=" + value : ""));
    }
    add("settings", "regent.postgres.settings");
    add("settings", FormerNames.SETTINGS.keySet());
    String members = read(NODE + "java/dev/regent/node/settings/ConfiguredMembers.java");
    add("settings regent.members", find("section(?:\\.\\w+\\(|, )\\s*\"([a-z-]+)\"", members));
    add("settings regent.members", find("section, \"[a-z]+\", \"([a-z]+)\"", members));
    Member member =
        SettingsReader.configured("{\"name\": \"a\", \"role\": \"data\", \"host\": \"h\"}");
    add(
        "ports",
        "port=" + member.port(),
        "ring-port=" + member.ringPort(),
        "postgres-port=" + member.postgresPort(),
        "management-port=" + member.managementPort());
  }

  private void containers() throws IOException {
    for (String script : SCRIPTS) {
      add("environment", find("\\b(REGENT_[A-Z_]+|EXTRA_CA|NO_COLOR)\\b", read(script)));
    }
    String compose = read("docker-compose.yml").replaceAll("\\$\\{\\w+:-([^}]*)}", "$1");
    String services =
        compose.substring(compose.indexOf("\nservices:"), compose.indexOf("\nnetworks:"));
    add("compose services", find("(?m)^  ([a-z-]+):$", services));
    add("compose profiles", find("profiles: \\[(\\w+)]", services));
    add("compose ports", find("\"((?:127\\.0\\.0\\.1:)?\\d{4,5}:\\d{4,5})\"", services));
    add("compose volumes", find("[\" ]([a-z-]+:/[a-z][\\w/.-]+)", compose));
    add("commands of the image", find("(?m)^  ([a-z]+)\\)", read("docker/regent-entrypoint")));
  }

  private static String read(String file) throws IOException {
    return Files.readString(ROOT.resolve(file));
  }

  private static List<String> find(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(it -> it.group(1)).toList();
  }
}
