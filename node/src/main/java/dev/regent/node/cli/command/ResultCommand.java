package dev.regent.node.cli.command;

import com.typesafe.config.Config;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** A command that prints its result as text or as JSON. */
public abstract class ResultCommand extends ConfiguredCommand {
  @Option(names = "--json", description = "Print the result as JSON.")
  protected boolean json;

  protected ResultCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  /** Prints a line of text, unless JSON output was requested. */
  protected void say(String sentence) {
    if (!json) {
      print(sentence);
    }
  }

  /** Prints the result as one line of JSON, if {@code --json} was given. */
  protected void printJson(Object result) {
    if (json) {
      print(Json.line(result));
    }
  }
}
