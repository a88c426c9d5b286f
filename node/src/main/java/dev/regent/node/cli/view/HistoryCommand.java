package dev.regent.node.cli.view;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.ConfiguredCommand;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.HistoryClient;
import dev.regent.node.http.TimeLineRoutes.TimeLine;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows the merged history of all reachable members. */
@Command(
    name = "history",
    description =
        "Shows the merged history of all members, with the cause of each failover. Times are UTC.",
    mixinStandardHelpOptions = true,
    footer = {"", "Exit status: 0 all members answered, 1 a member's entries are missing."})
public final class HistoryCommand extends ConfiguredCommand {
  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  public HistoryCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() {
    TimeLine all = HistoryClient.ofMembers(settingsIgnoringErrors()).read();
    all.entries().forEach(entry -> print(json ? entry : HistoryLine.opened(entry)));
    return all.silent().isEmpty()
        ? ExitStatus.OK
        : notDone("no answer from " + String.join(", ", all.silent()));
  }
}
