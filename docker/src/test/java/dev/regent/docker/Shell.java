package dev.regent.docker;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.testing.cluster.TestCluster;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Runs programs in a container through one shell that stays open, because {@code docker exec} takes
 * longer than most checks. After a restart of the container, the next program opens a new shell.
 */
public final class Shell implements AutoCloseable {
  private final List<String> command;
  private final Duration deadline;
  private Optional<Process> process = Optional.empty();

  Shell(List<String> command, Duration deadline) {
    this.command = command;
    this.deadline = deadline;
  }

  /** Returns a shell in the container of this Compose service. */
  public static Shell in(String service) {
    return new Shell(
        List.of("docker", "exec", "--interactive", Compose.container(service), "sh"),
        TestCluster.TIMEOUT);
  }

  /** Runs a program. Its status is -1 if the container stops or the deadline passes. */
  public synchronized Program.Result run(String... program) {
    List<String> words = List.of(program);
    Process shell = process.filter(Process::isAlive).orElseGet(() -> Program.open(command));
    process = Optional.of(shell);
    Future<?> watchdog =
        CompletableFuture.runAsync(
            shell::destroyForcibly,
            CompletableFuture.delayedExecutor(deadline.toMillis(), TimeUnit.MILLISECONDS));
    try {
      shell.getOutputStream().write(script(words).getBytes(UTF_8));
      shell.getOutputStream().flush();
      InputStream answer = shell.getInputStream();
      String output = readField(answer);
      int status = Integer.parseInt(readField(answer));
      return new Program.Result(words, status, output, readField(answer));
    } catch (IOException e) {
      close();
      return new Program.Result(words, -1, "", "%s has ended: %s".formatted(command, e));
    } finally {
      watchdog.cancel(false);
    }
  }

  /** The script prints the program's output, exit status and errors, and ends each with NUL. */
  private static String script(List<String> words) {
    return """
        { errors=$(%s 2>&1 >&3 3>&- </dev/null); } 3>&1
        printf '\\0%%s\\0%%s\\0' $? "$errors"
        """
        .formatted(quote(words));
  }

  private static String quote(List<String> words) {
    return words.stream()
        .map(word -> "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" "));
  }

  private static String readField(InputStream answer) throws IOException {
    ByteArrayOutputStream field = new ByteArrayOutputStream();
    for (int next = answer.read(); next != 0; next = answer.read()) {
      if (next < 0) {
        throw new EOFException(field.toString(UTF_8));
      }
      field.write(next);
    }
    return field.toString(UTF_8);
  }

  @Override
  public synchronized void close() {
    process.ifPresent(Process::destroyForcibly);
    process = Optional.empty();
  }
}
