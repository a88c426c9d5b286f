package dev.regent.node.addon.setup.host;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Runs this machine's programs.
 *
 * @param environment variables that the programs get in addition to this process's own
 */
public record LocalPrograms(Map<String, String> environment) implements Programs {
  @Override
  public Result run(List<String> command, String input) throws IOException {
    // The user postgres may not be able to enter root's working directory.
    ProcessBuilder builder = new ProcessBuilder(command).directory(new File("/"));
    builder.environment().putAll(environment);
    Process process;
    try {
      process = builder.start();
    } catch (IOException e) {
      return new Result(command, NOT_FOUND, "", String.valueOf(e.getMessage()));
    }
    FutureTask<byte[]> output = read(process.getInputStream());
    FutureTask<byte[]> errors = read(process.getErrorStream());
    write(process.getOutputStream(), input);
    try {
      return new Result(
          command,
          process.waitFor(),
          new String(output.get(), StandardCharsets.ISO_8859_1),
          new String(errors.get(), StandardCharsets.UTF_8));
    } catch (InterruptedException e) {
      process.destroy();
      process.onExit().join();
      throw new InterruptedIOException("interrupted while %s ran".formatted(command.getFirst()));
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    }
  }

  private static FutureTask<byte[]> read(InputStream stream) {
    FutureTask<byte[]> task = new FutureTask<>(stream::readAllBytes);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private static void write(OutputStream stream, String input) {
    try (stream) {
      stream.write(input.getBytes(StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      // The program has exited without reading its input. Its exit status reports the failure.
    }
  }
}
