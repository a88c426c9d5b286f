package dev.regent.node.cli.command;

import picocli.CommandLine.Model.CommandSpec;

/** The exit statuses of the commands. */
public final class ExitStatus {
  public static final int OK = 0;

  /** {@code regent status} found no primary that accepts clients, or no member answered. */
  public static final int NO_PRIMARY = 1;

  /** The command was rejected, or its result is unknown. */
  public static final int NOT_DONE = 1;

  /** {@code regent doctor} found a problem. */
  public static final int FINDINGS = 1;

  public static final int USAGE = 2;

  /** EX_CONFIG of {@code sysexits.h}. */
  public static final int CONFIGURATION = 78;

  private ExitStatus() {}

  /** Prints why a command failed, and returns {@link #NOT_DONE}. */
  public static int notDone(CommandSpec command, String reason) {
    CommandOutput.error(command, "regent: " + reason);
    return NOT_DONE;
  }
}
