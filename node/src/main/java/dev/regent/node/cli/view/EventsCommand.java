package dev.regent.node.cli.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import dev.regent.node.cli.command.ConfiguredCommand;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.HistoryClient;
import dev.regent.node.http.TimeLineRoutes.TimeLine;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the recent events of all members, and then each new event as it happens. */
@Command(
    name = "events",
    description = "Shows the last changes on all members. Times are UTC.",
    mixinStandardHelpOptions = true)
public final class EventsCommand extends ConfiguredCommand {
  private static final int DEFAULT_COUNT = 10;

  @Option(names = "--follow", description = "Keep printing new changes until interrupted.")
  private boolean follow;

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  public EventsCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws InterruptedException {
    HistoryClient client = new HistoryClient(settingsIgnoringErrors());
    TimeLine known = client.read();
    List<JsonNode> all = known.entries();
    all.subList(Math.max(0, all.size() - DEFAULT_COUNT), all.size()).forEach(this::show);
    if (follow) {
      client.follow(known, this::show);
    }
    return ExitStatus.OK;
  }

  private void show(JsonNode entry) {
    print(json ? entry : HistoryLine.of(entry));
  }
}
