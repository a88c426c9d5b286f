package dev.regent.node.observation.hooks;

import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;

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
      OptionalInt status =
          Program.of("/bin/sh", "-c", RUN)
              .unprivileged()
              .withWorkers()
              .with(Map.of("hook", command))
              .input((json + "\n").getBytes(StandardCharsets.UTF_8))
              .run(deadline);
      if (status.isEmpty()) {
        return "killed after %d ms".formatted(deadline.toMillis());
      }
      return status.getAsInt() == 0 ? "" : "exit status " + status.getAsInt();
    } catch (IOException e) {
      return Failures.describe(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "interrupted";
    }
  }
}
