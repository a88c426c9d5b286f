package dev.regent.writer;

import java.security.Security;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** The entry point of the load writer. */
public final class Main {
  private static final int HELP_WIDTH = 100;

  private Main() {}

  public static void main(String[] arguments) {
    // Cache DNS results only briefly: a restarted container may have a new address.
    Security.setProperty("networkaddress.cache.ttl", "1");
    Security.setProperty("networkaddress.cache.negative.ttl", "0");
    // Resolving an unknown host blocks a carrier thread for seconds, so provide spare ones.
    if (System.getProperty("jdk.virtualThreadScheduler.parallelism") == null) {
      System.setProperty("jdk.virtualThreadScheduler.parallelism", "16");
    }
    // Initialize logging first, or the actor system's threads would find it half initialized.
    LoggerFactory.getILoggerFactory();
    System.exit(commandLine().execute(arguments));
  }

  static CommandLine commandLine() {
    CommandLine line = new CommandLine(new WriteCommand()).setUsageHelpWidth(HELP_WIDTH);
    line.addSubcommand(new VerifyCommand());
    line.setParameterExceptionHandler(
        (failure, given) -> {
          CommandLine command = failure.getCommandLine();
          String message = String.valueOf(failure.getMessage()).replaceAll("\\s*\\R\\s*", " ");
          command.getErr().println("writer: " + message + " (writer --help shows the options)");
          return CommandLine.ExitCode.USAGE;
        });
    line.setExecutionExceptionHandler(
        (failure, command, given) -> {
          command.getErr().println("writer: " + failure.getMessage());
          return 3;
        });
    return line;
  }
}
