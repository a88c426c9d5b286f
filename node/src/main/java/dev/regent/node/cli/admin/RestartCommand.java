package dev.regent.node.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.Json;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.Outcome;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.node.cli.command.Usage;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Performs a rolling restart of PostgreSQL. The primary is restarted by a switchover. */
@Command(
    name = "restart",
    description =
        "Performs a rolling restart of PostgreSQL: the standbys first, then the"
            + " primary, which switches over before it restarts.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Run this command on any member.",
      "Exit status: 0 done, 1 refused or not done in time (the remaining members"
          + " were not restarted)."
    })
public final class RestartCommand extends ResultCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      description = "The member on which to restart PostgreSQL. Default: all data members.")
  private @Nullable String name;

  @Option(
      names = "--pending",
      description =
          "Reload the configuration as regent reload does, and restart only the"
              + " members on which a changed setting or an update of PostgreSQL requires it.")
  private boolean pending;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait for each member. Default: ${DEFAULT-VALUE}")
  private int timeout = 300;

  @Mixin private WarmUp warmUp = new WarmUp();

  public RestartCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws InterruptedException {
    Usage.checkSeconds(spec, "--timeout", timeout);
    warmUp.check(spec);
    NodeSettings settings = settingsIgnoringErrors();
    NodeClient node = new NodeClient(settings);

    Optional<ClusterStatus> told = node.status();
    if (told.isEmpty()) {
      return nodeDoesNotAnswer(settings);
    }
    List<MemberRow> due = new ArrayList<>(withDatabase(told.get()));
    if (name != null) {
      MemberId wanted = Usage.member(spec, name);
      due.removeIf(row -> !row.member().equals(wanted.name()));
      if (due.isEmpty()) {
        return notDone(name + " is not a data member");
      }
    }
    if (pending) {
      Set<String> waiting = new TreeSet<>();
      switch (node.sendWithRetries(new OperatorCommand.Reload(), RollingRestart.RETRY_TIMEOUT)) {
        case Outcome.Declined declined -> {
          return notDone(declined.reason());
        }
        case Outcome.Accepted(String sentence, JsonNode document) -> {
          for (JsonNode change : document.path("changes")) {
            String member = change.path("member").asText();
            if (change.path("setting").asText().isEmpty()) {
              return notDone(member + ": " + change.path("reason").asText());
            }
            if (change.path("result").asText().equals("needs-postgres-restart")) {
              waiting.add(member);
            }
          }
        }
      }
      due.removeIf(row -> !waiting.contains(row.member()));
    }
    if (due.isEmpty()) {
      say("no setting requires a restart");
    }
    List<String> names;
    try {
      names =
          new RollingRestart(
                  node, new RestartCheck(settings), Duration.ofSeconds(timeout), warmUp, this::say)
              .run(due);
    } catch (RollingRestart.Failure e) {
      return notDone(String.valueOf(e.getMessage()));
    }
    if (json) {
      print(Json.pretty(new Output(names)));
    }
    return ExitStatus.OK;
  }

  private static List<MemberRow> withDatabase(ClusterStatus status) {
    return status.members().stream().filter(row -> row.postgresAddress().isPresent()).toList();
  }

  /** The output of {@code --json}. */
  record Output(List<String> restarted) {}
}
