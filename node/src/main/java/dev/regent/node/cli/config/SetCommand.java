package dev.regent.node.cli.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.cli.command.CommandOutput;
import dev.regent.node.cli.command.Confirmation;
import dev.regent.node.settings.cluster.SettingKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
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
  /** Matches a key, which may be followed by its value as in a file or in an SQL statement. */
  private static final Pattern FIRST_ARGUMENT =
      Pattern.compile(
          "(?is)\\s*(?<sql>alter\\s+system\\s+set\\s+)?(?<name>[^\\s=]++)\\s*+"
              + "(?<operator>=|to(?=[\\s']))?\\s*+(?<value>.*)");

  @Parameters(
      index = "0",
      paramLabel = "KEY",
      completionCandidates = Keys.class,
      description = Keys.DESCRIPTION)
  private String key = "";

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "VALUE",
      description =
          "The value, which may have quotes as in postgresql.conf or ALTER SYSTEM. KEY=VALUE works too."
              + " For postgres.clients and postgres.hba, give one argument per entry, or []"
              + " for an empty list.")
  private List<String> values = new ArrayList<>();

  @Option(names = "--yes", description = "Set a lease of a minute or more without asking.")
  private boolean yes;

  SetCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() {
    Matcher first = FIRST_ARGUMENT.matcher(key);
    if (!first.matches()) {
      throw usage("the key is missing");
    }
    String name = first.group("name");
    List<String> words = new ArrayList<>(values);
    String operator = first.group("operator");
    if (!first.group("value").isEmpty() || (operator != null && words.isEmpty())) {
      words.addFirst(first.group("value"));
    } else if (operator == null && words.size() > 1 && words.getFirst().matches("(?i)=|to")) {
      operator = words.removeFirst();
    } else if (operator == null && !words.isEmpty() && words.getFirst().matches("(?s)=.+")) {
      words.set(0, words.getFirst().substring(1).stripLeading());
    }
    if (words.isEmpty() || (operator == null && values.equals(List.of("=")))) {
      throw usage("the value is missing");
    }
    String value = words.getFirst();
    if (SettingKeys.isList(SettingKeys.of(name))) {
      boolean isJson = words.size() == 1 && value.strip().startsWith("[");
      return send(Body.set(name, isJson ? value : words));
    }
    if (words.size() > 1) {
      throw usage(name + " takes one value: put a value with spaces in quotes");
    }
    if (!yes && isVeryLongLease(name, value) && !isConfirmed(value)) {
      return notDone("not confirmed, nothing was changed: choose a shorter lease, or add --yes");
    }
    if (name.matches("(?i)(.*\\.)?default_transaction_read_only")
        && value.matches("(?i)'?(on|t|y|1).*")) {
      CommandOutput.error(
          spec,
          "regent: warning: clients with target_session_attrs=read-write, as in the URL from regent url,"
              + " cannot connect while this is on. Readers can use target_session_attrs=primary");
    }
    // With a semicolon, the node reads a string as SQL does, and not as postgresql.conf does.
    boolean isSql = first.group("sql") != null || "to".equalsIgnoreCase(operator);
    return send(Body.set(name, isSql && value.startsWith("'") ? value + ";" : value));
  }

  private static boolean isVeryLongLease(String name, String value) {
    try {
      return SettingKeys.of(name).equals("timing.lease")
          && ConfigFactory.parseMap(Map.of("lease", value.replaceAll("['\";]", "")))
                  .getDuration("lease")
                  .toMinutes()
              >= 1;
    } catch (ConfigException e) {
      return false; // The node explains what is wrong with the value.
    }
  }

  private boolean isConfirmed(String lease) {
    return !json
        && Confirmation.ask(
                spec,
                ("A failed primary would be replaced only after %s. A lease cannot be withdrawn, so"
                        + " that also applies for this long after you shorten it. Type yes to confirm:")
                    .formatted(lease))
            .equals("yes");
  }

  private ParameterException usage(String mistake) {
    return usageError(
        mistake + ". The form is regent config set KEY VALUE, as in search_path \"app, public\"");
  }
}
