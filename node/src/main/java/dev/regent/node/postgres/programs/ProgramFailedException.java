package dev.regent.node.postgres.programs;

import dev.regent.core.values.ProcessFailure;
import dev.regent.node.postgres.values.PostgresException;

/** One of PostgreSQL's programs has exited with a status other than 0. */
public final class ProgramFailedException extends PostgresException {
  private final int status;
  private final String output;

  ProgramFailedException(String program, int status, String output) {
    super("%s exited with status %d: %s".formatted(program, status, output));
    this.status = status;
    this.output = output;
  }

  /** Returns the output of the failed program; empty for any other failure, such as a timeout. */
  public static String outputOf(PostgresException failure) {
    return failure instanceof ProgramFailedException failed ? failed.output : "";
  }

  /** Whether the program has asked a server for WAL that the server had removed. */
  public boolean lacksWal() {
    return output.contains(ProcessFailure.WAL_REMOVED);
  }

  /**
   * Whether the program chose its exit status, as opposed to dying of a signal or being missing.
   */
  public boolean hasExitedByItself() {
    return status < 100;
  }
}
