package dev.regent.node.cli.command;

import java.io.PrintWriter;
import picocli.CommandLine.Model.CommandSpec;

/** Prints a command's output. Each line is flushed, so that progress appears immediately. */
public final class CommandOutput {
  private CommandOutput() {}

  /** Overwrites the current line on a terminal. */
  public static void again(CommandSpec command, String line) {
    PrintWriter out = command.commandLine().getOut();
    out.print("\r" + line + "\u001b[K");
    out.flush();
  }

  /** Prints one line: JSON for programs, or a sentence. */
  public static void line(CommandSpec command, Object line) {
    PrintWriter out = command.commandLine().getOut();
    out.println(line);
    out.flush();
  }

  /** Prints a line on standard error. */
  public static void error(CommandSpec command, String line) {
    PrintWriter err = command.commandLine().getErr();
    err.println(line);
    err.flush();
  }
}
