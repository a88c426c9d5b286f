package dev.regent.node.cli.command;

import java.io.PrintWriter;
import java.io.Writer;

/** The standard error of a command that runs inside the node. It notes a configuration error. */
public final class ErrorOutput extends PrintWriter {
  private boolean hasConfigurationError;

  public ErrorOutput(Writer target) {
    super(target);
  }

  /** Prints a configuration error to the standard error of any command. */
  public static void printConfigurationError(PrintWriter err, String mistake) {
    err.println("regent: configuration: " + mistake);
    noteConfigurationError(err);
  }

  /** Notes that the command's output may quote the configuration file. */
  public static void noteConfigurationError(PrintWriter err) {
    if (err instanceof ErrorOutput output) {
      output.hasConfigurationError = true;
    }
  }

  public boolean hasConfigurationError() {
    return hasConfigurationError;
  }
}
