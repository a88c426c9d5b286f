package dev.regent.node.cli.config;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.Json;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.Outcome;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.protocol.messages.SettingValue;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A subcommand of {@code regent config}: sends one request to the node and prints the result. */
abstract class ConfigRequest extends ResultCommand {
  /** This is longer than all steps of a change together. */
  private static final Duration DEADLINE = Duration.ofSeconds(55);

  /**
   * The body of {@code POST /regent/config}.
   *
   * @param value a string or a list of strings
   */
  record Body(
      String action,
      String key,
      @JsonInclude(Include.NON_NULL) @Nullable Object value,
      boolean all) {
    static Body show(String key, boolean all) {
      return new Body("show", key, null, all);
    }

    static Body set(String key, Object value) {
      return new Body("set", key, value, false);
    }

    static Body unset(String key) {
      return new Body("unset", key, null, false);
    }
  }

  ConfigRequest(Supplier<Config> configuration) {
    super(configuration);
  }

  /**
   * Sends the request, and returns the exit status. An invalid configuration does not stop it,
   * because the request may be the repair.
   */
  int send(Body request) {
    return switch (new NodeClient(settingsIgnoringErrors())
        .post("config", Json.line(request), DEADLINE)) {
      case Outcome.Declined declined ->
          notDone(
              declined.reason()
                  + (declined.hasTimedOut() ? ": check the result with regent config show" : ""));
      case Outcome.Accepted accepted -> report(accepted.document().path("result"));
    };
  }

  private int report(JsonNode result) {
    if (json) {
      print(result.toPrettyString());
    }
    String sentence = result.path("sentence").asText();
    if (!sentence.isEmpty()) {
      say(sentence);
    }
    Map<String, String> members = new LinkedHashMap<>();
    for (JsonNode value : result.path("settings")) {
      members.merge(line(value), value.path("member").asText(), (all, one) -> all + ", " + one);
    }
    members.forEach((line, names) -> say(names + ": " + line));
    result.path("differing").forEach(key -> say(key.asText() + " differs between members"));
    result
        .path("missing")
        .forEach(it -> say(it.path("member").asText() + ": " + it.path("reason").asText()));
    if (hasState(result.path("settings"), "needs-postgres-restart")) {
      say("To restart PostgreSQL one member at a time, run regent restart --pending.");
    }
    boolean failed =
        hasState(result.path("settings"), SettingValue.NOT_APPLIED)
            || hasState(result.path("missing"), "failed");
    return failed && !sentence.isEmpty() ? ExitStatus.NOT_DONE : ExitStatus.OK;
  }

  private static boolean hasState(JsonNode list, String state) {
    return list.findValuesAsText("state").contains(state);
  }

  private static String line(JsonNode setting) {
    String source = setting.path("source").asText();
    String value = setting.path("value").asText();
    String overrides = setting.path("overrides").asText();
    String reason = setting.path("reason").asText();
    String now = reason.isEmpty() ? "; now not set" : "; now " + reason;
    boolean isUnset = value.isEmpty() && source.equals(SettingValue.DEFAULT);
    String origin =
        switch (source) {
          case SettingValue.CLUSTER -> "cluster setting";
          case SettingValue.DEFAULT -> isUnset ? "not set" : "default";
          default -> setting.path("origin").asText();
        };
    String state = setting.path("state").asText();
    return "%s%s (%s)"
            .formatted(
                setting.path("setting").asText(),
                isUnset ? "" : " = " + (value.isEmpty() ? "\"\"" : value),
                origin)
        + switch (state) {
          case SettingValue.IN_FORCE -> "";
          case "needs-reload" -> " needs regent reload" + now;
          case "needs-postgres-restart" -> " needs a restart of PostgreSQL" + now;
          case "needs-node-restart" -> " needs a restart of the node" + now;
          case "waits" -> " waits until " + reason;
          case "overridden" -> " is overridden by " + reason;
          case SettingValue.NOT_APPLIED -> " is not applied: " + reason;
          default -> ": " + state;
        }
        + (overrides.isEmpty() ? "" : "; it overrides " + overrides);
  }
}
