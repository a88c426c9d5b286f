package dev.regent.node.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.Outcome;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.messages.OperatorCommand;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Makes every member reload its configuration, and prints the result for each changed setting. */
@Command(
    name = "reload",
    description =
        "Makes every member reload its configuration file, and reports whether"
            + " each changed setting is in effect.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Run this command on any member.",
      "Exit status: 0 every member reloaded its file, 1 a member failed to"
          + " reload or refused a setting. With --strict, the status is also 1 if the members'"
          + " settings differ."
    })
public final class ReloadCommand extends ResultCommand {
  @Option(
      names = "--strict",
      description = "Exit with status 1 if a setting differs between members.")
  private boolean strict;

  public ReloadCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws InterruptedException {
    NodeSettings settings = settings();
    return switch (new NodeClient(settings)
        .sendWithRetries(new OperatorCommand.Reload(), Duration.ZERO)) {
      case Outcome.Declined declined -> notDone(declined.reason());
      case Outcome.Accepted(String sentence, JsonNode document) ->
          printChanges(document.path("changes"));
    };
  }

  private int printChanges(JsonNode changes) {
    if (json) {
      print(changes.toPrettyString());
    } else if (changes.isEmpty()) {
      print("nothing has changed");
    } else {
      // Group the members that report the same result.
      Map<String, String> members = new LinkedHashMap<>();
      changes.forEach(
          change ->
              members.merge(
                  sentence(change),
                  change.path("member").asText(),
                  (before, member) -> before + ", " + member));
      members.forEach((sentence, who) -> print(who + ": " + sentence));
    }
    List<String> results = changes.findValuesAsText("result");
    // A difference is no failure by default, because scripts reload after they copy each file.
    boolean differs = results.contains("differs");
    if (differs) {
      say(
          "The members have different settings: make their files equal and reload again, or use"
              + " regent config set.");
    }
    return results.contains("refused") || (strict && differs) ? ExitStatus.NOT_DONE : ExitStatus.OK;
  }

  private static String sentence(JsonNode change) {
    String setting = change.path("setting").asText();
    String value = change.path("value").asText();
    String reason = change.path("reason").asText();
    if (setting.isEmpty()) {
      return reason;
    }
    String written = value.isEmpty() ? setting + " (not set)" : setting + " = " + value;
    return written
        + switch (change.path("result").asText()) {
          case "in-force" -> " is in force";
          case "waits" -> " waits until " + reason;
          case "needs-postgres-restart" -> " needs a restart of PostgreSQL; now " + reason;
          case "needs-node-restart" -> " needs a restart of the node";
          case "refused" -> " is refused: " + reason;
          case "overridden" -> " is set by " + reason + ", which overrides the file";
          case "differs" -> " differs between members";
          default -> ": " + change.path("result").asText();
        };
  }
}
