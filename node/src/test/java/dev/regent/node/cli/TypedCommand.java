package dev.regent.node.cli;

import com.typesafe.config.Config;
import dev.regent.node.Main;
import java.io.PrintWriter;
import java.io.StringWriter;

/** A command that has run: its exit status and its output. */
public record TypedCommand(int status, String out, String err) {

  /** Runs a command, with the given entry point in place of a real node. */
  public static TypedCommand command(NodeEntry node, Config config, String... words) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int status =
        Regent.commandLine("", node, Main.addOns(), () -> config)
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(words);
    return new TypedCommand(status, out.toString(), err.toString());
  }
}
