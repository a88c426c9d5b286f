package dev.regent.node.observation.hooks;

import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Unprivileged;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a hook that is a shell command. */
final class CommandHook {
  /**
   * Takes the command from the environment, because it may contain a secret and all users of the
   * machine can read a program's arguments.
   */
  private static final String RUN = "eval \"unset hook; $hook\"";

  private CommandHook() {}

  /**
   * Runs the command in a shell and writes the event to its standard input as one line of JSON. The
   * command is killed at the deadline. Returns the error, or an empty string on success.
   */
  static String run(String command, String json, Duration deadline) {
    try {
      ProcessBuilder shell =
          new ProcessBuilder(Unprivileged.command(List.of("/bin/sh", "-c", RUN)));
      shell.environment().put("hook", command);
      Process process =
          shell.redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD).start();
      write(process, json + "\n");
      if (process.waitFor(deadline.toMillis(), TimeUnit.MILLISECONDS)) {
        return process.exitValue() == 0 ? "" : "exit status " + process.exitValue();
      }
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      return "killed after %d ms".formatted(deadline.toMillis());
    } catch (IOException e) {
      return Failures.describe(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "interrupted";
    }
  }

  /**
   * Writes the event. It fits into the pipe's buffer, so the write does not wait for the command.
   */
  private static void write(Process process, String line) {
    try (OutputStream input = process.getOutputStream()) {
      input.write(line.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      return; // The command does not read its standard input.
    }
  }
}
