package dev.regent.playground;

import dev.regent.playground.cluster.ClusterException;
import dev.regent.playground.machine.MachineException;
import picocli.CommandLine;

/** The entry point of the demo. */
public final class Main {
  private static final int HELP_WIDTH = 100;

  /** The exit status if the demo could not run. */
  static final int NOT_SHOWN = 3;

  private Main() {}

  public static void main(String[] arguments) {
    System.exit(commandLine().execute(arguments));
  }

  static CommandLine commandLine() {
    return new CommandLine(new DemoCommand())
        .setUsageHelpWidth(HELP_WIDTH)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExecutionExceptionHandler(
            (failure, command, parsed) -> {
              command.getErr().println("regent demo: " + reason(failure));
              if ("DEBUG".equals(System.getenv("REGENT_LOG_LEVEL"))) {
                failure.printStackTrace(command.getErr());
              }
              return NOT_SHOWN;
            });
  }

  /**
   * Returns the error message for a failure. The playground's own exceptions already have a
   * complete message. Any other exception is reported as unexpected.
   */
  private static String reason(Exception failure) {
    return failure instanceof MachineException || failure instanceof ClusterException
        ? String.valueOf(failure.getMessage())
        : "unexpected error: %s (set REGENT_LOG_LEVEL=DEBUG for a stack trace)"
            .formatted((failure.getCause() == null ? failure : failure.getCause()).getMessage());
  }
}
