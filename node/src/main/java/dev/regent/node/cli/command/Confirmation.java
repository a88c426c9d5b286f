package dev.regent.node.cli.command;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import picocli.CommandLine.Model.CommandSpec;

/** Asks the user a question on the terminal. */
public final class Confirmation {
  private Confirmation() {}

  /** Prints the question and returns the answer, or an empty string if there is no input. */
  public static String ask(CommandSpec spec, String question) {
    CommandOutput.line(spec, question);
    try {
      String typed =
          new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset())).readLine();
      return typed == null ? "" : typed.strip();
    } catch (IOException e) {
      return "";
    }
  }
}
