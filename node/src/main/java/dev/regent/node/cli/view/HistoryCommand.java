package dev.regent.node.cli.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import dev.regent.node.cli.command.ConfiguredCommand;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.management.TimeLineRoutes.TimeLine;
import java.io.PrintWriter;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Shows what happened in the cluster, from the histories of all members that answer. */
@Command(
    name = "history",
    description = "Shows what happened, on all members in one time line, and why. Times are UTC.",
    mixinStandardHelpOptions = true,
    footer = {"", "Exit status: 0 all members answered, 1 the entries of one are missing."})
public final class HistoryCommand extends ConfiguredCommand {
  @Option(names = "--json", description = "One entry a line, for programs.")
  private boolean json;

  public HistoryCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() {
    TimeLine all = new HistoryClient(settingsIgnoringErrors()).read();
    PrintWriter out = spec.commandLine().getOut();
    for (JsonNode entry : all.entries()) {
      out.println(json ? entry.toString() : HistoryLine.opened(entry));
    }
    out.flush();
    return all.silent().isEmpty()
        ? ExitStatus.OK
        : notDone("no answer from " + String.join(", ", all.silent()));
  }
}
