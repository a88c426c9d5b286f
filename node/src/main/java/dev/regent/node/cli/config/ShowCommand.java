package dev.regent.node.cli.config;

import com.typesafe.config.Config;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the settings of all members. */
@Command(
    name = "show",
    description = {
      "Shows each member's settings and where they come from.",
      "It also shows where members differ, and which values need a reload or a restart. Without"
          + " a key, it shows the settings that do not have their default."
    },
    mixinStandardHelpOptions = true,
    footer = {"", "Exit status: 0 done, 1 the key is unknown or the node does not answer."})
final class ShowCommand extends ConfigRequest {
  @Parameters(
      arity = "0..1",
      paramLabel = "KEY",
      completionCandidates = Keys.class,
      description = Keys.DESCRIPTION)
  private String key = "";

  @Option(names = "--all", description = "Also show Regent's settings that have their default.")
  private boolean all;

  ShowCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() {
    return send(Body.show(key, all));
  }
}
