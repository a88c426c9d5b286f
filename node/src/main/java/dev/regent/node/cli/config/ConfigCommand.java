package dev.regent.node.cli.config;

import com.typesafe.config.Config;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Groups the commands that change and show settings. Without a subcommand, it shows them. */
@Command(
    name = "config",
    description = {
      "Changes a setting on every member, or shows the members' settings.",
      "A setting that is changed with this command is a cluster setting. It overrides"
          + " application.conf and the environment, and Regent does not edit your files.",
      "Without a subcommand, this command does the same as regent config show."
    },
    mixinStandardHelpOptions = true,
    footer = {"", "Run these commands on any member."})
public final class ConfigCommand extends ConfigRequest {
  private ConfigCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() {
    return send(Body.show("", false));
  }

  /** Returns the command with its subcommands. */
  public static CommandLine withSubcommands(Supplier<Config> configuration) {
    return new CommandLine(new ConfigCommand(configuration))
        .addSubcommand(new SetCommand(configuration))
        .addSubcommand(new UnsetCommand(configuration))
        .addSubcommand(new ShowCommand(configuration));
  }
}
