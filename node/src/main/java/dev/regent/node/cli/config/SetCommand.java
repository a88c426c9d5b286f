package dev.regent.node.cli.config;

import com.typesafe.config.Config;
import dev.regent.node.settings.cluster.SettingKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Sets a cluster setting. */
@Command(
    name = "set",
    description = {
      "Validates a value and sets it on every member.",
      "A member that is down or is added later receives the value when it starts. Settings that"
          + " name programs, files or secrets can be set only in application.conf."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Exit status: 0 a majority of the voters has stored the value, 1 the value was rejected,"
          + " the result is unknown, or a member could not apply the value."
    })
final class SetCommand extends ConfigRequest {
  @Parameters(
      index = "0",
      paramLabel = "KEY",
      completionCandidates = Keys.class,
      description = Keys.DESCRIPTION)
  private String key = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "VALUE",
      description =
          "The value. For postgres.clients and postgres.hba, give one argument per entry, or []"
              + " for an empty list.")
  private List<String> values = new ArrayList<>();

  SetCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() {
    boolean isList = SettingKeys.isList(SettingKeys.of(key));
    if (!isList && values.size() > 1) {
      throw new ParameterException(
          spec.commandLine(), key + " takes one value: put a value with spaces in quotes");
    }
    boolean isJson = values.size() == 1 && values.getFirst().strip().startsWith("[");
    return send(Body.set(key, isList && !isJson ? values : values.getFirst()));
  }
}
