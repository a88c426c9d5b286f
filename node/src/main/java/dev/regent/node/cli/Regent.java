package dev.regent.node.cli;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.api.AddOn;
import dev.regent.node.cli.admin.AddCommand;
import dev.regent.node.cli.admin.FailoverCommand;
import dev.regent.node.cli.admin.PauseCommand;
import dev.regent.node.cli.admin.PromoteCommand;
import dev.regent.node.cli.admin.ReaddressCommand;
import dev.regent.node.cli.admin.ReinitCommand;
import dev.regent.node.cli.admin.ReloadCommand;
import dev.regent.node.cli.admin.RemoveCommand;
import dev.regent.node.cli.admin.RestartCommand;
import dev.regent.node.cli.admin.SwitchoverCommand;
import dev.regent.node.cli.command.ErrorOutput;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.config.ConfigCommand;
import dev.regent.node.cli.explain.ExplainCommand;
import dev.regent.node.cli.view.DoctorCommand;
import dev.regent.node.cli.view.EventsCommand;
import dev.regent.node.cli.view.HistoryCommand;
import dev.regent.node.cli.view.StatusCommand;
import dev.regent.node.cli.view.UrlCommand;
import dev.regent.node.cli.view.WatchCommand;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.cluster.Overlay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;

/** The {@code regent} command and its subcommands. */
@Command(
    name = "regent",
    description = "Keeps PostgreSQL writable when a node dies, and loses no acknowledged write.",
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true,
    versionProvider = Regent.Version.class,
    subcommands = {HelpCommand.class, GenerateCompletion.class},
    footer = {
      "",
      "To test a failover under load, see regent writer --help.",
      "Environment: REGENT_MEMBER (this member's name), REGENT_CONFIG (the"
          + " configuration file), REGENT_LOG_LEVEL (DEBUG, INFO, WARN or ERROR),"
          + " NO_COLOR (any value disables colors).",
      "Exit status: 0 success, 1 the command failed or no primary accepts"
          + " clients, 2 wrong usage, 78 invalid configuration."
    })
public final class Regent {
  private static final String CLUSTER_SETTING_HINT =
      "If the cluster setting conflicts with this member's application.conf, correct that file."
          + " Otherwise run regent config unset KEY, with --offline if the node is stopped. That"
          + " removes the setting on every member, even with --offline.";

  private Regent() {}

  private static Map<String, Supplier<Object>> commands(
      NodeEntry node, List<AddOn> addOns, Supplier<Config> configuration) {
    Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
    commands.put("node", () -> new NodeCommand(node, AddOn.configured(addOns, configuration)));

    commands.put("status", () -> new StatusCommand(configuration));
    commands.put("watch", () -> new WatchCommand(configuration));
    commands.put("history", () -> new HistoryCommand(configuration));
    commands.put("events", () -> new EventsCommand(configuration));
    commands.put("doctor", () -> new DoctorCommand(configuration));
    commands.put("explain", ExplainCommand::new);
    commands.put("url", () -> new UrlCommand(configuration));
    commands.put("switchover", () -> new SwitchoverCommand(configuration));
    commands.put("failover", () -> new FailoverCommand(configuration));
    commands.put("promote", () -> new PromoteCommand(configuration));
    commands.put("pause", () -> PauseCommand.pause(configuration));
    commands.put("resume", () -> PauseCommand.resume(configuration));
    commands.put("config", () -> ConfigCommand.withSubcommands(configuration));
    commands.put("reload", () -> new ReloadCommand(configuration));
    commands.put("restart", () -> new RestartCommand(configuration));
    commands.put("add", () -> new AddCommand(configuration));
    commands.put("remove", () -> new RemoveCommand(configuration));
    commands.put("reinit", () -> new ReinitCommand(configuration));
    for (AddOn addOn : addOns) {
      for (Map.Entry<String, Supplier<Object>> command : addOn.commands(configuration)) {
        commands.put(command.getKey(), command.getValue());
      }
    }
    commands.put("adopt", () -> new AdoptCommand(configuration));
    commands.put("move-data", () -> new MoveDataCommand(configuration));
    commands.put("readdress", () -> new ReaddressCommand(configuration));
    commands.put("passwords", () -> new PasswordsCommand(configuration));
    commands.put("certificates", CertificatesCommand::new);
    return commands;
  }

  /**
   * Builds the command line for a given first argument. If that argument names a subcommand, only
   * that one is added, because picocli is slow to inspect all of them. The configuration is read
   * only when needed.
   */
  public static CommandLine commandLine(
      String first, NodeEntry node, List<AddOn> addOns, Supplier<Config> configuration) {
    Map<String, Supplier<Object>> commands = commands(node, addOns, configuration);
    CommandLine line =
        commands.containsKey(first)
            ? new CommandLine(CommandSpec.create().name("regent"))
            : new CommandLine(new Regent());
    CommandList.addTo(line);
    commands.forEach(
        (name, command) -> {
          if (name.equals(first) || !commands.containsKey(first)) {
            line.addSubcommand(name, command.get());
          }
        });
    return line.setUsageHelpWidth(100)
        // A setting's value may begin with @. The other commands read arguments from such a file.
        .setExpandAtFiles(!first.isEmpty() && !first.equals("config"))
        .setExecutionExceptionHandler(
            (failure, command, parsed) -> {
              if (failure instanceof SettingsException wrong) {
                ErrorOutput.printConfigurationError(
                    command.getErr(), String.valueOf(wrong.getMessage()));
                if (wrong.hasValueFrom(Overlay.ORIGIN)) {
                  command.getErr().println(CLUSTER_SETTING_HINT);
                }
                return ExitStatus.CONFIGURATION;
              }
              if (failure instanceof IOException || failure instanceof UncheckedIOException) {
                return ExitStatus.notDone(command.getCommandSpec(), Failures.describe(failure));
              }
              throw failure; // Anything else is a bug, and picocli prints its stack trace.
            });
  }

  /** Whether the word names a subcommand. */
  static boolean isCommand(String word, List<AddOn> addOns) {
    return commands((settings, written) -> ExitStatus.USAGE, addOns, ConfigFactory::empty)
        .containsKey(word);
  }

  /** Returns Regent's version from the JAR manifest. */
  public static String version() {
    return Optional.ofNullable(Regent.class.getPackage().getImplementationVersion())
        .orElse("(not packaged)");
  }

  /** Builds a command line that is only used to describe the commands. It cannot start a node. */
  public static CommandLine forHelp(List<AddOn> addOns) {
    return commandLine("", (settings, written) -> ExitStatus.USAGE, addOns, ConfigFactory::empty);
  }

  /** Returns the output of {@code --version}. */
  public static String versionLine(String version) {
    return "regent " + version;
  }

  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {versionLine(version())};
    }
  }
}
