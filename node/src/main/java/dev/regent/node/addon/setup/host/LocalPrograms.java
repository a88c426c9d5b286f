package dev.regent.node.addon.setup.host;

import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.protocol.text.BoundedText;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Runs this machine's programs.
 *
 * @param environment variables that the programs get in addition to this process's own
 */
public record LocalPrograms(Map<String, String> environment) implements Programs {
  /** Only a backstop, because PostgreSQL may take very long to shut down. */
  private static final Duration TIMEOUT = Duration.ofDays(1);

  /** A rollback must not begin while the interrupted program is still changing the machine. */
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(10);

  private static final Duration OUTPUT_GRACE = Duration.ofMinutes(1);
  private static final int MAX_OUTPUT_BYTES = 16 << 20;

  @Override
  public Result run(List<String> command, String input) throws IOException {
    CompletableFuture<byte[]> output = new CompletableFuture<>();
    BoundedText errors = new BoundedText();
    RunningProgram program;
    try {
      program =
          Program.of(command)
              .in(
                  Path.of(
                      "/")) // The user postgres may not be able to enter root's working directory.
              .with(environment)
              .input(input.getBytes(StandardCharsets.ISO_8859_1))
              .output(in -> output.complete(in.readNBytes(MAX_OUTPUT_BYTES + 1)))
              .errors(in -> in.transferTo(errors))
              .outputGrace(OUTPUT_GRACE)
              .terminatedWithin(STOP_TIMEOUT)
              .start();
    } catch (IOException e) {
      return new Result(command, NOT_FOUND, "", String.valueOf(e.getMessage()));
    }
    try (program) {
      if (!program.await(TIMEOUT)) {
        throw new IOException("%s did not finish within a day".formatted(command.getFirst()));
      }
    } catch (InterruptedException e) {
      throw new InterruptedIOException("interrupted while %s ran".formatted(command.getFirst()));
    }
    // The output may be a file that is written back, so a part of it must never pass for the whole.
    if (!output.isDone() || output.join().length > MAX_OUTPUT_BYTES) {
      throw new IOException(
          "the output of %s has not ended, or is longer than %d MB"
              .formatted(String.join(" ", command), MAX_OUTPUT_BYTES >> 20));
    }
    return new Result(
        command,
        program.status(),
        new String(output.join(), StandardCharsets.ISO_8859_1),
        errors.toString());
  }
}
